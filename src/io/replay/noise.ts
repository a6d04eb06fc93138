/**
 * How much noise alerts made: how often and how long they fired, which flapped, which notifications
 * they caused, and which of these were unnecessary.
 *
 * Promise: pure; what is kept grows with the rows of the answer and with what fires at once, not with the log.
 */

import type { Route } from '../../commands/config.ts';
import { fingerprint, labelValue, type Labels } from '../../commands/labels.ts';
import { routesOfLabels, routingOf } from '../../projections/match/routing.ts';
import type { State } from '../../projections/state.ts';
import { compareStrings } from '../../projections/store/compare-strings.ts';
import { entries, get } from '../../projections/store/table.ts';
import { labelsInKey } from './recording/recorded-lookup.ts';
import { checkOfAlert, isPlain } from '../../projections/conditions/check-of-alert.ts';
import { isNight, zoneOfPerson } from './messages/nights.ts';
import type { Replay } from './recording/run.ts';
import { receiverOf } from '../queries/wording/names.ts';
import type { TimelineEvent } from './timeline/timeline-event.ts';
import { offsetAt } from '../lib/time/zone.ts';

/** What rows are made by: `check`, `receiver`, `person`, `hour`, or any label. */
export type Dimension = string;

/** Only a range with people or acknowledgements has these. */
interface PeopleCounts {
  /** Decisions that told a person of a firing alert, however many integrations delivered them. */
  pages: number;
  nightPages: number;
  /** Firings that were acknowledged. */
  acks: number;
  /** Half of them were acknowledged so many milliseconds after they began; null without any. */
  ackMedianMs: number | null;
}

export interface NoiseRow extends Partial<PeopleCounts> {
  /** The value of each dimension; empty for a label that an alert does not have. */
  readonly by: Readonly<Record<Dimension, string>>;
  firings: number;
  /** Half of the firings were over after so many milliseconds; null while none has ended. */
  medianMs: number | null;
  /** Firings soon after the one before: within its group interval, or three times as long as that one lasted. */
  flaps: number;
  /** The `for` of the check by which what flapped would not have fired, in milliseconds; null where nothing did. */
  quietForMs: number | null;
  /** Notifications that were delivered. */
  notified: number;
  /** Messages that a receiver did not take at first; further tries of the same content do not count. */
  failed: number;
  /** Attempts without an answer: the receiver may have been notified. */
  uncertain: number;
  /** Delivered after all that they said to fire had ended. */
  needless: number;
  /** Delivered between 22:00 and 7:00. */
  asleep: number;
}

/** More rows are added up in one, whose values are `…`. */
const ROWS_MAX = 10_000;
/** The integrations of one decision deliver close together, so older pages are forgotten. */
const PAGED_MAX = 100_000;
const FLAP_LIVES = 3;
const HOUR_MS = 3_600_000;

type EventOf<What extends TimelineEvent['what']> = Extract<TimelineEvent, { readonly what: What }>;

interface Episode {
  readonly firedAt: number;
  /** 0 while it fires. */
  endedAt: number;
  /** Whether it began soon after the one before. */
  readonly isFlap: boolean;
  /** Whether it began before the range. */
  readonly isCarried: boolean;
  isAcknowledged?: boolean;
}

interface Kept {
  readonly row: NoiseRow;
  readonly lives: Sample;
  readonly people: Pick<PeopleCounts, 'acks' | 'nightPages' | 'pages'>;
  readonly untilAck: Sample;
}

export class Noise {
  readonly #dimensions: readonly Dimension[];
  readonly #zone: string | null;
  readonly #rows = new Map<string, Kept>();
  /** The last life of each alert that may still flap. */
  readonly #lives = new Map<string, Episode>();
  /** The content of the message that an integration of a group has not taken yet. */
  readonly #failing = new Map<string, string>();

  /** The decisions of the last pages, each with its person and group. */
  readonly #paged = new Set<string>();
  #hasPeople = false;

  /** `zone` is that of hours and nights. Without it a person has the nights of their schedule, and all else is UTC. */
  constructor(dimensions: readonly Dimension[], zone: string | null) {
    this.#dimensions = dimensions;
    this.#zone = zone;
  }

  /** The busiest first. */
  get rows(): readonly NoiseRow[] {
    const rows = [...this.#rows.values()].map(({ lives, people, row, untilAck }) => ({
      ...row,
      medianMs: lives.median,
      ...(this.#hasPeople && { ...people, ackMedianMs: untilAck.median }),
    }));
    // Only what a person got or did counts for them.
    const isOfPeople = this.#hasPeople && this.#dimensions.includes('person');
    return rows
      .filter(({ by }) => !isOfPeople || by['person'] !== '')
      .sort((a, b) => b.firings - a.firings || b.notified - a.notified || byText(a, b));
  }

  /** Takes the alerts of the state with which the range begins: they may end in it, and fire again. */
  begin(state: State): void {
    for (const [key, { endsAt, replacedBy, resolved, startsAt }] of entries(state.alerts)) {
      if (replacedBy !== undefined) continue;
      const life = { firedAt: startsAt, endedAt: resolved ? endsAt : 0 };
      const isAcknowledged = get(state.acks, key) !== undefined;
      this.#lives.set(key, { ...life, isFlap: false, isCarried: true, isAcknowledged });
    }
  }

  take(event: TimelineEvent, run: Replay): void {
    const { state } = run;
    switch (event.what) {
      case 'firing':
        this.#fired(event, state);
        return;
      case 'resolved':
        this.#ended(event, state);
        return;
      case 'ack':
        this.#acknowledged(event, state);
        return;
      case 'outcome':
        if (event.integration !== '') this.#answered(event, run);
        return;
      case 'withhold':
        this.#failing.delete(placeOf(event));
        return;
      case 'replaced':
        if (event.replacedBy === null) this.#failing.delete(placeOf(event));
        return;
      default:
    }
  }

  #fired({ at, fingerprint, labels, replaces = [] }: EventOf<'firing'>, state: State | null): void {
    // The successor of an edited alert continues that firing.
    const continued = replaces
      .map((key) => this.#lives.get(key))
      .find((life) => life?.endedAt === 0);
    if (continued !== undefined) {
      const isAcknowledged = state !== null && get(state.acks, fingerprint) !== undefined;
      this.#lives.set(fingerprint, { ...continued, isAcknowledged });
      return;
    }
    const before = this.#lives.get(fingerprint);
    const lastedMs = before === undefined ? 0 : before.endedAt - before.firedAt;
    const soonMs = Math.max(FLAP_LIVES * lastedMs, intervalOf(labels, state));
    const isFlap = before !== undefined && at - before.endedAt <= soonMs;
    this.#lives.set(fingerprint, { firedAt: at, endedAt: 0, isFlap, isCarried: false });
    for (const { row } of this.#rowsOf([labels], receiversOf(labels, state), at)) {
      row.firings++;
      if (isFlap) row.flaps++;
    }
  }

  #ended({ at, cause, fingerprint, labels }: EventOf<'resolved'>, state: State | null): void {
    if (cause === 'replaced') this.#lives.delete(fingerprint);
    const life = this.#lives.get(fingerprint);
    if (life === undefined) return;
    life.endedAt = at;
    if (life.isCarried) return;
    const lastedMs = at - life.firedAt;
    const forMs = forOf(labels, state);
    for (const { lives, row } of this.#rowsOf([labels], receiversOf(labels, state), life.firedAt)) {
      lives.add(lastedMs);
      if (!life.isFlap || forMs === undefined) continue;
      // A breach that is over before its `for` never fires.
      const quietMs = Math.ceil((forMs + lastedMs + 1) / 1_000) * 1_000;
      row.quietForMs = Math.max(row.quietForMs ?? 0, quietMs);
    }
    if (this.#lives.size > ROWS_MAX) this.#forget(at);
  }

  #acknowledged(event: EventOf<'ack'>, state: State | null): void {
    const { at, author, fingerprint, isRestored, labels } = event;
    const life = this.#lives.get(fingerprint);
    if (state === null || life === undefined || life.isAcknowledged === true) return;
    life.isAcknowledged = true;
    if (isRestored === true) return;
    this.#hasPeople = true;
    for (const { people, untilAck } of this.#rowsOf(
      [labels],
      receiversOf(labels, state),
      at,
      author,
    )) {
      people.acks++;
      untilAck.add(Math.max(0, at - life.firedAt));
    }
  }

  /** Whether no other integration of the person has delivered the same decision. */
  #isNewPage({ group, notification }: EventOf<'outcome'>, person: string): boolean {
    const key = JSON.stringify([person, group, Number.parseInt(notification, 10)]);
    if (this.#paged.has(key)) return false;
    if (this.#paged.size >= PAGED_MAX) this.#paged.clear();
    this.#paged.add(key);
    return true;
  }

  /** What ended over an hour ago hardly flaps. */
  #forget(at: number): void {
    for (const [fingerprint, { endedAt }] of this.#lives) {
      if (endedAt !== 0 && endedAt < at - HOUR_MS) this.#lives.delete(fingerprint);
    }
  }

  #answered(event: EventOf<'outcome'>, run: Replay): void {
    const { at, firing, group, integration, resolved, result } = event;
    const place = placeOf(event);
    const content =
      result === 'delivered' ? null : `${firing.toSorted().join()} ${resolved.toSorted().join()}`;
    const isFirstFailure = content !== null && this.#failing.get(place) !== content;
    if (content === null) this.#failing.delete(place);
    else this.#failing.set(place, content);
    // A receiver may be down for thousands of attempts, which count for no row.
    if (!isFirstFailure && result !== 'delivered' && result !== 'unknown') return;
    const labels = [...firing, ...resolved].flatMap((fingerprint) => {
      const known = run.labelsOf(fingerprint);
      return known === undefined ? [] : [known];
    });
    if (labels.length === 0) labels.push(labelsInKey(group));
    const isNeedless =
      firing.length > 0 && firing.every((each) => (this.#lives.get(each)?.endedAt ?? 0) !== 0);
    const { state } = run;
    const { person, schedule } =
      (state && get(state.notifications, event.notification)?.onCall) ?? {};
    const config = state?.config?.command.config;
    const zone =
      this.#zone ?? (person === undefined ? 'UTC' : zoneOfPerson(config, person, schedule));
    const isAsleep = isNight(at, zone);
    const isPage =
      person !== undefined &&
      result === 'delivered' &&
      firing.length > 0 &&
      this.#isNewPage(event, person);
    this.#hasPeople ||= person !== undefined;
    for (const { people, row } of this.#rowsOf(labels, [receiverOf(integration)], at, person)) {
      if (isFirstFailure) row.failed++;
      if (result === 'unknown') row.uncertain++;
      if (result !== 'delivered') continue;
      row.notified++;
      if (isNeedless) row.needless++;
      if (isAsleep) row.asleep++;
      if (isPage) people.pages++;
      if (isPage && isAsleep) people.nightPages++;
    }
  }

  /** The rows to which something belongs: one for each combination of values. */
  #rowsOf(
    all: readonly Labels[],
    receivers: readonly string[],
    at: number,
    person?: string,
  ): readonly Kept[] {
    const found = new Map<string, Kept>();
    for (const labels of all) {
      for (const receiver of this.#dimensions.includes('receiver') ? receivers : ['']) {
        const values = this.#dimensions.map(
          (dimension) =>
            (dimension === 'person' ? person : undefined) ??
            this.#valueOf(dimension, labels, receiver, at),
        );
        const key = JSON.stringify(values);
        if (!found.has(key)) found.set(key, this.#rowOf(key, values));
      }
    }
    return [...found.values()];
  }

  #valueOf(dimension: Dimension, labels: Labels, receiver: string, at: number): string {
    switch (dimension) {
      case 'check':
        return labelValue(labels, 'alertname');
      case 'receiver':
        return receiver;
      case 'hour':
        return `${new Date(at + offsetAt(at, this.#zone ?? 'UTC')).toISOString().slice(0, 13)}:00`;
      case 'host':
        return labelValue(labels, 'host') || labelValue(labels, 'instance');
      default:
        return labelValue(labels, dimension);
    }
  }

  #rowOf(key: string, values: readonly string[]): Kept {
    const known = this.#rows.get(key);
    if (known !== undefined) return known;
    if (this.#rows.size >= ROWS_MAX && !values.includes('…')) {
      const rest = values.map(() => '…');
      return this.#rowOf(JSON.stringify(rest), rest);
    }
    const by = Object.fromEntries(this.#dimensions.map((name, i) => [name, values[i] ?? '']));
    const counts = {
      firings: 0,
      flaps: 0,
      notified: 0,
      failed: 0,
      uncertain: 0,
      needless: 0,
      asleep: 0,
    };
    const kept = {
      row: { by, ...counts, medianMs: null, quietForMs: null },
      lives: new Sample(),
      people: { pages: 0, nightPages: 0, acks: 0 },
      untilAck: new Sample(),
    };
    this.#rows.set(key, kept);
    return kept;
  }
}

function placeOf({
  group,
  integration,
}: Pick<EventOf<'outcome'>, 'group' | 'integration'>): string {
  return `${integration} ${group}`;
}

function byText(a: NoiseRow, b: NoiseRow): number {
  return compareStrings(JSON.stringify(a.by), JSON.stringify(b.by));
}

function receiversOf(labels: Labels, state: State | null): readonly string[] {
  const receivers = routesTaken(labels, state).map(({ receiver }) => receiver);
  return receivers.length === 0 ? [''] : [...new Set(receivers)];
}

function intervalOf(labels: Labels, state: State | null): number {
  return Math.max(0, ...routesTaken(labels, state).map(({ groupIntervalMs }) => groupIntervalMs));
}

function routesTaken(labels: Labels, state: State | null): readonly Route[] {
  if (state === null || state.config === null) return [];
  const row = get(state.alerts, fingerprint(labels));
  return routesOfLabels(routingOf(state.config.command.config), labels, row).map(
    ({ route }) => route,
  );
}

/** Values of which the median is asked for: all of them, or of many each second, fourth, eighth. */
class Sample {
  #values: number[] = [];
  #seen = 0;
  #stride = 1;

  get median(): number | null {
    const sorted = this.#values.toSorted((a, b) => a - b);
    return sorted[Math.floor(sorted.length / 2)] ?? null;
  }

  add(value: number): void {
    if (this.#seen++ % this.#stride !== 0) return;
    this.#values.push(value);
    if (this.#values.length <= SAMPLE_MAX) return;
    this.#values = this.#values.filter((_, i) => i % 2 === 0);
    this.#stride *= 2;
  }
}

const SAMPLE_MAX = 1_000;

/** Undefined unless a longer `for` would keep the alert from firing. */
function forOf(labels: Labels, state: State | null): number | undefined {
  const check = checkOfAlert(state?.config?.command.config, labels)?.check;
  return check === undefined || (!isPlain(check) && check.among !== null) ? undefined : check.forMs;
}
