/** Gives queries read access to expression checks: to their instances, and to the values behind a result. */

import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
} from '#fold/sources/conditions/compiled-checks.ts';
import { engineOf } from '#fold/sources/conditions/engines.ts';
import type { Evaluation, SeriesOfInput } from '#fold/sources/conditions/evaluation.ts';
import { seriesOfInputs, rowsOfState } from '#fold/sources/conditions/instance-series.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { entries } from '#state/store/table.ts';
import type { Instance, NamedInstance } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';

export interface InstanceView {
  readonly compiled: CompiledExpressionCheck;
  readonly instance: Instance | NamedInstance;
  /** The name of the instance's series, or the values of its captures. */
  readonly values: readonly string[];
  readonly seriesOf: SeriesOfInput;
}

/**
 * Yields all instances. It also yields undefined for other rows, so that the caller can yield to the event loop there
 * too.
 */
export function* instancesOf(state: State): Generator<InstanceView | undefined> {
  const checks = expressionChecksOf(state);
  for (const [id, tracks] of rowsOf(state.tracks)) {
    yield undefined;
    for (const { checkId, instance, samples } of tracks) {
      if (typeof instance === 'string') continue;
      const values = [rowAt(state.series, id) ?? ''];
      yield {
        compiled: checkWithId(checks, checkId),
        instance,
        values,
        seriesOf: () => [[id, samples]],
      };
    }
  }
  const rows = rowsOfState(state);
  for (const [, instance] of entries(state.instances)) {
    const compiled = checkWithId(checks, instance.checkId);
    const isShared = instance.captures.length < compiled.formula.captures.length;
    const seriesOf = seriesOfInputs(rows, compiled, instance);
    yield isShared ? undefined : { compiled, instance, values: instance.captures, seriesOf };
  }
}

/**
 * Returns an evaluation of an instance at the log time `at`. Its `valueOf` then gives the value of any term of the
 * formula.
 */
export function* evaluationAt(
  state: State,
  view: InstanceView,
  at: number,
): Interruptible<Evaluation> {
  const { compiled, instance } = view;
  const now = listeningTime(state.facts, at);
  if ('captures' in instance)
    return yield* engineOf(state).evaluationOfNamed(rowsOfState(state), compiled, instance, now);
  const [[id, samples] = [0, []]] = view.seriesOf(0);
  return engineOf(state).evaluationOfSeries(compiled, id, samples, instance, now, state.facts);
}
