/**
 * What the rows of expression checks take of the heap, for the memory budget (docs/adr/0044).
 *
 * Promise: it writes nothing, and reads no track: their sizes follow from the names of the series.
 */

import type { Config } from '../../commands/config.ts';
import { ROW_BYTES } from '../row-bytes.ts';
import { forCandidates } from '../series/matching-series.ts';
import type { State } from '../state.ts';
import { listChanges } from '../store/list-changes.ts';
import type { Steps } from '../store/steps.ts';
import {
  compileExpressionChecks,
  globsOf,
  plannedChecks,
  type ChangedBy,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import type { Input } from './formula.ts';
import { samplesLengthMax } from '../windows/points.ts';
import { emptyPoints } from '../windows/layout.ts';

/** The most that a window over an expression takes. */
const STEP_WINDOW_BYTES =
  Float64Array.BYTES_PER_ELEMENT *
  samplesLengthMax({ windows: [{ name: 'median', ms: 1, slot: 0 }], keepMs: 1, isStepped: false });

/** By the lineage of the checks. */
const largest = new WeakMap<object, number>();

/** What a series takes as long as it exists. */
export function presentTrackBytes(checks: ExpressionChecks, series: string): number {
  return sumOf(checks.feedsOf(series), presentBytes);
}

/** The most that a series can take. */
export function worstTrackBytes(checks: ExpressionChecks, series: string): number {
  if (checks.byId.size === 0) return 0;
  const bytes = sumOf(checks.feedsOf(series), worstBytes);
  if (bytes > largestTrackBytes(checks)) largest.set(checks.index.lineage, bytes);
  return bytes;
}

/** The largest result of {@link worstTrackBytes} so far. */
export function largestTrackBytes(checks: ExpressionChecks): number {
  return largest.get(checks.index.lineage) ?? 0;
}

interface TrackGrowth {
  /** By how much more all series can take, and one series. */
  readonly worst: number;
  readonly largest: number;
  /** The rows of new and changed checks, which the fold creates while it holds the old ones. */
  readonly foldBytes: number;
}

/** Reads no series unless an expression check is new or changed, and then only those of the checks that differ. */
export function* trackGrowthBy(config: Config, state: State, by: ChangedBy): Steps<TrackGrowth> {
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
      // A track begins with the points of the earlier tracks of its series, or empty.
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

/** What the points and summaries of a track can take. */
function pointBytes([{ formula }, input]: Feed): number {
  const retention = formula.inputs[input] as Input;
  const numbers = samplesLengthMax(retention) - emptyPoints(retention.windows).length;
  return Float64Array.BYTES_PER_ELEMENT * numbers;
}

function presentBytes(feed: Feed): number {
  return trackBytes(feed) + (feed[0].check.isNamed ? 0 : ROW_BYTES.instance);
}

/**
 * With each level in breach, and with a second track, because a snapshot in progress keeps the one that a reading replaces.
 * The most points that a track can have count once: that is also room for two tracks with half as many, which is the usual case.
 * Each series with captures may be an instance of its own.
 */
function worstBytes(feed: Feed): number {
  const [{ check, formula }, input] = feed;
  const bytes =
    presentBytes(feed) + trackBytes(feed) - pointBytes(feed) + formula.holds * ROW_BYTES.held;
  const alerts =
    ROW_BYTES.breachTimer +
    check.levels.length * ROW_BYTES.levelAlert +
    formula.stepWindows * STEP_WINDOW_BYTES;
  if (!check.isNamed) return bytes + alerts;
  if (formula.inputs[input]?.captures.length === 0) return bytes;
  return bytes + alerts + ROW_BYTES.namedInstance;
}
