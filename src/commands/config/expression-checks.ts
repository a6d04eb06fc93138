/**
 * The model of an expression check. A check is an expression check if it needs more than one threshold on each reading:
 * an expression, named inputs, levels, or a policy for flapping or for absent data. All other checks are plain checks,
 * which cost far less for each series.
 */

import { annotationsSchema, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { flag, list, oneOf, optional, record, span, text, whole, type TypeOf } from '../schema.ts';
import { conditionSchema } from './conditions.ts';

export const INPUTS_MAX = 8;
/** The maximum number of patterns in `exclude` of one check. */
export const EXCLUSIONS_MAX = 256;
export const LEVELS_MAX = 8;
export const EXPRESSION_LENGTH_MAX = 2_048;
/** The maximum M in `for: N of M`. */
export const COUNTED_READINGS_MAX = 32;
/** The default of `stale_after`. */
export const STALE_AFTER_MS = 10 * 60_000;

const name = text(LIMITS.name);
const expression = optional(text(EXPRESSION_LENGTH_MAX));
const readings = whole(1, COUNTED_READINGS_MAX);

/** The sorted globs of `exclude`, which have no captures. The check ignores every series that matches one of them. */
export const excludeSchema = list(text(LIMITS.seriesName), EXCLUSIONS_MAX);

const levelSchema = record({
  /** The `severity` label of this level's alert; null in a check without levels. */
  severity: optional(name),
  /**
   * The threshold of this level, or null if `when` alone decides. Its kind is never `missing`, because an expression
   * check stores that condition in `when`.
   */
  threshold: optional(conditionSchema),
});

export const expressionCheckSchema = record(
  {
    name,
    /** The named series patterns. A check with a single pattern has one input, which is named `series`. */
    inputs: list(record({ name, pattern: text(LIMITS.seriesName) }), INPUTS_MAX),
    /** True if the check names its inputs; false if it has a single pattern. */
    isNamed: flag,
    /** The expression that is compared with the thresholds. Null means the reading of the only input. */
    value: expression,
    when: expression,
    /** The levels, with the most severe last. There is at least one. */
    levels: list(levelSchema, LEVELS_MAX),
    forMs: span,
    /** Set for `for: N of M`, where `count` is N and `readings` is M. */
    among: optional(record({ count: readings, readings })),
    keepFiringMs: span,
    cooldownMs: span,
    staleAfterMs: span,
    noData: oneOf(['keep', 'resolve', 'fire']),
    /** `alertname` and the labels that the file gives. `severity` is included only if the check has no levels. */
    labels: labelsSchema,
    annotations: annotationsSchema,
  },
  {
    exclude: excludeSchema,
    /** The keys `step` and `delay`. */
    stepMs: span,
    delayMs: span,
    /** Present if `stale_after` is written with its default value. Any other value of `staleAfterMs` was written too. */
    keepsLastValue: flag,
  },
);

export type ExpressionCheck = TypeOf<typeof expressionCheckSchema>;
