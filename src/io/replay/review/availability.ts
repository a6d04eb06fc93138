/** Computes Tocsin's own availability in a period, from its outages. */

import type { Outage } from '#service/api/common-schemas.ts';
import type { Availability } from '#service/api/review.ts';
import type { Period } from '../shifts/served-shifts.ts';
import { coveredMs, within } from './periods.ts';

/** The percentage has three decimals. */
const STEPS_PER_PERCENT = 1_000;

/** `unknown` has the times that the history lacks. A recorded outage counts as down, even if it overlaps such a time. */
export function availabilityOf(
  period: Period,
  outages: readonly Outage[],
  unknown: readonly Period[],
): Availability {
  const spans = outages.map(({ from, kind, to }) => ({
    from: Date.parse(from),
    to: Date.parse(to),
    kind,
  }));
  // The cluster may have been running in the time whose record a restore has lost.
  const downMs = coveredMs(
    within(
      spans.filter(({ kind }) => kind !== 'lost history'),
      period,
    ),
  );
  const unknownMs = coveredMs(within<Period>([...spans, ...unknown], period)) - downMs;
  const upMs = period.to - period.from - downMs - unknownMs;
  const knownMs = upMs + downMs;
  // Rounding down keeps a period with the shortest outage below 100%.
  const percent =
    knownMs === 0
      ? null
      : (100 * STEPS_PER_PERCENT - Math.ceil((100 * STEPS_PER_PERCENT * downMs) / knownMs)) /
        STEPS_PER_PERCENT;
  return { percent, upMs, downMs, unknownMs };
}
