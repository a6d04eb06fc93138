/**
 * How much noise alerts made: how often and how long they fired, which flapped, which notifications
 * they caused, and which of these were unnecessary.
 *
 * Promise: pure; what is kept grows with the rows of the answer and with what fires at once, not with the log.
 */

import type { Route } from '../../commands/config.ts';
import { fingerprint, labelValue, type Labels } from '../../commands/labels.ts';
import { routesOf, routingOf } from '../../projections/match/routing.ts';
import type { State } from '../../projections/state.ts';
import { entries, get } from '../../projections/store/table.ts';
import { labelsInKey } from './recording/recorded-lookup.ts';
import { checkOfAlert, isPlain } from './checks/check-of-alert.ts';
import type { Replay } from './recording/run.ts';
import { receiverOf } from './story/names.ts';
import type { TimelineEvent } from './timeline/timeline-event.ts';
import { offsetAt } from '../lib/time/zone.ts';

/** What rows are made by: `check`, `receiver`, `hour`, or any label. */
export type Dimension = string;

export interface NoiseRow {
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
/** Alerts of a notification whose labels count. */
const ALERTS_MAX = 1_000;
const FLAP_LIVES = 3;
const NIGHT = { from: 22, to: 7 } as const;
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
}

interface Kept {
  readonly row: NoiseRow;
  readonly lives: Sample;
}

export class Noise {
  readonly #dimensions: readonly Dimension[];
  readonly #zone: string;
  readonly #rows = new Map<string, Kept>();
  /** The last life of each alert that may still flap. */
  readonly #lives = new Map<string, Episode>();
  /** The content of the message that an integration of a group has not taken yet. */
  readonly #failing = new Map<string, string>();

  /** `zone` is that of hours and nights. */
  constructor(dimensions: readonly Dimension[], zone: string) {
    this.#dimensions = dimensions;
    this.#zone = zone;
  }

  /** The busiest first. */
  get rows(): readonly NoiseRow[] {
    const rows = [...this.#rows.values()].map(({ lives, row }) => ({
      ...row,
      medianMs: lives.median,
    }));
    return rows.sort((a, b) => b.firings - a.firings || b.notified - a.notified || byText(a, b));
  }

  /** Takes the alerts of the state with which the range begins: they may end in it, and fire again. */
  begin(state: State): void {
    for (const [key, { endsAt, resolved, startsAt }] of entries(state.alerts)) {
      const life = { firedAt: startsAt, endedAt: resolved ? endsAt : 0 };
      this.#lives.set(key, { ...life, isFlap: false, isCarried: true });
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

  #fired({ at, fingerprint, labels }: EventOf<'firing'>, state: State | null): void {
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

  #ended({ at, fingerprint, labels }: EventOf<'resolved'>, state: State | null): void {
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
    const labels = [...firing, ...resolved].slice(0, ALERTS_MAX).flatMap((fingerprint) => {
      const known = run.labelsOf(fingerprint);
      return known === undefined ? [] : [known];
    });
    if (labels.length === 0) labels.push(labelsInKey(group));
    const isNeedless =
      firing.length > 0 && firing.every((each) => (this.#lives.get(each)?.endedAt ?? 0) !== 0);
    const hour = new Date(at + offsetAt(at, this.#zone)).getUTCHours();
    const isNight = hour >= NIGHT.from || hour < NIGHT.to;
    for (const { row } of this.#rowsOf(labels, [receiverOf(integration)], at)) {
      if (isFirstFailure) row.failed++;
      if (result === 'unknown') row.uncertain++;
      if (result !== 'delivered') continue;
      row.notified++;
      if (isNeedless) row.needless++;
      if (isNight) row.asleep++;
    }
  }

  /** The rows to which something belongs: one for each combination of values. */
  #rowsOf(all: readonly Labels[], receivers: readonly string[], at: number): readonly Kept[] {
    const found = new Map<string, Kept>();
    for (const labels of all) {
      for (const receiver of this.#dimensions.includes('receiver') ? receivers : ['']) {
        const values = this.#dimensions.map((dimension) =>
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
        return `${new Date(at + offsetAt(at, this.#zone)).toISOString().slice(0, 13)}:00`;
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
    const kept = { row: { by, ...counts, medianMs: null, quietForMs: null }, lives: new Sample() };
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
  const [first, second] = [JSON.stringify(a.by), JSON.stringify(b.by)];
  return first < second ? -1 : first > second ? 1 : 0;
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
  const origin = get(state.alerts, fingerprint(labels))?.origin;
  return routesOf(routingOf(state.config.command.config), labels, origin).map(({ route }) => route);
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
