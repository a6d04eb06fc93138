/**
 * Generates days with storms, flaps, bundles and expiries, and plays them through the real fold. The generator writes down
 * each incident as people lived it, and never asks the state or the history.
 */

import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { HOUR_MS, MINUTE_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { end, fingerprintOf, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { scenarioWith } from '../incident.ts';
import { COMPANY } from '../incidents/company.ts';

export interface Lived {
  readonly alertname: string;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly ending: 'resolved' | 'expired';
  readonly alertCount: number;
  readonly firingCount: number;
  readonly paged: readonly string[];
  readonly acknowledged: { readonly at: number; readonly by: string } | null;
}

type Labels = Readonly<Record<string, string>>;

const COURSES = ['single', 'storm', 'flap', 'bundle', 'expiry', 'twice'] as const;
/** One course is played in each slot. With five hours, the slots drift across midnight. */
const SLOT_MS = 5 * HOUR_MS;

export class StormyDays {
  readonly scenario: Scenario;
  /** Oldest first. */
  readonly ledger: Lived[] = [];
  readonly #random: SeededRandom;

  constructor(seed: number, slots: number, reducers?: number) {
    this.scenario = scenarioWith(COMPANY, reducers);
    this.#random = new SeededRandom(seed);
    for (let slot = 0; slot < slots; slot++) {
      // The first slots play each course once.
      const course = COURSES[slot] ?? COURSES[this.#between(0, COURSES.length)]!;
      const at = START + 3.5 * HOUR_MS + slot * SLOT_MS + this.#between(0, 1_800) * 1_000;
      this.scenario.until(at);
      this[course](`Alert${this.#between(0, 3)}`, at);
    }
    this.scenario.wait('1h').push({ alertname: 'Last', severity: 'warning' });
  }

  single(alertname: string, at: number): void {
    const labels = { alertname, host: 'db' };
    this.scenario.push(labels);
    const answer = this.#answer(at, [labels]);
    this.#note({ alertname, startedAt: at, endedAt: this.#recover([labels]), ...answer });
  }

  /** Many hosts fail within seconds. Further hosts follow after the answer, and a hold takes them. */
  storm(alertname: string, at: number): void {
    const hosts = Array.from({ length: this.#between(6, 14) }, (_, i) => ({
      alertname,
      host: `web-${i}`,
    }));
    for (const labels of hosts.slice(2)) this.scenario.push(labels).wait('1s');
    const answer = this.#answer(at, hosts.slice(2));
    for (const labels of hosts.slice(0, 2)) this.scenario.wait('7m').push(labels);
    const counts = { alertCount: hosts.length, firingCount: hosts.length };
    this.#note({ alertname, startedAt: at, endedAt: this.#recover(hosts), ...answer, ...counts });
  }

  /** An alert fires for a minute, again and again. Nobody answers, and no firing lasts until the second step. */
  flap(alertname: string, at: number): void {
    const labels = { alertname, host: 'edge' };
    const firingCount = this.#between(2, 6);
    for (let i = 0; i < firingCount; i++) {
      if (i > 0) this.scenario.wait(`${this.#between(2, 29)}m`);
      end(this.scenario.push(labels).wait('1m'), labels);
    }
    this.#note({ alertname, startedAt: at, endedAt: this.scenario.now, firingCount });
  }

  /** Three problems begin within seconds, and one answer acknowledges them all. */
  bundle(alertname: string, at: number): void {
    const all = ['a', 'b', 'c'].map((suffix) => ({ alertname: alertname + suffix }));
    for (const labels of all) this.scenario.push(labels).wait('2s');
    const answer = this.#answer(at, all);
    for (const [i, labels] of all.entries()) {
      const endedAt = this.#recover([labels]);
      this.#note({ ...labels, startedAt: at + i * 2_000, endedAt, ...answer });
    }
  }

  /** The sender dies, and its alert expires. */
  expiry(alertname: string, at: number): void {
    const labels = { alertname, host: 'lost' };
    const endedAt = at + 25 * MINUTE_MS;
    this.scenario.push(labels, { until: this.scenario.clock(endedAt) });
    const answer = this.#answer(at, [labels]);
    this.#note({ alertname, startedAt: at, endedAt, ending: 'expired', ...answer });
  }

  /** An alert returns after more than half an hour, which begins a second incident. */
  twice(alertname: string, at: number): void {
    const labels = { alertname, host: 'cron' };
    for (const startedAt of [at, at + this.#between(33, 90) * MINUTE_MS]) {
      end(this.scenario.until(startedAt).push(labels).wait('2m'), labels);
      this.#note({ alertname, startedAt, endedAt: this.scenario.now });
    }
  }

  /** Ana answers within the ten minutes of the first step, or else Ben answers in the second step. */
  #answer(at: number, alerts: readonly Labels[]): Pick<Lived, 'acknowledged' | 'paged'> {
    const isLate = this.#random.next() < 0.4;
    const seconds = isLate ? this.#between(660, 1_200) : this.#between(20, 540);
    const acknowledged = { at: at + seconds * 1_000, by: isLate ? 'ben' : 'ana' };
    const terms = { author: acknowledged.by, comment: '', durationMs: null, before: 2 ** 40 };
    this.scenario
      .until(acknowledged.at)
      .append({ kind: 'ack', alerts: alerts.map(fingerprintOf), ...terms });
    return { acknowledged, paged: isLate ? ['ana', 'ben'] : ['ana'] };
  }

  /** Lets the alerts recover one after the other. Returns the time of the last recovery. */
  #recover(alerts: readonly Labels[]): number {
    this.scenario.wait(`${this.#between(1, 20)}m`);
    for (const labels of alerts) end(this.scenario.wait('5s'), labels);
    return this.scenario.now;
  }

  #note(own: Pick<Lived, 'alertname' | 'endedAt' | 'startedAt'> & Partial<Lived>): void {
    const usual = { alertCount: 1, firingCount: 1, paged: ['ana'], acknowledged: null };
    this.ledger.push({ ending: 'resolved', ...usual, ...own });
  }

  #between(min: number, max: number): number {
    return Math.floor(min + this.#random.next() * (max - min));
  }
}
