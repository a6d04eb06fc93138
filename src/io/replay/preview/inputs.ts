/**
 * What a preview takes from the log: the readings of its series in columns, and the events between them.
 *
 * Promise: it is bounded by `PREVIEW_LIMITS`, and depends on no threshold, so the next preview can use it again.
 */

import type { Command } from '../../../commands/command.ts';
import type { Labels } from '../../../commands/labels.ts';
import { NO_TIME, timeOrArrival } from '../../../commands/observe.ts';
import { PREVIEW_LIMITS } from '../../ports/preview.ts';

/** Commands that a preview folds as they were recorded. */
export const KEPT_KINDS: readonly Command['kind'][] = [
  'lead',
  'silence',
  'expireSilence',
  'override',
  'cancelOverride',
];

export type Happening =
  | { readonly kind: 'command'; readonly command: Command }
  /** Positions in {@link Inputs.names}. */
  | { readonly kind: 'forgotten'; readonly series: readonly number[] }
  /** Another alert that can inhibit began to fire, or with null ended. */
  | { readonly kind: 'source'; readonly fingerprint: string; readonly labels: Labels | null };

/** `row` is the number of rows of readings before it. */
export type InputEvent = Happening & { readonly at: number; readonly row: number };

export class Inputs {
  readonly names: string[] = [];
  /** A row is the readings of one instant: its time, and where it ends in the columns. */
  readonly rowTimes: number[] = [];
  readonly rowEnds: number[] = [];
  /** Positions in `names`. */
  series = new Uint16Array(4_096);
  values = new Float64Array(4_096);
  /** The own time of each point, or `NO_TIME`. */
  times = new Float64Array(4_096);
  /** 1 for a polled point, which replaces the earlier point of its series and time. */
  replaces = new Uint8Array(4_096);
  readonly events: InputEvent[] = [];
  /** The limit that was reached, and when: nothing from that time on is complete. */
  full: { readonly what: string; readonly at: number } | null = null;
  /** Of earlier readings only the first of each series is kept, which shows that it exists. */
  readonly from: number;
  readonly #positions = new Map<string, number>();
  readonly #existing = new Set<number>();
  #count = 0;
  #isRowOpen = false;

  constructor(from: number) {
    this.from = from;
  }

  /** The position of a name, which is added if it is new; -1 beyond the limit. */
  positionOf(name: string, at: number): number {
    const known = this.#positions.get(name);
    if (known !== undefined) return known;
    if (!this.#fits(this.names.length, 'series', at)) return -1;
    this.#positions.set(name, this.names.length);
    return this.names.push(name) - 1;
  }

  addReading(
    at: number,
    position: number,
    value: number,
    sentTime = NO_TIME,
    replaces = false,
  ): void {
    if (position < 0) return;
    if (at < this.from) {
      if (this.#existing.has(position)) return;
      this.#existing.add(position);
    }
    if (this.#count === this.values.length && !this.#grow(at)) return;
    if (!this.#isRowOpen || this.rowTimes[this.rowTimes.length - 1] !== at) {
      if (!this.#fits(this.rowTimes.length, 'entries', at)) return;
      this.rowTimes.push(at);
      this.#isRowOpen = true;
    }
    this.series[this.#count] = position;
    this.values[this.#count] = value;
    this.times[this.#count] = timeOrArrival(sentTime, at) === sentTime ? sentTime : NO_TIME;
    this.replaces[this.#count] = replaces ? 1 : 0;
    this.rowEnds[this.rowTimes.length - 1] = ++this.#count;
  }

  addEvent(at: number, happening: Happening): void {
    if (!this.#fits(this.events.length, 'events', at)) return;
    if (happening.kind === 'forgotten') {
      for (const position of happening.series) this.#existing.delete(position);
    }
    this.events.push({ ...happening, at, row: this.rowTimes.length });
    this.#isRowOpen = false;
  }

  #grow(at: number): boolean {
    if (!this.#fits(this.#count, 'readings', at)) return false;
    const length = Math.min(2 * this.#count, PREVIEW_LIMITS.readings);
    const [series, values] = [new Uint16Array(length), new Float64Array(length)];
    series.set(this.series);
    values.set(this.values);
    [this.series, this.values] = [series, values];
    const [times, replaces] = [new Float64Array(length), new Uint8Array(length)];
    times.set(this.times);
    replaces.set(this.replaces);
    [this.times, this.replaces] = [times, replaces];
    return true;
  }

  #fits(count: number, limit: 'entries' | 'events' | 'readings' | 'series', at: number): boolean {
    if (count < PREVIEW_LIMITS[limit]) return true;
    this.full ??= { what: `${PREVIEW_LIMITS[limit]} ${limit}`, at };
    return false;
  }
}
