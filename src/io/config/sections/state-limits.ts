/**
 * Reads `max_series`, `series_expiry`, `max_alerts` and `max_silences`, which limit the size of the cluster's state.
 *
 * If a file has none of these keys, its command stores no limits. So a later release can change the defaults.
 */

import { durationText, MINUTE_MS } from '#base/lib/time/durations.ts';
import { duration, maybe, whole } from '#base/schema/fields.ts';
import type { Config, StateLimits } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import type { Reader } from '../reader.ts';

const ROWS_MAX = 100_000_000;

/** The schemas of these top-level keys. */
export const LIMIT_FIELDS = {
  max_series: maybe(whole(1, LIMITS.seriesIds)),
  series_expiry: maybe(duration),
  max_alerts: maybe(whole(1, ROWS_MAX)),
  max_silences: maybe(whole(1, ROWS_MAX)),
};

export function readStateLimits(
  reader: Reader,
  config: Config | undefined,
): StateLimits | undefined {
  const read = (key: keyof typeof LIMIT_FIELDS): number | undefined =>
    reader.read(LIMIT_FIELDS[key], reader.sections[key], [key]);
  const given = {
    maxSeries: read('max_series'),
    seriesExpiryMs: read('series_expiry'),
    maxAlerts: read('max_alerts'),
    maxSilences: read('max_silences'),
  };
  checkExpiry(reader, given.seriesExpiryMs, config);
  const said = Object.entries(given).filter(([, value]) => value !== undefined);
  if (said.length === 0) return undefined;
  return { ...DEFAULT_STATE_LIMITS, ...Object.fromEntries(said) };
}

function checkExpiry(
  reader: Reader,
  expiryMs: number | undefined,
  config: Config | undefined,
): void {
  if (expiryMs === undefined) return;
  if (expiryMs < MINUTE_MS) {
    const hint = 'a series is forgotten only between two of its readings: give an hour or more';
    reader.problem(['series_expiry'], 'is under a minute', hint);
  }
  const conflicting = config && missingPeriodsOf(config).find(([, ms]) => ms >= expiryMs);
  if (conflicting === undefined) return;
  const [name, missingMs] = conflicting;
  const message = `is not longer than "missing: ${durationText(missingMs)}" of the check ${name}`;
  const hint = 'its series would be forgotten before it can fire: use a longer time';
  reader.problem(['series_expiry'], message, hint);
}

/** Returns the name of each check with its longest `missing` period, which is 0 if the check has none. */
export function missingPeriodsOf({
  checks,
  expressionChecks = [],
}: Pick<Config, 'checks' | 'expressionChecks'>): (readonly [name: string, ms: number])[] {
  return [
    ...checks.map(({ condition, name }) => [name, condition.missingMs] as const),
    ...expressionChecks.map((check) => {
      const compiled = compileFormula(check);
      return [check.name, compiled.ok ? compiled.formula.missingMs : 0] as const;
    }),
  ];
}
