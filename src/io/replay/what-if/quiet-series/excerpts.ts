/**
 * Finds the *excerpts* of a what-if: the runs of segments in which the readings of a series are folded.
 *
 * An excerpt begins early enough for the windows of its series to fill, and for the fold to learn the interval of the
 * series again. The journal gives the excerpts of unchanged checks, and a scan gives the excerpts of changed checks. The scan
 * also extends the journal's excerpts of windows, whose values can depend on all earlier timestamps.
 */

import { NO_TIME, timeOrArrival, unpackTimes } from '#commands/input/observe.ts';
import { LIMITS } from '#commands/limits.ts';
import { checkWithId, expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { hasPointTimes, pointsAt } from '#fold/sources/windows/layout.ts';
import { summariesOf } from '#fold/sources/windows/summaries.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { Track } from '#state/tables/conditions.ts';
import { firstFrom } from '../../messages/pairing.ts';
import { readEntry, type ReadingsHandler } from '../../readings/entry-readings.ts';
import type { Recording } from '../../recording/recording.ts';
import type { SeriesNeeds } from './check-bounds.ts';
import { Extents, withGapAfter, type Extent } from './extents.ts';
import type { Firings } from './firings.ts';
import { entriesIn, type Survey } from './survey.ts';

/** The fold has learned the interval and the usual gaps of a series after half as many points. */
const POINTS_TO_LEARN = 32;

/** `first` and `last` are positions in the segments of the survey. */
export interface Excerpt {
  readonly id: number;
  first: number;
  last: number;
  /** The segments after the first segment, and before this position, are the lead-in (see `lead-in.ts`). */
  leadInUntil?: number;
}

export interface RecordedExcerpt extends Excerpt {
  /** Whether the check of the breach has a window. */
  readonly hasWindow: boolean;
}

/** Returns an excerpt for each breach that has fired or was deferred. The fold itself finds out when the alert has ended. */
export function recordedExcerpts(
  { ids, segments }: Survey,
  { breaches }: Firings,
  needs: ReadonlyMap<number, SeriesNeeds>,
): readonly RecordedExcerpt[] {
  let last = 0;
  return breaches.flatMap(({ check, index, lastedMs, series }) => {
    const id = ids.get(series);
    if (id === undefined) return [];
    while ((segments[last + 1]?.from ?? Infinity) <= index) last++;
    const beginsAt = (segments[last]?.fromAt ?? 0) - lastedMs - (needs.get(id)?.memoryMs ?? 0);
    const first = segmentAt(segments, beginsAt);
    return [{ id, first, last, hasWindow: needs.get(id)?.windowChecks.has(check) === true }];
  });
}

/**
 * A reading that comes with the name of its series is always folded, because it may give the series its id. Returns an excerpt
 * around each such reading that might begin a breach. Alone in its window, or without the reading that ends the breach, it would fire.
 */
export function namedExcerpts(
  { ids, segments }: Survey,
  needs: ReadonlyMap<number, SeriesNeeds>,
): readonly Excerpt[] {
  return segments.flatMap(({ named, names }) =>
    [...names].flatMap(([name, position]) => {
      const id = ids.get(name) ?? -1;
      const extent = named.of(position);
      const { memoryMs = 0, tests = [] } = needs.get(id) ?? {};
      if (extent === null || tests.every((isQuietIn) => isQuietIn(extent))) return [];
      const first = segmentAt(segments, extent.firstTime - memoryMs);
      return { id, first, last: segmentAt(segments, extent.lastTime + memoryMs) };
    }),
  );
}

/** Returns the position of the last segment that begins by the time `at`, or 0. */
function segmentAt(segments: Survey['segments'], at: number): number {
  return Math.max(0, firstFrom(segments, at + 1, ({ fromAt }) => fromAt) - 1);
}

/**
 * Returns the excerpts around all values that a changed check might find in breach, and around the `recorded` breaches of
 * windows. Throws `DamagedSegment`.
 */
export async function scannedExcerpts(
  recording: Recording,
  { ids, lastIndex, segments, start }: Survey,
  needs: ReadonlyMap<number, SeriesNeeds>,
  recorded: readonly RecordedExcerpt[],
  onProgress: (index: number) => void,
): Promise<readonly Excerpt[]> {
  const excerpts: Excerpt[] = [];
  const ofWindows = Map.groupBy(
    recorded.filter(({ hasWindow }) => hasWindow),
    ({ id }) => id,
  );
  const scans = [...needs]
    .filter(([id, each]) => (each.changed.length > 0 || ofWindows.has(id)) && !each.needsAll)
    .map(([id, each]) => new SeriesScan(id, each, ofWindows.get(id) ?? [], excerpts));
  if (scans.length === 0) return excerpts;
  const positions = new Map(scans.map(({ id }, position) => [id, position]));
  for (const scan of scans) scan.begin(start.state);
  let extents = new Extents();
  const sent = new Float64Array(LIMITS.readingsPerCommand);
  const takeReadings: ReadingsHandler = (at, count, ofCommand, values, { times }) => {
    if (times === undefined) sent.fill(NO_TIME, 0, count);
    else unpackTimes(times, sent);
    for (let i = 0; i < count; i++) {
      const position = positions.get(ofCommand[i] as number);
      if (position !== undefined)
        extents.add(position, timeOrArrival(sent[i] as number, at), values[i] as number);
    }
  };
  const readSeries = recording.selectSeries({
    ids: () => positions.keys(),
    hasName: () => false,
    scan: (id, count, times, values) => {
      const position = positions.get(id) as number;
      for (let i = 0; i < count; i++)
        extents.add(position, times[i] as number, values[i] as number);
    },
  });
  for (const [number, { from, names, to = lastIndex }] of segments.entries()) {
    onProgress(from);
    extents = new Extents();
    for await (const entries of entriesIn(recording, readSeries, { from, to }))
      for (const entry of entries) readEntry(entry, takeReadings);
    // The scan does not see the readings that came with the name of their series.
    const named = new Set(names.keys().map((name) => ids.get(name)));
    for (const [position, scan] of scans.entries())
      scan.take(number, extents.of(position), named.has(scan.id));
  }
  return excerpts;
}

/** How far a series had come before a segment: the number of its points, and the time of its newest point. */
interface Mark {
  readonly segment: number;
  readonly count: number;
  readonly time: number;
}

/** Follows one series from segment to segment, and adds its excerpts to a list. */
class SeriesScan {
  readonly id: number;
  readonly #needs: SeriesNeeds;
  /** The segments of the recorded excerpts of windows. */
  readonly #recordedSegments = new Set<number>();
  readonly #excerpts: Excerpt[];
  #now: Mark = { segment: 0, count: 0, time: -Infinity };
  /** Two earlier marks. The points between them are enough for the fold, so an excerpt can begin at the older mark. */
  #older = this.#now;
  #newer = this.#now;
  /** Two more marks, which need only be {@link POINTS_TO_LEARN} points apart. A lead-in can end at the older mark. */
  #recent: readonly [older: Mark, newer: Mark] = [this.#now, this.#now];
  /** The first segment with points that are out of order or close together. A lead-in must end before that segment. */
  #orderedUntil = Infinity;
  /** The excerpt that has not ended yet. `since` is the mark after the last value that might be in breach. */
  #open: { readonly excerpt: Excerpt; readonly leadInUntil: number; since: Mark } | null = null;
  /** The last points before the next segment, from which a counter may rise. */
  #before: readonly Extent[] = [];
  /** Whether the series has had readings that the scan has not seen, and no point since. */
  #hasUnseenReadings = false;
  /** Whether a point so far may have had jitter. A window then needs all earlier points, to count each point in the right step. */
  #hasJitter = false;

  constructor(id: number, needs: SeriesNeeds, recorded: readonly Excerpt[], excerpts: Excerpt[]) {
    this.id = id;
    this.#needs = needs;
    for (const { first, last } of recorded)
      for (let segment = first; segment <= last; segment++) this.#recordedSegments.add(segment);
    this.#excerpts = excerpts;
  }

  /** Takes the points in the windows of the starting state. */
  begin(state: State): void {
    const extents = (rowAt(state.tracks, this.id) ?? []).map((each) => extentOf(state, each));
    this.#before = extents.filter((each) => typeof each === 'object' && each !== null);
    const time = Math.max(-Infinity, ...this.#before.map(({ lastTime }) => lastTime));
    this.#now = this.#older = this.#newer = { ...this.#now, time };
    this.#hasJitter = this.#before.some(({ hasJitter }) => hasJitter);
    if (extents.includes('unknown') || !this.#before.every(this.#isQuiet)) this.#extend();
  }

  take(segment: number, extent: Extent | null, hasUnseenReadings: boolean): void {
    this.#hasUnseenReadings ||= hasUnseenReadings;
    this.#hasJitter ||= hasUnseenReadings;
    let isQuiet = !this.#hasUnseenReadings && !this.#recordedSegments.has(segment);
    let { count, time } = this.#now;
    if (extent !== null) {
      const joined = this.#before.map((earlier) => withGapAfter(earlier, extent));
      isQuiet &&= this.#isQuiet(extent) && joined.every(this.#isQuiet);
      this.#hasJitter ||= [extent, ...joined].some(({ hasJitter }) => hasJitter);
      // The extent of the first segment may include the points of the starting state, so it need only end after them.
      const isOrdered =
        segment === 0 ? extent.lastTime >= time : joined.every(({ rateMax }) => rateMax < Infinity);
      if (!isOrdered || extent.rateMax === Infinity)
        this.#orderedUntil = Math.min(this.#orderedUntil, segment);
      this.#before = [extent];
      this.#hasUnseenReadings = false;
      [count, time] = [count + extent.count, Math.max(time, extent.lastTime)];
    }
    this.#now = { segment: segment + 1, count, time };
    if (!isQuiet) this.#extend();
    const needsSteps = this.#needs.hasChangedWindow || this.#recordedSegments.size > 0;
    if (this.#open !== null && this.#hasJitter && needsSteps) {
      this.#open.excerpt.first = 0;
      if (this.#needs.hasOnlyWindows) this.#open.excerpt.leadInUntil = this.#open.leadInUntil;
    }
    if (this.#open !== null && this.#hasEnoughSince(this.#open.since)) {
      this.#open.excerpt.last = segment;
      this.#open = null;
    }
    if (this.#hasEnoughSince(this.#newer)) [this.#older, this.#newer] = [this.#newer, this.#now];
    const [, recent] = this.#recent;
    if (count - recent.count >= POINTS_TO_LEARN) this.#recent = [recent, this.#now];
  }

  readonly #isQuiet = (extent: Extent): boolean =>
    this.#needs.changed.every((isQuietIn) => isQuietIn(extent));

  #extend(): void {
    if (this.#open !== null) return void (this.#open.since = this.#now);
    const excerpt = { id: this.id, first: this.#older.segment, last: Infinity };
    const leadInUntil = Math.min(this.#recent[0].segment, this.#orderedUntil);
    this.#excerpts.push(excerpt);
    this.#open = { excerpt, leadInUntil, since: this.#now };
  }

  #hasEnoughSince({ count, time }: Mark): boolean {
    const now = this.#now;
    return now.count - count >= POINTS_TO_LEARN && now.time - time >= this.#needs.memoryMs;
  }
}

/** Returns the extent of the points that a track holds, or null if it holds no point. */
function extentOf(state: State, { checkId, input, samples }: Track): Extent | null | 'unknown' {
  if (!hasPointTimes(samples)) return 'unknown';
  const points = new Extents();
  const { formula } = checkWithId(expressionChecksOf(state), checkId);
  for (const window of formula.inputs[input]?.windows ?? []) {
    for (const { amount, first, weight } of summariesOf(samples, window)) {
      // The summary of a `rate` has a weight only if it hides a reset of the counter.
      if (window.name === 'rate' && weight !== 0) return 'unknown';
      points.add(0, first, window.name === 'avg' ? amount / weight : amount);
    }
  }
  for (let at = pointsAt(samples); at < samples.length; at += 2)
    points.add(0, samples[at] as number, samples[at + 1] as number);
  return points.of(0);
}
