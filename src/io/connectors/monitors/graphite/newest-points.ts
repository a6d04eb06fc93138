/**
 * Compares each response of Graphite with the previous one. Returns the points that are new or have a changed value,
 * oldest first, and reports each invalid point once.
 *
 * The time of a point is the start of its step, not the time of its last change. revised-points.ts handles a breach
 * that only an older point shows.
 *
 * Series with different names do not affect each other. Memory is bounded by the size of the responses, even if series come and go.
 */

import { monitorSeriesName } from '#base/lib/text/series-name.ts';
import { lateBeforeSeconds } from '#base/lib/time/point-time.ts';
import type { Condition } from '#commands/config/config.ts';
import { OLD_POINT_MS } from '#fold/sources/series/lingering.ts';
import type { DropReason } from '../ingest-counters.ts';
import type { Fault, Reading } from '../polling.ts';
import { READINGS_MAX } from '../reading-batch.ts';
import { hasNoOpenStep, isAboveAlready, LONG_STEP_MS, openFrom } from './open-step.ts';
import {
  describe,
  stepMsOf,
  type RawPoint,
  type Rendered,
  type RenderedSeries,
  type Request,
} from './rendered-json.ts';
import {
  mergePoints,
  missedBreach,
  packPoints,
  revisionsOf,
  type GoodPoint,
  type PackedPoints,
  type Revision,
} from './revised-points.ts';
import { chosenAmong, isCopyOf } from './same-names.ts';

/** The fields of `Request` apply to each series that has no `request` of its own. */
export interface NewestPointsOptions extends Partial<Request> {
  /** The name of the monitor's own series, `<name>.up`. A series from Graphite with this name is dropped. */
  readonly ownName: string;
  readonly intervalMs: number;
  /**
   * A point older than this is late. The limit is raised for a series with long steps, and for a long poll interval.
   */
  readonly lateAfterMs: number;
  /** Returns the conditions of the checks that watch a series. */
  readonly conditionsOf: (series: string) => readonly Condition[];
  /** Like `conditionsOf`, but also with the thresholds that apply to a window or an expression over the series. */
  readonly thresholdsOf?: (series: string) => readonly Condition[];
  /** Returns how long the checks of a series can do without a new point. */
  readonly toleratedSilenceMsOf?: (series: string) => number;
  /** Returns how much history a series needs at its first poll, to fill the windows of its checks. */
  readonly pastMsOf: (series: string) => number;
}

/** The maximum number of points that one poll reports. Each series gets an equal share. */
const POINTS_PER_POLL_MAX = 200_000;

export interface NewPoints {
  readonly readings: readonly Reading[];
  readonly faults: readonly Fault[];
  /** The names of the series whose newest point is late. They exist, but get no reading. */
  readonly mentions: readonly string[];
  /** True if no series has any point with a value, whether new or already reported. */
  readonly isEmpty: boolean;
}

/**
 * What has been reported for one series name. `observed` is the time of its newest reported point, and `bad` is the
 * time of its newest invalid point, both in epoch seconds.
 */
interface Seen {
  observed: number;
  /**
   * The value that was reported last. NaN if an older point was evaluated in place of the newest, so that the newest is
   * reported again.
   */
  value: number;
  /** Points that are held until the next poll, because they would end a breach in the same poll that starts it. */
  held: readonly GoodPoint[];
  bad: number;
  /** The last value that was seen in a long open step. */
  open: number;
  /** The time of the newest point that was dropped because another series has the same name. */
  duplicate: number;
  /** The position of the evaluated series among the series with this name. */
  chosen: number;
}

/** A series in the current response. */
interface Polled {
  readonly name: string;
  readonly rendered: RenderedSeries;
  /** The points that have a valid value, oldest first. */
  readonly points: readonly GoodPoint[];
  readonly newest: GoodPoint;
  /** The step of the series in milliseconds, or 0 if it has a single point. */
  readonly step: number;
}

/** A series in the previous response. */
interface Earlier {
  readonly points: PackedPoints;
  /** The time of its last point in epoch seconds, whether or not that point has a value. */
  readonly lastSeconds: number;
}

export class NewestPoints {
  readonly #options: NewestPointsOptions;
  readonly #seen = new Map<string, Seen>();
  #earlier: ReadonlyMap<string, Earlier> = new Map();

  constructor(options: NewestPointsOptions) {
    this.#options = options;
  }

  take({ odd, series }: Rendered, nowMs: number): NewPoints {
    const faults = new Faults();
    for (const item of odd) faults.add('bad-point', item);
    const readings: Reading[] = [];
    const mentions: string[] = [];
    const current = new Map<string, Earlier>();
    const pointsMax = Math.min(READINGS_MAX, Math.ceil(POINTS_PER_POLL_MAX / series.length));
    let isEmpty = true;
    for (const [name, all] of Map.groupBy(series, ({ target }) => monitorSeriesName(target))) {
      if (name === null) {
        for (const each of all) isEmpty = !this.#dropBadName(each, faults) && isEmpty;
        continue;
      }
      const seen = this.#seenOf(name);
      const { points, rendered, step } = this.#choose(name, all, seen, faults, nowMs);
      const newest = points.at(-1);
      isEmpty &&= newest === undefined;
      if (name === this.#options.ownName) continue;
      const lastSeconds = rendered.points.at(-1)?.seconds ?? NaN;
      // If a lagging Graphite replica answered, keep the previous points. Otherwise they would look new again in the
      // next response.
      const isBehind = (newest?.seconds ?? -Infinity) < seen.observed;
      const known = isBehind ? this.#earlier.get(name) : undefined;
      current.set(name, known ?? { points: packPoints(points), lastSeconds });
      if (newest === undefined) continue;
      // A response from a lagging Graphite replica has nothing new.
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

  /** Counts the newest point of a series with an invalid name once. Returns whether the series has a point. */
  #dropBadName(rendered: RenderedSeries, faults: Faults): boolean {
    const seen = this.#seenOf(rendered.target.slice(0, BAD_NAME_LENGTH_MAX));
    const newest = goodPoints(rendered, Infinity, seen, faults).at(-1);
    if (newest === undefined) return false;
    if (newest.seconds > seen.observed) faults.add('bad-name', rendered.target);
    seen.observed = Math.max(seen.observed, newest.seconds);
    return true;
  }

  /** Returns the series to evaluate among those with one name. Counts the newest point of each other series once. */
  #choose(
    name: string,
    series: readonly RenderedSeries[],
    seen: Seen,
    faults: Faults,
    nowMs: number,
  ): Omit<Polled, 'name' | 'newest'> {
    const { conditionsOf, ownName, thresholdsOf = conditionsOf } = this.#options;
    const all = series.map((rendered) => {
      const step = stepMsOf(rendered);
      return { rendered, step, points: this.#pointsOf(name, rendered, step, seen, faults, nowMs) };
    });
    seen.chosen =
      all.length === 1 ? 0 : chosenAmong(all, thresholdsOf(name), seen.chosen, seen.observed);
    const chosen = all[seen.chosen] as (typeof all)[number];
    const isOwn = name === ownName;
    for (const other of all) {
      const dropped = other.points.at(-1);
      if (dropped === undefined || dropped.seconds <= seen.duplicate) continue;
      if (!isOwn && (other === chosen || isCopyOf(other, chosen) || isCopyOf(chosen, other)))
        continue;
      seen.duplicate = dropped.seconds;
      faults.add(
        'duplicate-name',
        duplicateText(name, dropped, isOwn ? undefined : chosen.points.at(-1)),
      );
    }
    return chosen;
  }

  /** Returns the valid points of a series that may be evaluated, oldest first. */
  #pointsOf(
    name: string,
    rendered: RenderedSeries,
    step: number,
    seen: Seen,
    faults: Faults,
    nowMs: number,
  ): readonly GoodPoint[] {
    const { skipsOpenStep = false } = rendered.request ?? this.#options;
    const isMostly = skipsOpenStep === 'mostly';
    const { intervalMs, toleratedSilenceMsOf = () => Infinity } = this.#options;
    const canWait = step <= LONG_STEP_MS || step + intervalMs < toleratedSilenceMsOf(name);
    const skips = isMostly ? canWait && !hasNoOpenStep(rendered, step, nowMs) : skipsOpenStep;
    const before = skips ? openFrom(rendered, step, nowMs) : Infinity;
    const points = goodPoints(rendered, before, seen, faults);
    if (!isMostly || step <= LONG_STEP_MS) return points;
    const open = rendered.points.find(({ seconds }) => seconds >= before);
    if (open === undefined || faultOf(open) !== null) return points;
    const { value } = open as GoodPoint;
    const closed = points.at(-1)?.value ?? NaN;
    if (isAboveAlready(value, closed, this.#options.conditionsOf(name)))
      return [...points, open as GoodPoint];
    // The series is alive while its open step changes. Report the closed point again, so that `missing` does not fire.
    if (value !== seen.open) [seen.open, seen.value] = [value, NaN];
    return points;
  }

  /**
   * Returns the points of a series to report, oldest first, or `late` if its newest point is new but too old. Plain
   * checks use the last returned point as the current value.
   */
  #duePoints(polled: Polled, seen: Seen, nowMs: number): readonly GoodPoint[] | 'late' {
    const { name, newest, rendered, step } = polled;
    const { held, observed, value } = seen;
    const hasChanged = newest.seconds === observed && newest.value !== value;
    const isNew = newest.seconds > observed || hasChanged;
    [seen.observed, seen.value, seen.held] = [newest.seconds, newest.value, []];
    const { bucketMs = 0 } = rendered.request ?? this.#options;
    const lateBefore = this.#lateBefore(step || bucketMs, nowMs);
    // A single point may be a long bucket with an old start time. As long as its value changes, it is still being
    // filled, and so is not late.
    const isFilling = step === 0 && hasChanged;
    if (newest.seconds < lateBefore && !isFilling) return isNew ? 'late' : [];

    const revisions = this.#revisions(polled, nowMs);
    // A point that turns up far behind the points that were already reported begins no breach.
    const oldBefore = Math.max(lateBefore, observed - Math.max(OLD_POINT_MS, step) / 1_000);
    const recent = revisions?.filter(({ seconds }) => seconds >= oldBefore) ?? [];
    const missed =
      recent.length === 0
        ? undefined
        : missedBreach(recent, newest.value, this.#options.conditionsOf(name));
    // Defer the newest point to the next poll. In the same poll, the alert would fire and resolve at one instant, and
    // notify nobody.
    if (missed !== undefined) seen.value = NaN;

    const older = revisions ?? this.#unseenPast(polled, observed);
    if (older.length === 0 && held.length === 0) return isNew ? [newest] : [];
    // After older points, report the newest point again. Otherwise an older point would count as the current value.
    const due = mergePoints(held, older, [newest]);
    if (missed === undefined) return due;
    seen.held = due.filter(({ seconds }) => seconds > missed.seconds);
    return due.filter(({ seconds }) => seconds <= missed.seconds);
  }

  /**
   * Returns the unreported points before the newest one, for a series that cannot be compared with the previous response.
   * At the first poll, these are the points that the windows of checks need.
   */
  #unseenPast({ name, newest, points, step }: Polled, observed: number): readonly GoodPoint[] {
    if (points.length === 1) return [];
    let after = observed;
    if (observed === -Infinity) {
      const pastMs = this.#options.pastMsOf(name);
      if (pastMs === 0) return [];
      // Go back one extra step, so that the check can tell that its window is full.
      after = newest.seconds - (pastMs + step) / 1_000;
    }
    return points.filter(({ seconds }) => seconds > after && seconds < newest.seconds);
  }

  /**
   * Returns the points that differ from the previous response, apart from the newest. Returns null if the two responses
   * cannot be compared.
   */
  #revisions(
    { name, newest, points, rendered }: Polled,
    nowMs: number,
  ): readonly Revision[] | null {
    const earlier = this.#earlier.get(name);
    if (earlier === undefined) return null;
    const { points: all } = rendered;
    const { skipsOpenStep = false, windowMs = 0 } = rendered.request ?? this.#options;
    // If Graphite aligns steps to the start of the requested range, the points have different times in each response, and
    // cannot be compared.
    const { lastSeconds } = earlier;
    const firstSeconds = all[0]?.seconds ?? NaN;
    const isPast = lastSeconds < firstSeconds;
    if (!isPast && !all.some(({ seconds }) => seconds === lastSeconds)) return null;
    // The first bucket loses values as the requested range moves on, so its changes are ignored. The exception is a
    // bucket that was reported while it was open, and has just closed.
    const wasOpen = skipsOpenStep === false && firstSeconds === earlier.points.at(-2);
    const isCut = firstSeconds < (nowMs - windowMs) / 1_000 && !wasOpen;
    const cutSeconds = isCut ? firstSeconds : NaN;
    return revisionsOf(points, earlier.points).filter(
      ({ seconds }) => seconds < newest.seconds && seconds !== cutSeconds,
    );
  }

  /**
   * Returns the time before which a point is late. The limit is at least three steps, so that a daily series is not
   * late after an hour. It is also at least two poll intervals, so that a point is not late just because no poll
   * fetched it sooner.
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
      open: NaN,
      duplicate: -Infinity,
      chosen: 0,
    };
    this.#seen.set(key, seen);
    return seen;
  }

  /** Once too many names are remembered, forgets every name that is not in the current response. */
  #forgetAllBut(series: readonly RenderedSeries[]): void {
    if (this.#seen.size <= NAMES_MAX) return;
    const current = new Set(series.map(({ target }) => monitorSeriesName(target)));
    for (const name of this.#seen.keys()) {
      if (!current.has(name)) this.#seen.delete(name);
    }
  }
}

/** How much of an invalid name is remembered. The name itself may be as long as the whole response. */
const BAD_NAME_LENGTH_MAX = 256;

/** The number of remembered names from which old ones are forgotten: ten times what one response can hold. */
const NAMES_MAX = 100_000;

/**
 * Returns the points with a valid value and a time earlier than `before`, oldest first. Adds each invalid point to
 * `faults`, unless an earlier poll has counted it.
 */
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
    // A point without a valid time cannot be recognized in the next response, so it is counted each time.
    if (seconds <= seen.bad) continue;
    if (seconds > newestBad) newestBad = seconds;
    faults.add(reason, `${rendered.target} ${describe(value)} ${seconds}`);
  }
  seen.bad = newestBad;
  return points.sort((a, b) => a.seconds - b.seconds);
}

function faultOf({ value, seconds }: RawPoint): DropReason | null {
  if (value === 'NaN') return 'not-a-number';
  if (typeof value !== 'number' || Number.isNaN(seconds)) return 'bad-point';
  return Number.isFinite(value) ? null : 'not-a-number';
}

function duplicateText(name: string, dropped: GoodPoint, other: GoodPoint | undefined): string {
  const evaluated = other === undefined ? "the monitor's own" : other.value;
  return `${name} (judged: ${evaluated}, not judged: ${dropped.value})`;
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

/** The number of samples that are kept for each reason, enough to show a common cause. */
const SAMPLES_MAX = 5;
const SAMPLE_LENGTH_MAX = 200;
