/** The schema of the keys of a check. */

import type { z } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { parseDuration, YEAR_MS } from '#base/lib/time/durations.ts';
import {
  duration,
  fields,
  leaf,
  list,
  listOr,
  mapOr,
  maybe,
  name,
  number,
  pairs,
  text,
} from '#base/schema/fields.ts';
import { jsonSchemaOf, matching, writtenAs } from '#base/schema/json-schema.ts';
import { COUNTED_READINGS_MAX, EXPRESSION_LENGTH_MAX } from '#commands/config/expression-checks.ts';
import { normalizeDots } from '#commands/input/series-path.ts';
import { LIMITS } from '#commands/limits.ts';
import type { LabelFields } from '../label-fields.ts';
import { childRoutes } from '../sections/routes.ts';
import { teamKey } from '../sections/teams.ts';

/**
 * A series pattern. `pattern-syntax.ts` validates its syntax, because the hint for a mistake depends on the other keys
 * of the check.
 */
const series = leaf((written) => {
  // Normalise the dots of the pattern in the same way as the dots of series names, so that they match.
  const value = normalizeDots(written);
  return value.length > LIMITS.seriesName
    ? bad(`has over ${LIMITS.seriesName} characters`)
    : good(value);
});

function parseSpan(value: string): Parsed<number> {
  const parsed = parseDuration(value);
  if (!parsed.ok || parsed.value <= YEAR_MS) return parsed;
  return bad(`"${value}" is over a year`, 'use a shorter time');
}

const span = writtenAs(leaf(parseSpan), () => jsonSchemaOf(duration));

const N_OF_M = /^(\d+) +of +(\d+)$/;

/** The value of `for`: a duration, or `N of M` readings. */
const forField = leaf((value): Parsed<number | { count: number; readings: number }> => {
  const [, count, readings] = N_OF_M.exec(value)?.map(Number) ?? [];
  if (count === undefined || readings === undefined) return parseSpan(value);
  if (count >= 1 && count <= readings && readings <= COUNTED_READINGS_MAX)
    return good({ count, readings });
  return bad(
    `"${value}" is not possible`,
    `write N of M with 1 <= N <= M <= ${COUNTED_READINGS_MAX}`,
  );
});
writtenAs(forField, () => ({
  anyOf: [
    jsonSchemaOf(duration),
    { type: ['string'], ...matching([N_OF_M], 'Write for example 3 of 5.') },
  ],
}));

const POLICIES = ['keep', 'resolve', 'fire'] as const;

const noData = leaf((value) => {
  const policy = POLICIES.find((each) => each === value);
  return policy === undefined
    ? bad(`"${value}" is not a policy`, 'write keep, resolve or fire')
    : good(policy);
});
writtenAs(noData, () => ({ enum: POLICIES }));

/** Returns a schema that accepts one threshold, or a map from level names to thresholds. */
function perLevel<T>(threshold: z.ZodType<T>) {
  return maybe(
    mapOr(
      pairs(threshold).transform((levels) => new Map(levels)),
      threshold,
    ),
  );
}

const bounds = list(number);

export function checkFields(labels: LabelFields) {
  return fields({
    name: name(LIMITS.labelValue),
    team: teamKey,
    series: mapOr(pairs(series), series),
    exclude: maybe(list(series)),
    value: maybe(name(EXPRESSION_LENGTH_MAX)),
    above: perLevel(number),
    below: perLevel(number),
    outside: perLevel(bounds),
    missing: maybe(span),
    when: maybe(name(EXPRESSION_LENGTH_MAX)),
    recover: perLevel(listOr(bounds, number)),
    for: maybe(forField),
    keep_firing_for: maybe(span),
    cooldown: maybe(span),
    step: maybe(span),
    delay: maybe(span),
    stale_after: maybe(span),
    no_data: maybe(noData),
    severity: maybe(text(LIMITS.labelValue)),
    labels: maybe(labels.labels),
    annotations: maybe(labels.labels),
    routes: childRoutes,
  });
}

export type GivenCheck = z.infer<ReturnType<typeof checkFields>>;
