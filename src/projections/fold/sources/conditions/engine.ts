/**
 * Declares what an engine of expression checks does: it stores points, and decides when and on which points an instance
 * is evaluated. `engines.ts` selects the engine of the reducer version.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { Instance, NamedInstance, Track } from '#state/tables/conditions.ts';
import type { Resumptions } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { Point } from '../windows/point.ts';
import type { Samples } from '../windows/samples.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import type { Evaluation } from './evaluation.ts';
import type { ConditionRows, SharedResults } from './instance-series.ts';
import type { Occasion } from './levels.ts';

export interface Engine {
  /**
   * Returns the track of the series `id` after a reading. The engine evaluates the instance, or marks it for the end of
   * the entry. `isPast` is set if the same poll has a later point of this series.
   */
  withReading(
    tx: Transaction,
    compiled: CompiledExpressionCheck,
    id: number,
    track: Track,
    point: Point,
    isPast: boolean,
  ): Track;
  /** Evaluates the instance of a single pattern, fires or resolves its alerts, and sets its timer. */
  evaluateSeries(
    tx: Transaction,
    compiled: CompiledExpressionCheck,
    id: number,
    samples: Samples,
    instance: Instance,
    occasion: Occasion,
  ): Instance;
  /**
   * Evaluates an instance of named inputs, and fires or resolves its alerts. Returns the new row, and the listening time
   * at which to evaluate the instance again if no reading arrives.
   */
  evaluateNamed(
    tx: Transaction,
    compiled: CompiledExpressionCheck,
    row: NamedInstance,
    occasion: Occasion,
    shared: SharedResults,
  ): Interruptible<readonly [row: NamedInstance, deadline: number]>;
  /** Marks the instances that use a shared row for evaluation, and returns the new shared row. */
  markListed(
    tx: Transaction,
    row: NamedInstance,
    occasion: 'reading' | 'timer',
  ): Interruptible<NamedInstance>;
  /** Returns an evaluation of a single pattern on one series, at the listening time `now`. */
  evaluationOfSeries(
    compiled: CompiledExpressionCheck,
    id: number,
    samples: Samples,
    instance: Instance,
    now: number,
    gaps: Resumptions,
  ): Evaluation;
  /** Returns an evaluation of an instance of named inputs, with its functions over series already computed. */
  evaluationOfNamed(
    rows: ConditionRows,
    compiled: CompiledExpressionCheck,
    row: NamedInstance,
    now: number,
    shared?: SharedResults,
  ): Interruptible<Evaluation>;
}
