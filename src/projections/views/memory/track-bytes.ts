/**
 * Estimates the heap that the rows of expression checks use, for the memory budget (docs/internals/adr/0041).
 *
 * Nothing here changes the state or reads a track. The sizes follow from the names of the series and from the checks.
 */

import type { Config } from '#commands/config/config.ts';
import {
  compileExpressionChecks,
  globsOf,
  plannedChecks,
  type ChangedBy,
  type ExpressionChecks,
  type Feed,
} from '#fold/sources/conditions/compiled-checks.ts';
import type { Formula, Input } from '#fold/sources/conditions/formula.ts';
import { forCandidates } from '#fold/sources/series/matching-series.ts';
import { emptyPoints, POINTS_MAX } from '#fold/sources/windows/layout.ts';
import { samplesLengthMax } from '#fold/sources/windows/point.ts';
import { ROW_BYTES } from '#state/row-bytes.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';

/** The most numbers that one window over an expression has besides its points. */
const STEP_WINDOW_NUMBERS =
  samplesLengthMax({ windows: [{ name: 'median', ms: 1, slot: 0 }], keepMs: 1, isStepped: false }) -
  2 * POINTS_MAX;

/** The results of `largestTrackBytes`, keyed by the lineage of the checks' index. */
const largest = new WeakMap<object, number>();

/** Returns the bytes that the tracks of a series use while it is not in breach. */
export function presentTrackBytes(checks: ExpressionChecks, series: string): number {
  return sumOf(checks.feedsOf(series), presentBytes);
}

/** Returns the most bytes that the tracks and alerts of a series can use. */
export function worstTrackBytes(checks: ExpressionChecks, series: string): number {
  if (checks.byId.size === 0) return 0;
  const bytes = sumOf(checks.feedsOf(series), worstBytes);
  if (bytes > largestTrackBytes(checks)) largest.set(checks.index.lineage, bytes);
  return bytes;
}

/** Returns the largest result of {@link worstTrackBytes} so far. */
export function largestTrackBytes(checks: ExpressionChecks): number {
  return largest.get(checks.index.lineage) ?? 0;
}

interface TrackGrowth {
  /** `worst` is the most by which all series together can grow, and `largest` the most by which one series can grow. */
  readonly worst: number;
  readonly largest: number;
  /** The bytes of the rows of new and changed checks, which the fold creates while it still holds the old rows. */
  readonly foldBytes: number;
}

/**
 * Estimates how much more memory the tracks need under `config`. It reads only the series of new, changed or removed
 * checks, and no series unless a check is new or changed.
 */
export function* trackGrowthBy(
  config: Config,
  state: State,
  by: ChangedBy,
): Interruptible<TrackGrowth> {
  const before = yield* compileExpressionChecks(state);
  const after = yield* plannedChecks(config, state, by);
  const isStarted = ([compiled]: Feed): boolean => before.byId.get(compiled.id) !== compiled;
  const growth = { worst: 0, largest: 0, foldBytes: 0 };
  const { added, removed } = listChanges(before.all, after.all);
  if (!added.some((compiled) => isStarted([compiled, 0]))) return growth;
  yield* forCandidates(state.series, [...added, ...removed].flatMap(globsOf), (name) => {
    const feeds = after.feedsOf(name);
    const earlier = before.feedsOf(name);
    const more = sumOf(feeds, worstBytes) - sumOf(earlier, worstBytes);
    growth.worst += more;
    growth.largest = Math.max(growth.largest, more);
    growth.foldBytes += sumOf(
      feeds.filter(isStarted),
      // A new track starts with the points of the series' earlier tracks, or empty if there were none.
      (feed) =>
        presentBytes(feed) - (earlier.length > 0 ? 0 : pointBytes(feed)) + ROW_BYTES.missingTimer,
    );
  });
  return growth;
}

function sumOf(feeds: readonly Feed[], bytesOf: (feed: Feed) => number): number {
  return feeds.reduce((sum, feed) => sum + bytesOf(feed), 0);
}

function trackBytes([{ formula }, input]: Feed): number {
  const numbers = samplesLengthMax(formula.inputs[input] as Input);
  return ROW_BYTES.track + Float64Array.BYTES_PER_ELEMENT * numbers;
}

/** Returns the most bytes that the points and summaries of a track can use. */
function pointBytes([{ formula }, input]: Feed): number {
  const retention = formula.inputs[input] as Input;
  const numbers = samplesLengthMax(retention) - emptyPoints(retention.windows).length;
  return Float64Array.BYTES_PER_ELEMENT * numbers;
}

/** Returns the most bytes that the windows over expressions of one instance use, together with their filled twins. */
function stepWindowBytes({ stepPoints, stepWindows }: Formula): number {
  return 2 * Float64Array.BYTES_PER_ELEMENT * (stepWindows * STEP_WINDOW_NUMBERS + 2 * stepPoints);
}

function presentBytes(feed: Feed): number {
  return trackBytes(feed) + (feed[0].check.isNamed ? 0 : ROW_BYTES.instance);
}

/**
 * Returns the most bytes for one input of a series. It assumes that each level is in breach, and that each series with
 * captures is its own instance.
 *
 * It also counts a second track, because a snapshot in progress keeps the track that a reading replaces. The maximum of
 * points is counted only once. That is enough for two tracks with half as many points, which is the usual case.
 */
function worstBytes(feed: Feed): number {
  const [{ check, formula }, input] = feed;
  const bytes =
    presentBytes(feed) + trackBytes(feed) - pointBytes(feed) + formula.holds * ROW_BYTES.held;
  const alerts =
    ROW_BYTES.breachTimer + check.levels.length * ROW_BYTES.levelAlert + stepWindowBytes(formula);
  if (!check.isNamed) return bytes + alerts;
  if (formula.inputs[input]?.captures.length === 0) return bytes;
  return bytes + alerts + ROW_BYTES.namedInstance;
}
