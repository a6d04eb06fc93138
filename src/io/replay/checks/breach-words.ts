/** A breach in words, for every kind of check. */

import type { Condition } from '../../../commands/config.ts';
import type { ExpressionCheck } from '../../../commands/expression-checks.ts';
import { durationText } from '../../lib/time/durations.ts';
import { isPlain, type CheckOfAlert } from '../../../projections/conditions/check-of-alert.ts';

export interface BreachWords {
  /** Null where the condition judges no number, or had none. */
  readonly value: number | null;
  /** Such as `above 90`. */
  readonly condition: string;
}

export function conditionText({ kind, low, high, missingMs }: Condition): string {
  switch (kind) {
    case 'above':
      return `above ${high}`;
    case 'below':
      return `below ${low}`;
    case 'outside':
      return `outside ${low} to ${high}`;
    case 'missing':
      return `missing for ${durationText(missingMs)}`;
  }
}

/** An alert that is pending without a check is that of a rule. */
export function breachWords(
  of: Pick<CheckOfAlert, 'check' | 'level'> | undefined,
  value: number | null,
): BreachWords {
  if (of === undefined) {
    return { value, condition: value === null ? 'in breach' : 'a result of its rule' };
  }
  const { check, level } = of;
  if (isPlain(check)) {
    const { condition } = check;
    return {
      value: condition.kind === 'missing' ? null : value,
      condition: conditionText(condition),
    };
  }
  const threshold = check.levels[level]?.threshold ?? null;
  const missingMs = missingMsOf(check);
  if (missingMs !== null)
    return { value: null, condition: `missing for ${durationText(missingMs)}` };
  if (threshold === null) return { value: null, condition: `${check.when ?? ''} is true` };
  if (value === null) return { value, condition: 'no data' };
  const when = check.when === null ? '' : `, and ${check.when} is true`;
  return { value, condition: conditionText(threshold) + when };
}

/** The key `missing` of an expression check, which the reader writes as `when`; null without it. */
export function missingMsOf({ when }: ExpressionCheck): number | null {
  const ms = /^missing\(series, (\d+)ms\)$/.exec(when ?? '')?.[1];
  return ms === undefined ? null : Number(ms);
}

export function readingText({ condition, value }: BreachWords): string {
  return value === null ? condition : `${value} is ${condition}`;
}
