/**
 * Generates two quarters of a company, and plays them through the real fold. The generator keeps its own ledger: it works
 * out who is on call and who is paged with its own arithmetic, and never asks the state.
 */

import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { NOT_FINALIZED } from '../../../support/new-rule.ts';
import { Scenario } from '../../../support/scenario.ts';
import { override } from '../../../support/schedules.ts';
import { configOf } from '../incident.ts';

const ZONES = { ops: 'Europe/Berlin', east: 'America/New_York' } as const;
type Team = keyof typeof ZONES;

/** The local midnights in Berlin at which the two quarters begin, and at which the second quarter ends. */
export const QUARTERS = [
  '2025-10-01T00:00+02:00',
  '2026-01-01T00:00+01:00',
  '2026-04-01T00:00+02:00',
].map(Date.parse) as [number, number, number];
const BEGINS_AT = Date.parse('2025-09-29T00:00Z');
const ENDS_AT = Date.parse('2026-04-06T00:00Z');

/** People have their latest names in the ledger. */
export interface Ledger {
  readonly incidents: {
    readonly team: Team;
    readonly alertname: string;
    readonly at: number;
    readonly answer: 'acknowledged' | 'held' | 'unanswered';
    readonly firings: number;
    readonly toAcknowledgeMs: number;
    readonly toResolveMs: number;
  }[];
  /** One item for each interruption. */
  readonly interruptions: {
    readonly team: Team;
    readonly person: string;
    readonly at: number;
    readonly weekday: number;
    readonly hour: number;
    readonly alertnames: readonly string[];
    readonly isConfirmed: boolean;
  }[];
  /** One item for each hour and schedule. */
  readonly hours: { team: Team; schedule: string; person: string; at: number }[];
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns the time on the clocks of a zone, as a date whose UTC fields show that time. */
export function onClocks(at: number, timeZone: string): Date {
  const format =
    formats.get(timeZone) ??
    new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  formats.set(timeZone, format);
  return new Date(`${format.format(at).replace(' ', 'T')}Z`);
}

/** Each rotation hands over on Mondays at 09:00. `ops-leads` pages nobody, and overlaps with the other schedules. */
const FIRST_TURNS = {
  'ops-first': ['ana', 'ben', 'cy'],
  'ops-second': ['dia', 'eli'],
  'ops-leads': ['ana', 'dia'],
  'east-first': ['fay', 'gus'],
  'east-second': ['hal'],
};
type Schedule = keyof typeof FIRST_TURNS;
const SCHEDULES = Object.keys(FIRST_TURNS) as Schedule[];
const ROTATIONS_BEGIN = '2025-09-22T09:00';

const teamOf = (schedule: Schedule): Team => (schedule.startsWith('ops') ? 'ops' : 'east');

export class Company {
  readonly scenario = new Scenario({
    config: null,
    reducers: NOT_FINALIZED,
    startsAt: new Date(BEGINS_AT).toISOString(),
  });
  readonly ledger: Ledger = { incidents: [], interruptions: [], hours: [] };
  readonly #random: SeededRandom;
  readonly #receiverUrl: string;
  #turns = FIRST_TURNS;
  #nameOfAna = 'ana';
  #eastPolicy = 'east-urgent';
  #hasTeams = false;
  #overrides: { id: string; schedule: Schedule; person: string; from: number; to: number }[] = [];

  /** `incidentShare` is the share of the four-hour slots in which something breaks. */
  constructor(seed: number, incidentShare: number, receiverUrl = 'http://127.0.0.1:1') {
    this.#receiverUrl = receiverUrl;
    // A data directory has an entry of Raft in place of the first entry, so the second entry repeats the first.
    this.scenario.append({ kind: 'reducers', version: NOT_FINALIZED });
    this.#random = new SeededRandom(seed);
    this.#reload();
    for (let at = BEGINS_AT; at < ENDS_AT; at += HOUR_MS) {
      const isSlot = at % (4 * HOUR_MS) === 0;
      if (isSlot) this.#edit(at);
      for (const schedule of SCHEDULES) {
        const person = latestName(this.#onCall(schedule, at));
        this.ledger.hours.push({ team: teamOf(schedule), schedule, person, at });
      }
      if (isSlot && this.#random.next() < incidentShare) this.#breakSomething(at);
    }
    this.scenario.until(ENDS_AT);
    this.#reload();
  }

  /** Makes the changes that are due at a full hour. */
  #edit(at: number): void {
    this.scenario.until(at);
    const edit = {
      // Ivo joins, which moves everybody's weeks.
      '2026-01-14T12': () =>
        (this.#turns = { ...this.#turns, 'ops-first': ['ben', 'ivo', 'ana', 'cy'] }),
      '2026-02-03T08': () => (this.#nameOfAna = 'anna'),
      // Gus leaves, and is deleted.
      '2026-02-19T16': () => (this.#turns = { ...this.#turns, 'east-first': ['fay', 'jo'] }),
      '2026-03-01T00': () => this.scenario.append({ kind: 'reducers', version: REDUCERS_MAX }),
      '2026-03-10T00': () => (this.#eastPolicy = 'east-pages'),
      // The teams are created only after the quarter.
      '2026-04-03T00': () => (this.#hasTeams = true),
    }[new Date(at).toISOString().slice(0, 13)];
    if (edit !== undefined) {
      edit();
      this.#reload();
    }
    const running = this.#overrides.find(({ to }) => to > at);
    if (running === undefined && this.#random.next() < 0.05) {
      const from = at + this.#between(0, 6) * HOUR_MS;
      const span = { from, to: from + this.#between(2, 60) * HOUR_MS };
      const made = {
        id: `o${at}`,
        schedule: 'ops-first',
        person: this.#pick(['ben', 'cy']),
        ...span,
      } as const;
      this.#overrides.push(made);
      this.scenario.append({
        ...override(made.id, made.person, made.from, made.to),
        schedule: made.schedule,
      });
    } else if (running !== undefined && this.#random.next() < 0.1) {
      running.to = at;
      this.scenario.append({ kind: 'cancelOverride', schedule: running.schedule, id: running.id });
    }
  }

  #onCall(schedule: Schedule, at: number): string {
    const covering = this.#overrides.find(
      (it) => it.schedule === schedule && it.from <= at && at < it.to,
    );
    const sinceMs =
      onClocks(at, ZONES[teamOf(schedule)]).getTime() - Date.parse(`${ROTATIONS_BEGIN}Z`);
    const people = this.#turns[schedule];
    return covering?.person ?? people[Math.floor(sinceMs / (7 * DAY_MS)) % people.length]!;
  }

  /** Plays one incident. All its pages fall into the hour from `hourAt` on, in which no shift changes. */
  #breakSomething(hourAt: number): void {
    const { scenario, ledger } = this;
    const team = this.#pick(['ops', 'ops', 'east'] as const);
    const at = hourAt + this.#between(1, 20 * 60) * 1_000;
    const minute = (count: number): number => at + count * MINUTE_MS;
    const alertname = `Alert${this.#between(0, 1 + this.#between(0, 13))}`;
    const labels = { alertname, team, host: `h${at}` };
    const first = this.#onCall(`${team}-first`, at);
    const second = this.#onCall(`${team}-second`, at);
    const interrupt = (
      person: string,
      when: number,
      alertnames = [alertname],
      isConfirmed = true,
    ) => {
      const local = onClocks(when, ZONES[team]);
      const weekday = (local.getUTCDay() + 6) % 7;
      const hour = local.getUTCHours();
      ledger.interruptions.push({
        team,
        person: latestName(person),
        at: when,
        weekday,
        hour,
        alertnames,
        isConfirmed,
      });
    };
    const note = (
      answer: Ledger['incidents'][number]['answer'],
      answeredAt: number,
      endedAt: number,
      more = {},
    ) => {
      const own = { team, alertname, at, answer, firings: 1, ...more };
      ledger.incidents.push({
        ...own,
        toAcknowledgeMs: answeredAt - own.at,
        toResolveMs: endedAt - own.at,
      });
    };
    const fire = (when: number, own: Record<string, string> = labels) =>
      scenario.until(when).push(own);
    const end = (when: number, own: Record<string, string> = labels) =>
      scenario.until(when).push(own, { from: '0:00', until: scenario.clock() });
    const acknowledge = (when: number, person: string) => {
      const terms = {
        author: this.#nameNow(person),
        comment: '',
        durationMs: course === 'dip' ? 2 * HOUR_MS : null,
        before: 2 ** 40,
      };
      scenario.until(when).append({ kind: 'ack', alerts: [fingerprintOf(labels)], ...terms });
    };
    const soon = at + this.#between(30, 170) * 1_000;
    const endsAt = minute(this.#between(20, 90));
    const course = this.#pick([
      'quick',
      'quick',
      'late',
      'heals',
      'pair',
      'alike',
      'dip',
      'warning',
      'unconfirmed',
    ]);

    if (course === 'warning') {
      fire(at, { ...labels, severity: 'warning' });
      end(endsAt, { ...labels, severity: 'warning' });
      return;
    }
    if (course === 'unconfirmed') scenario.answers(this.#nameNow(first), 'accepted');
    fire(at);
    interrupt(
      first,
      at,
      course === 'pair' ? [alertname, 'Sibling'] : [alertname],
      course !== 'unconfirmed',
    );
    if (course === 'heals') {
      end(soon);
      note('unanswered', NaN, soon);
      return;
    }
    const answeredAt = course === 'late' ? minute(this.#between(11, 19)) : soon;
    if (course === 'late') interrupt(second, minute(10));
    acknowledge(answeredAt, course === 'late' ? second : first);
    // The alike alert is an incident of its own only if the acknowledged alert has ended before it fires.
    const endedAt = course === 'alike' ? minute(3) : endsAt;
    note('acknowledged', answeredAt, endedAt, { firings: course === 'dip' ? 2 : 1 });
    if (course === 'alike') end(endedAt);
    if (course === 'dip') {
      end(minute(5));
      fire(minute(6));
    } else if (course === 'pair' || course === 'alike') {
      // Another alert pages within the same interruption. An alike alert pages at its group's next decision, which ends the hold.
      const name = course === 'pair' ? 'Sibling' : alertname;
      const other = { ...labels, alertname: name, host: `h${at}1` };
      fire(minute(4), other);
      if (course === 'alike') interrupt(first, minute(10));
      end(minute(12), other);
      // Before the finalization, the fold has held the alike alert until that decision.
      const wasHeld = course === 'alike' && scenario.state.reducers.version === NOT_FINALIZED;
      note(wasHeld ? 'held' : 'unanswered', NaN, minute(12), {
        at: minute(4),
        alertname: name,
      });
    }
    if (course !== 'alike') end(endedAt);
  }

  #reload(): void {
    const owner = (team: string): string => (this.#hasTeams ? `, team: ${team}` : '');
    const people = [...new Set(Object.values(this.#turns).flat())].map(
      (name) =>
        `  - {name: ${this.#nameNow(name)}, webhook_configs: [{url: '${this.#receiverUrl}/${name}'}]}`,
    );
    // The schedules of the team east have no owner, and belong to it through its policy.
    const schedules = SCHEDULES.map((name) => {
      const turns = this.#turns[name].map((each) => this.#nameNow(each)).join();
      const rotations = `[{people: [${turns}], start: ${ROTATIONS_BEGIN}, shift: 1w}]`;
      return `  - {name: ${name}, location: ${ZONES[teamOf(name)]}, rotations: ${rotations}${teamOf(name) === 'ops' ? owner('ops') : ''}}`;
    });
    const policy = (name: string, team: Team): string =>
      `  - {name: ${name}, ack_hold: 1h, steps: [{notify: [${team}-first], wait: 10m}, {notify: [${team}-second], wait: 3h}]${owner(team)}}`;
    const source = `
global: {resolve_timeout: 30d}
route:
  receiver: chat
  escalation: ops-urgent
  group_by: [alertname]
  group_wait: 0s
  group_interval: 10m
  routes:
    - {matchers: ['severity="warning"'], escalation: later}
    - {matchers: ['team="east"'], escalation: ${this.#eastPolicy}}
receivers: [{name: chat}]
people:
${people.join('\n')}
schedules:
${schedules.join('\n')}
escalations:
${policy('ops-urgent', 'ops')}
${policy(this.#eastPolicy, 'east')}
  - {name: later, urgency: low, steps: [{notify: [ops-first], wait: 4h}]}
${this.#hasTeams ? 'teams: [{name: ops, people: [ben]}, {name: east, people: [fay]}]' : ''}
`;
    const config = configOf(source);
    this.scenario.append({
      kind: 'config',
      origin: 'tocsin.yml',
      source,
      externalUrl: null,
      config,
    });
  }

  #nameNow(person: string): string {
    return person === 'ana' ? this.#nameOfAna : person;
  }

  #between(min: number, max: number): number {
    return Math.floor(min + this.#random.next() * (max - min));
  }

  #pick<const Item>(items: readonly Item[]): Item {
    return items[this.#between(0, items.length)]!;
  }
}

function latestName(person: string): string {
  return person === 'ana' ? 'anna' : person;
}
