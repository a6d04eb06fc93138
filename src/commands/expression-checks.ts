/**
 * The model of a check that needs more than one threshold on each reading: expressions, named inputs, levels, or a
 * policy for flapping or for absent data. Other checks stay plain, which costs far less for each series.
 */

import { conditionSchema } from './conditions.ts';
import { annotationsSchema, labelsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import { flag, list, oneOf, optional, record, span, text, whole, type TypeOf } from './schema.ts';

export const INPUTS_MAX = 8;
/** The patterns in `exclude` of one check. */
export const EXCLUSIONS_MAX = 256;
export const LEVELS_MAX = 8;
export const EXPRESSION_LENGTH_MAX = 2_048;
/** The M of `N of M`. */
export const COUNTED_READINGS_MAX = 32;
/** The default of `stale_after`. */
export const STALE_AFTER_MS = 10 * 60_000;

const name = text(LIMITS.name);
const expression = optional(text(EXPRESSION_LENGTH_MAX));
const readings = whole(1, COUNTED_READINGS_MAX);

/** Globs without captures, sorted. A series that one of them matches belongs to no input of the check. */
export const excludeSchema = list(text(LIMITS.seriesName), EXCLUSIONS_MAX);

const levelSchema = record({
  /** The label `severity` of its alert; null in a check without levels. */
  severity: optional(name),
  /** Never `missing`, which is written as `when`. Null if `when` alone decides. */
  threshold: optional(conditionSchema),
});

export const expressionCheckSchema = record(
  {
    name,
    /** A single pattern is the one input `series`. */
    inputs: list(record({ name, pattern: text(LIMITS.seriesName) }), INPUTS_MAX),
    /** False for a single pattern. */
    isNamed: flag,
    /** Null for the reading of the only input. */
    value: expression,
    when: expression,
    /** At least one; the highest is last. */
    levels: list(levelSchema, LEVELS_MAX),
    forMs: span,
    /** `for: N of M`. */
    among: optional(record({ count: readings, readings })),
    keepFiringMs: span,
    cooldownMs: span,
    staleAfterMs: span,
    noData: oneOf(['keep', 'resolve', 'fire']),
    /** `alertname`, `severity` without levels, and the labels that the file gives. */
    labels: labelsSchema,
    annotations: annotationsSchema,
  },
  { exclude: excludeSchema },
);

export type ExpressionCheck = TypeOf<typeof expressionCheckSchema>;
