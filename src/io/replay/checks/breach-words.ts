/** Describes a breach in words, for every kind of check. */

import { numbersIn, numberText } from '#base/lib/text/evaluation-text.ts';
import { durationText } from '#base/lib/time/durations.ts';
import type { Condition } from '#commands/config/config.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { isPlain, type CheckOfAlert } from '#views/conditions/check-of-alert.ts';

export interface BreachWords {
  /** The value that breached. Null if the condition does not compare a number, or if there was no value. */
  readonly value: number | null;
  /** The condition as text, such as `above 90`. */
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

/**
 * Returns the value and the condition of a breach. `of` is undefined for the alert of a Prometheus rule, which has no
 * check.
 */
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

/**
 * Returns the duration in the `missing` key of an expression check, or null if the check has no such key. The
 * configuration reader stores that key as a `when` expression, so this function parses it back.
 */
export function missingMsOf({ when }: ExpressionCheck): number | null {
  const ms = /^missing\(series, (\d+)ms\)$/.exec(when ?? '')?.[1];
  return ms === undefined ? null : Number(ms);
}

/** Returns a sentence such as `91.5 is above 90`. */
export function readingText({ condition, value }: BreachWords): string {
  if (value === null) return condition;
  const thresholds = numbersIn(condition);
  // The threshold of a Prometheus rule is hidden in its query, so no rounding of its value is safe.
  return `${thresholds.length === 0 ? value : numberText(value, thresholds)} is ${condition}`;
}
