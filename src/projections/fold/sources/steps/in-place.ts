/**
 * Appends points to calm windows in place, which is several times as fast as copying the windows and their rows.
 *
 * A window is *calm* if its instance has one series and no alert. The point is added by the same `withPoint` as on the
 * copying path, so both paths give the same state. A late point and the point of a poll always take the copying path.
 */

import { rowAt } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import { visitRows } from '#state/store/visited.ts';
import type { Instance, Track } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import {
  checkWithId,
  type CompiledExpressionCheck,
  type ExpressionChecks,
} from '../conditions/compiled-checks.ts';
import { engineOf } from '../conditions/engines.ts';
import type { Input } from '../conditions/formula.ts';
import { DIP_LENGTH } from '../windows/counters.ts';
import { FIRST_SECTION, newestTime } from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import { READ_AT, type Samples } from '../windows/samples.ts';
import { mayStayCalm, newestTimeOutside, staysCalm } from './calm.ts';
import { reachedBy, stepMsOf } from './closing.ts';
import { markedTrack } from './engine.ts';
import { changingFrontOf, isAppended, withPoint } from './points.ts';
import { stepRulesOf, type StepRules } from './rules.ts';
import { traitsOf } from './traits.ts';

/**
 * What a reading needs of one track of an owned row. The fields repeat the row, because reading the row's scattered objects
 * from memory would take longer than all other work on the reading.
 */
export interface OwnedTrack {
  readonly compiled: CompiledExpressionCheck;
  readonly rules: StepRules;
  readonly track: Track;
  readonly samples: Samples;
  /** The row of the instance, or null if the window is not calm. */
  readonly calmRow: Instance | null;
  /** The key of that row in `instances`, or null if the track holds the row. */
  readonly key: string | null;
  /** The time of the newest point outside the check's safe range. */
  unsafeAt: number;
  readonly next: OwnedTrack | undefined;
}

/** Lets the next readings of a series change its calm windows in place. No kept state may have the samples of `tracks`. */
export function ownTracks(
  tx: Transaction,
  checks: ExpressionChecks,
  id: number,
  tracks: readonly Track[],
): void {
  let next: OwnedTrack | undefined;
  let hasCalmWindow = false;
  for (let i = tracks.length - 1; i >= 0; i--) {
    const track = tracks[i] as Track;
    const { checkId, instance, samples } = track;
    const compiled = checkWithId(checks, checkId);
    const { hasOneSeries, safeRange, usesSteps } = traitsOf(compiled);
    const calmRow = hasOneSeries && usesSteps ? calmRowOf(tx, compiled, id, i, instance) : null;
    const key = typeof instance === 'string' ? instance : null;
    const unsafeAt = calmRow === null ? Infinity : newestTimeOutside(samples, safeRange);
    next = { compiled, rules: stepRulesOf(tx), track, samples, calmRow, key, unsafeAt, next };
    hasCalmWindow ||= calmRow !== null;
  }
  if (hasCalmWindow) tx.series.owned.set(id, next as OwnedTrack);
}

/**
 * Returns the row of the instance if its window is calm, and otherwise null. A row that the current entry has changed is not
 * calm yet, because the journal reads the state after the entry later, and needs the window of each alert that fired in it.
 */
function calmRowOf(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  position: number,
  instance: Track['instance'],
): Instance | null {
  const isNamed = typeof instance === 'string';
  const row = isNamed ? (tx.get('instances', instance) as Instance) : instance;
  if (row.progress !== undefined || !mayStayCalm(compiled, row)) return null;
  const { instances, tracks } = tx.base;
  const earlier = isNamed ? get(instances, instance) : rowAt(tracks, id)?.[position]?.instance;
  return row === earlier ? row : null;
}

/** The number of readings whose windows are prefetched together. */
export const PREFETCHED = 32;
/** Takes what a prefetch has read, so that V8 does not remove the reads. */
const prefetched = new Float64Array(1);

/**
 * Loads both ends of the windows of the next readings into the processor's cache. In this short loop the processor waits
 * for many windows at once. Otherwise it would wait for each window in turn, which makes a reading a quarter dearer.
 */
export function prefetchWindows(tx: Transaction, ids: Int32Array, first: number): void {
  const { owned } = tx.series;
  for (let i = first; i < first + PREFETCHED && i < ids.length; i++) {
    const samples = (owned.get(ids[i] as number) as OwnedTrack | undefined)?.samples;
    if (samples !== undefined)
      prefetched[0] =
        (samples[READ_AT] as number) +
        (samples[FIRST_SECTION] as number) +
        (samples[samples.length - 1] as number);
  }
}

/** Folds a reading into an owned track. Returns the new track, or null if only the samples have changed, in place. */
export function withReadingInPlace(
  tx: Transaction,
  id: number,
  owned: OwnedTrack,
  point: Point,
  isPast: boolean,
): Track | null {
  const { calmRow, compiled, key, rules, samples: before, track } = owned;
  const isStillCalm = calmRow !== null && (key === null || tx.get('instances', key) === calmRow);
  if (!isStillCalm || !isAppended(before, point))
    return engineOf(tx).withReading(tx, compiled, id, track, point, isPast);
  const { windows } = compiled.formula.inputs[0] as Input;
  const closed = reachedBy(before, stepMsOf(compiled, before));
  const readAt = before[READ_AT] as number;
  const isInPlace = tx.series.owned.save(
    id,
    before,
    changingFrontOf(before, windows, closed),
    DIP_LENGTH,
  );
  const { bridgesGaps, safeRange } = traitsOf(compiled);
  const learnsGaps = rules.realSenders && bridgesGaps[0] === true;
  visitRows(compiled.formula.cost);
  const samples = withPoint(before, windows, point, closed, rules, learnsGaps, isInPlace);
  if (point.value < safeRange.low || point.value > safeRange.high)
    owned.unsafeAt = newestTime(samples);
  if (!staysCalm(compiled, samples, closed, rules, owned.unsafeAt))
    return markedTrack(tx, id, track, samples, calmRow, { closed, born: 0, valuedAt: readAt });
  if (samples === before) return null;
  return { checkId: track.checkId, input: track.input, samples, instance: track.instance };
}
