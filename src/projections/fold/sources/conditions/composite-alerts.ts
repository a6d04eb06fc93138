/** Evaluates a composite alert of Hosted Graphite's API, and gives its alert the cause that `composites.ts` finds. */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { withCause } from './composites.ts';
import type { Evaluation } from './evaluation.ts';
import { subjectOf } from './instance-rows.ts';
import { rowsIn, seriesOfInputs } from './instance-series.ts';
import { evaluateInstance, fireLevel, type Occasion } from './levels.ts';

export function* evaluateComposite(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  evaluation: Evaluation,
  occasion: Occasion,
): Interruptible<NamedInstance> {
  const seriesOf = seriesOfInputs(rowsIn(tx), compiled, before);
  const subject = subjectOf(yield* withCause(tx, compiled, seriesOf, evaluation), before);
  const row = evaluateInstance(tx, subject, before, evaluation, occasion);
  // `evaluateInstance` updates an alert only if its value changed, and not at all right after an edit. The cause may have changed
  // anyway.
  const value = evaluation.valueOf(subject.compiled.formula.value);
  const [alert] = row.alerts;
  if (alert?.phase !== 'firing') return row;
  const current = Number.isNaN(value) || value === alert.value ? alert : { ...alert, value };
  fireLevel(tx, subject, current);
  return current === alert ? row : { ...row, alerts: row.alerts.with(0, current) };
}
