/**
 * Returns the points of Graphite's answers that are new or have changed their value, oldest first; and
 * each invalid part of an answer, once. The time of a point is the start of its step, not the time of
 * its last change. revised-points.ts has the rule for a breach that the newest point does not show.
 *
 * Promise: series do not affect each other. Memory is bounded by the size of the answers, also when
 * series appear and disappear.
 */

import type { Condition } from '../../../commands/config.ts';
import type { DropReason } from '../ingest-counters.ts';
import { lateBeforeSeconds } from '../../lib/time/point-time.ts';
import type { Fault, Reading } from '../polling.ts';
import { READINGS_MAX } from '../reading-batch.ts';
import { describe, type RawPoint, type Rendered, type RenderedSeries } from './rendered-json.ts';
import {
  merged,
  missedBreach,
  packed,
  revisionsOf,
  type GoodPoint,
  type PackedPoints,
  type Revision,
} from './revised-points.ts';
import { monitorSeriesName } from '../series-name.ts';

export interface NewestPointsOptions {
  /** A name that the monitor uses for its own series, and that no other series may have. */
  readonly ownName: string;
  readonly intervalMs: number;
  /** Points whose time is further back are late, unless their series has steps that are as long. */
  readonly lateAfterMs: number;
  /** How far back the answers reach; 0 if that is not known. */
  readonly windowMs: number;
  /** Whether a point counts only after its step has ended. */
  readonly skipsOpenStep: boolean;
  /** The conditions of the checks that watch a series. */
  readonly conditionsOf: (series: string) => readonly Condition[];
  /** The step to assume for a series with a single point; 0 if that is not known. */
  readonly bucketMs: number;
  /** How much of its past a series needs at its first poll, to fill the windows of checks. */
  readonly pastMsOf: (series: string) => number;
  /** Whether the log takes the times of points. Until then a poll gives only one reading of a series. */
  readonly logsTimes: () => boolean;
}

/** The points that one poll gives of all its series, each of which has an equal share. */
const POINTS_PER_POLL_MAX = 200_000;

export interface Taken {
  readonly readings: readonly Reading[];
  readonly faults: readonly Fault[];
  /** Series whose newest point is late. */
  readonly mentions: readonly string[];
  /** Whether no series has a point to judge, new or not. */
  readonly isEmpty: boolean;
}

/** The times of the newest points of a name that were observed or counted, in seconds. */
interface Seen {
  observed: number;
  /** The value that was observed last; NaN after an older point was judged in place of the newest. */
  value: number;
  /** Points that wait for the next poll, because they follow a breach that would otherwise end at once. */
  held: readonly GoodPoint[];
  bad: number;
  /** A point of another series with the same name. */
  duplicate: number;
}

/** A series in the present answer. */
interface Polled {
  readonly name: string;
  readonly rendered: RenderedSeries;
  /** Its points with a value, oldest first. */
  readonly points: readonly GoodPoint[];
  readonly newest: GoodPoint;
  /** In milliseconds; 0 for a single point. */
  readonly step: number;
}

/** A series in the answer before. */
interface Earlier {
  readonly points: PackedPoints;
  /** The time of its last point, with a value or without. */
  readonly lastSeconds: number;
}

export class NewestPoints {
  readonly #options: NewestPointsOptions;
  readonly #seen = new Map<string, Seen>();
  #earlier: ReadonlyMap<string, Earlier> = new Map();

  constructor(options: NewestPointsOptions) {
    this.#options = options;
  }

  take({ odd, series }: Rendered, nowMs: number): Taken {
    const faults = new Faults();
    for (const item of odd) faults.add('bad-point', item);
    const readings: Reading[] = [];
    const mentions: string[] = [];
    const inAnswer = new Map<string, GoodPoint | null>([[this.#options.ownName, null]]);
    const current = new Map<string, Earlier>();
    const pointsMax = Math.min(READINGS_MAX, Math.ceil(POINTS_PER_POLL_MAX / series.length));
    let isEmpty = true;
    for (const rendered of series) {
      const name = monitorSeriesName(rendered.target);
      const seen = this.#seenOf(name ?? rendered.target.slice(0, BAD_NAME_LENGTH_MAX));
      const step = stepMs(rendered);
      const before = this.#options.skipsOpenStep ? openFrom(rendered, step, nowMs) : Infinity;
      const points = goodPoints(rendered, before, seen, faults);
      const newest = points.at(-1);
      if (name !== null && !inAnswer.has(name)) {
        const lastSeconds = rendered.points.at(-1)?.seconds ?? NaN;
        // The answer of a replica that is behind must not make known points new again.
        const isBehind = (newest?.seconds ?? -Infinity) < seen.observed;
        const known = isBehind ? this.#earlier.get(name) : undefined;
        current.set(name, known ?? { points: packed(points), lastSeconds });
      }
      if (newest === undefined) continue;
      isEmpty = false;
      if (name === null) {
        if (newest.seconds > seen.observed) faults.add('bad-name', rendered.target);
        seen.observed = Math.max(seen.observed, newest.seconds);
        continue;
      }
      const other = inAnswer.get(name);
      if (other !== undefined) {
        // Overlapping targets return one series twice, which is harmless.
        const isSame = other?.value === newest.value && other.seconds === newest.seconds;
        if (isSame || newest.seconds <= seen.duplicate) continue;
        seen.duplicate = newest.seconds;
        faults.add('duplicate-name', duplicateText(name, newest, other));
        continue;
      }
      inAnswer.set(name, newest);
      // The answer of a replica that is behind has nothing new.
      if (newest.seconds < seen.observed) continue;
      const due = this.#duePoints({ name, rendered, points, newest, step }, seen, nowMs);
      if (due === 'late') {
        faults.add('late', `${name} ${newest.value} ${newest.seconds}`);
        mentions.push(name);
        continue;
      }
      for (const [i, { seconds, value }] of due.entries()) {
        if (due.length - i <= pointsMax) readings.push([name, value, seconds]);
        else faults.add('queue-full', `${name} has over ${pointsMax} new points in one poll`);
      }
    }
    this.#earlier = current;
    this.#forgetAllBut(series);
    return { readings, mentions, faults: faults.all, isEmpty };
  }

  /** The points to observe of a series, oldest first. Plain checks take the last of them as the present value. */
  #duePoints(polled: Polled, seen: Seen, nowMs: number): readonly GoodPoint[] | 'late' {
    const { name, newest, step } = polled;
    const { held, observed, value } = seen;
    const hasChanged = newest.seconds === observed && newest.value !== value;
    const isNew = newest.seconds > observed || hasChanged;
    [seen.observed, seen.value, seen.held] = [newest.seconds, newest.value, []];
    const lateBefore = this.#lateBefore(step || this.#options.bucketMs, nowMs);
    // The only point of an answer may be a long bucket. While its value changes, it is still being filled.
    const isFilling = step === 0 && hasChanged;
    if (newest.seconds < lateBefore && !isFilling) return isNew ? 'late' : [];

    const revisions = this.#revisions(polled, nowMs);
    const recent = revisions?.filter(({ seconds }) => seconds >= lateBefore) ?? [];
    const missed =
      recent.length === 0
        ? undefined
        : missedBreach(recent, newest.value, this.#options.conditionsOf(name));
    // With the newest point in the same poll, the alert would start and end at one instant, and notify nobody.
    if (missed !== undefined) seen.value = NaN;
    if (!this.#options.logsTimes())
      return missed === undefined ? (isNew ? [newest] : []) : [missed];

    const older = revisions ?? this.#unseenPast(polled, observed);
    if (older.length === 0 && held.length === 0) return isNew ? [newest] : [];
    // The newest point is given again after older points, so that no older point stands for the present.
    const due = merged(held, older, [newest]);
    if (missed === undefined) return due;
    seen.held = due.filter(({ seconds }) => seconds > missed.seconds);
    return due.filter(({ seconds }) => seconds <= missed.seconds);
  }

  /** The points before the newest point, for a series that cannot be compared with the answer before. */
  #unseenPast({ name, newest, points, step }: Polled, observed: number): readonly GoodPoint[] {
    if (points.length === 1) return [];
    let after = observed;
    if (observed === -Infinity) {
      const pastMs = this.#options.pastMsOf(name);
      if (pastMs === 0) return [];
      // One more step shows that the window is full.
      after = newest.seconds - (pastMs + step) / 1_000;
    }
    return points.filter(({ seconds }) => seconds > after && seconds < newest.seconds);
  }

  /** The points before the newest point that differ from the answer before; null if the answers cannot be compared. */
  #revisions(
    { name, newest, points, rendered }: Polled,
    nowMs: number,
  ): readonly Revision[] | null {
    const earlier = this.#earlier.get(name);
    if (earlier === undefined) return null;
    const { points: all } = rendered;
    const { windowMs } = this.#options;
    // Steps that are aligned to the start of the window have other times in each answer.
    const { lastSeconds } = earlier;
    const firstSeconds = all[0]?.seconds ?? NaN;
    const isPast = lastSeconds < firstSeconds;
    if (!isPast && !all.some(({ seconds }) => seconds === lastSeconds)) return null;
    // The first bucket loses values as the window moves on; it counts only as it closes.
    const isCut =
      firstSeconds < (nowMs - windowMs) / 1_000 && firstSeconds !== earlier.points.at(-2);
    const cutSeconds = isCut ? firstSeconds : NaN;
    return revisionsOf(points, earlier.points).filter(
      ({ seconds }) => seconds < newest.seconds && seconds !== cutSeconds,
    );
  }

  /**
   * A series with one point a day is not late after an hour, nor is a point that the monitor did
   * not poll in the meantime.
   */
  #lateBefore(step: number, nowMs: number): number {
    const { intervalMs, lateAfterMs } = this.#options;
    const limitMs = Math.max(lateAfterMs, 2 * intervalMs, 3 * step);
    return lateBeforeSeconds(nowMs, limitMs);
  }

  #seenOf(key: string): Seen {
    const entry = this.#seen.get(key);
    if (entry !== undefined) return entry;
    const seen = {
      observed: -Infinity,
      value: NaN,
      held: [],
      bad: -Infinity,
      duplicate: -Infinity,
    };
    this.#seen.set(key, seen);
    return seen;
  }

  /** Only series of this answer still exist. */
  #forgetAllBut(series: readonly RenderedSeries[]): void {
    if (this.#seen.size <= NAMES_MAX) return;
    const current = new Set(series.map(({ target }) => monitorSeriesName(target)));
    for (const name of this.#seen.keys()) {
      if (!current.has(name)) this.#seen.delete(name);
    }
  }
}

/** The stored prefix of an invalid name, which may be as long as an answer. */
const BAD_NAME_LENGTH_MAX = 256;

/** Ten times what one answer can hold. */
const NAMES_MAX = 100_000;

/** The points with a value from before a time, oldest first; an invalid value counts as a fault once. */
function goodPoints(
  rendered: RenderedSeries,
  before: number,
  seen: Seen,
  faults: Faults,
): GoodPoint[] {
  const points: GoodPoint[] = [];
  let newestBad = seen.bad;
  for (const point of rendered.points) {
    const { value, seconds } = point;
    if (value === null || seconds >= before) continue;
    const reason = faultOf(point);
    if (reason === null) {
      points.push(point as GoodPoint);
      continue;
    }
    // A point without a time looks the same in the next answer: it counts each time.
    if (seconds <= seen.bad) continue;
    if (seconds > newestBad) newestBad = seconds;
    faults.add(reason, `${rendered.target} ${describe(value)} ${seconds}`);
  }
  seen.bad = newestBad;
  return points.sort((a, b) => a.seconds - b.seconds);
}

/**
 * The time from which points belong to a step that has not ended. Graphite's last point is that of
 * the open step, also when its clock is a little behind ours; other servers may end with an old one.
 */
function openFrom({ points }: RenderedSeries, step: number, nowMs: number): number {
  const last = points.at(-1)?.seconds ?? Infinity;
  if (step === 0) return last;
  if (last * 1_000 + 2 * step <= nowMs) return Infinity;
  return Math.min(last, (nowMs - step + 1) / 1_000);
}

function faultOf({ value, seconds }: RawPoint): DropReason | null {
  if (value === 'NaN') return 'not-a-number';
  if (typeof value !== 'number' || Number.isNaN(seconds)) return 'bad-point';
  return Number.isFinite(value) ? null : 'not-a-number';
}

/**
 * The shortest distance of two points, which Graphite returns in equal steps; 0 for a single point.
 */
function stepMs({ points }: RenderedSeries): number {
  let step = Infinity;
  for (let i = 1; i < points.length; i++) {
    const distance = (points[i]?.seconds ?? NaN) - (points[i - 1]?.seconds ?? NaN);
    if (distance > 0 && distance < step) step = distance;
  }
  return step === Infinity ? 0 : step * 1_000;
}

function duplicateText(name: string, dropped: GoodPoint, other: GoodPoint | null): string {
  const judged = other === null ? "the monitor's own" : other.value;
  return `${name} (judged: ${judged}, not judged: ${dropped.value})`;
}

/** Collects faults by reason. */
class Faults {
  readonly #byReason = new Map<DropReason, { count: number; readonly samples: string[] }>();

  add(reason: DropReason, sample: string): void {
    const entry = this.#byReason.get(reason) ?? { count: 0, samples: [] };
    this.#byReason.set(reason, entry);
    entry.count++;
    if (entry.samples.length < SAMPLES_MAX)
      entry.samples.push(sample.slice(0, SAMPLE_LENGTH_MAX).toWellFormed());
  }

  get all(): readonly Fault[] {
    return [...this.#byReason].map(([reason, { count, samples }]) => ({
      reason,
      count,
      sample: samples.join(', '),
    }));
  }
}

/** Enough to show a common cause. */
const SAMPLES_MAX = 5;
const SAMPLE_LENGTH_MAX = 200;
