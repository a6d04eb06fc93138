/**
 * Holds what a preview takes from the log: the readings of the selected series, in columns, and the events between
 * them.
 *
 * The size is bounded by `PREVIEW_LIMITS`. The inputs do not depend on the check's thresholds, so the next preview can
 * reuse them.
 */

import { PREVIEW_LIMITS } from '#base/ports/preview.ts';
import type { Command } from '#commands/command.ts';
import { NO_TIME, timeOrArrival } from '#commands/input/observe.ts';
import type { Labels } from '#commands/labels.ts';

/** The kinds of recorded commands that a preview folds unchanged. */
export const REPLAYED_KINDS: readonly Command['kind'][] = [
  'lead',
  'silence',
  'expireSilence',
  'override',
  'cancelOverride',
];

export type PreviewEvent =
  | { readonly kind: 'command'; readonly command: Command }
  /** Series were forgotten. `series` holds their positions in {@link Inputs.names}. If they have only expired, a `missing` alert can keep them. */
  | { readonly kind: 'forgotten'; readonly series: readonly number[]; readonly hasExpired: boolean }
  /** An alert that can inhibit the check began to fire. If `labels` is null, the alert resolved. */
  | { readonly kind: 'source'; readonly fingerprint: string; readonly labels: Labels | null };

/** An event with its time. `row` is the number of rows of readings that come before the event. */
export type TimedEvent = PreviewEvent & { readonly at: number; readonly row: number };

export class Inputs {
  readonly names: string[] = [];
  /**
   * A row holds the readings of one instant. These two arrays give each row's time and its end offset in the columns.
   */
  readonly rowTimes: number[] = [];
  readonly rowEnds: number[] = [];
  /** For each reading, the position of its series in `names`. */
  series = new Uint16Array(4_096);
  values = new Float64Array(4_096);
  /** For each reading, the timestamp that its sender gave it, or `NO_TIME`. */
  times = new Float64Array(4_096);
  /** For each reading, 1 if it was polled. A polled point replaces an earlier point of the same series and time. */
  replaces = new Uint8Array(4_096);
  readonly events: TimedEvent[] = [];
  /** The first limit that was reached, and when. The inputs are incomplete from that time on. */
  full: { readonly what: string; readonly at: number } | null = null;
  /**
   * The start of the range. Before this time only the first reading of each series is kept, to show that the series
   * exists.
   */
  readonly from: number;
  readonly #positions = new Map<string, number>();
  readonly #existing = new Set<number>();
  #count = 0;
  #isRowOpen = false;

  constructor(from: number) {
    this.from = from;
  }

  /**
   * Returns the position of a name in `names`, and adds the name if it is new. Returns -1 if the limit on series is
   * reached.
   */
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

  addEvent(at: number, event: PreviewEvent): void {
    if (!this.#fits(this.events.length, 'events', at)) return;
    if (event.kind === 'forgotten') {
      for (const position of event.series) this.#existing.delete(position);
    }
    this.events.push({ ...event, at, row: this.rowTimes.length });
    this.#isRowOpen = false;
  }

  #grow(at: number): boolean {
    if (!this.#fits(this.#count, 'readings', at)) return false;
    const length = Math.min(2 * this.#count, PREVIEW_LIMITS.readings);
    const series = new Uint16Array(length);
    const values = new Float64Array(length);
    series.set(this.series);
    values.set(this.values);
    [this.series, this.values] = [series, values];
    const times = new Float64Array(length);
    const replaces = new Uint8Array(length);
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
