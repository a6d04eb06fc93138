/** A company whose people, schedules and policy the API owns, behind the HTTP routes of one node. */

import { expect } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { ListedShift } from '../../../../../src/io/service/api/schedules.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const FILE = `
route: {receiver: team}
receivers: [{name: team}]
people: [{name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/fay'}]}]
schedules: [{name: filed, rotations: [{people: [fay], start: 2024-03-05T12:00, shift: 1w}]}]
`;
const DAY_MS = 86_400_000;

/** Returns the time that lies `days` after the present. */
export const day = (days: number): string => new Date(NOON + days * DAY_MS).toISOString();

/** Returns a schedule of weekly turns, the first of which begins now. */
export const weekly = (...people: readonly unknown[]) => ({
  rotations: [{ people, start: '2024-03-05T12:00', shift: '1w' }],
});

export const person = (name: string, more: object = {}) => ({
  email: `${name}@example.com`,
  webhook_configs: [{ url: `http://127.0.0.1:1/${name}` }],
  ...more,
});

export class Company {
  readonly harness: ApiHarness;

  private constructor(harness: ApiHarness) {
    this.harness = harness;
  }

  /** In each week, the person who is primary next is secondary. Dan is in no rotation. */
  static async open(): Promise<Company> {
    const company = new Company(await openHarness());
    const read = readConfig(FILE, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    company.harness.node.fold([{ kind: 'config', ...read.command }]);
    for (const name of ['ana', 'ben', 'cem', 'dan'])
      await company.put(`people/${name}`, person(name));
    await company.put('schedules/primary', weekly('ana', 'ben', 'cem'));
    await company.put('schedules/secondary', weekly('ben', 'cem', 'ana'));
    const steps = [{ notify: ['primary'], wait: '15m' }, { notify: ['secondary'] }];
    await company.put('escalations/ops', { steps });
    return company;
  }

  get index(): number {
    return this.harness.node.view().index;
  }

  async send<T>(method: string, path: string, body?: unknown): Promise<[status: number, json: T]> {
    const answer = await this.harness.request(`/tocsin/v1/${path}`, {
      method,
      body: JSON.stringify(body),
    });
    return [answer.status, answer.jsonOrDetail() as T];
  }

  /** Sends a request that must succeed. */
  async ok<T>(method: string, path: string, body?: unknown): Promise<T> {
    const [status, json] = await this.send<T>(method, path, body);
    expect([status < 300, json]).toEqual([true, json]);
    return json;
  }

  /** Stores a definition, and returns the warnings. */
  async put(path: string, definition: object): Promise<readonly string[]> {
    const answer = await this.ok('PUT', `definitions/${path}`, definition);
    return warningsIn(answer);
  }

  async definition(path: string): Promise<unknown> {
    return (await this.ok<{ definition: unknown }>('GET', `definitions/${path}`)).definition;
  }

  override(schedule: string, people: readonly string[], from: number, to: number, more = {}) {
    const body = { people, startsAt: day(from), endsAt: day(to), author: 'ana', ...more };
    return this.ok<{ id: string }>('POST', `schedules/${schedule}/overrides`, body);
  }

  async shifts(schedule: string, days = 21): Promise<string> {
    return shiftsText(await this.ok('GET', `schedules/${schedule}/shifts?to=${day(days)}`));
  }
}

/** Writes shifts as `0 ana, 7 ben+cem`. Each number is the day on which a shift begins. */
export function shiftsText(shifts: readonly ListedShift[]): string {
  return shifts
    .map(
      ({ people, startsAt }) =>
        `${(Date.parse(startsAt) - NOON) / DAY_MS} ${people.toSorted().join('+')}`,
    )
    .join(', ');
}
