/** The calendar of a review: the period before a period, the days of a period, and lengths of overlapping times. */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { offsetAt, startOfDay } from '#base/lib/time/zone.ts';
import type { Period } from '../shifts/served-shifts.ts';

/**
 * Returns the period that ends where `period` begins. Whole months are compared with as many months, and whole days
 * with as many days, although their lengths may differ. Any other period is compared with an equally long period.
 */
export function periodBefore({ from, to }: Period, zone: string): Period {
  const first = dateOf(from, zone);
  const end = dateOf(to, zone);
  if (startOfDay(first, zone) !== from || startOfDay(end, zone) !== to)
    return { from: 2 * from - to, to: from };
  const firstDate = new Date(first);
  const endDate = new Date(end);
  const isMonths = firstDate.getUTCDate() === 1 && endDate.getUTCDate() === 1;
  const date = isMonths
    ? Date.UTC(1970, 2 * monthsSince1970(firstDate) - monthsSince1970(endDate))
    : 2 * first - end;
  return { from: startOfDay(date, zone), to: from };
}

/** Returns the calendar days of a period. The first and the last day are cut to the period. */
export function daysOf(
  period: Period,
  zone: string,
): readonly (Period & { readonly day: string })[] {
  const days = [];
  for (let date = dateOf(period.from, zone); startOfDay(date, zone) < period.to; date += DAY_MS) {
    const whole = { from: startOfDay(date, zone), to: startOfDay(date + DAY_MS, zone) };
    days.push({ day: new Date(date).toISOString().slice(0, 10), ...whole });
  }
  return within(days, period);
}

/** Cuts each span to the period, and drops the spans that lie outside of the period. */
export function within<Each extends Period>(
  spans: readonly Each[],
  period: Period,
): readonly Each[] {
  return spans
    .filter(({ from, to }) => Math.max(from, period.from) < Math.min(to, period.to))
    .map((each) => ({
      ...each,
      from: Math.max(each.from, period.from),
      to: Math.min(each.to, period.to),
    }));
}

/** Returns the number of milliseconds that at least one of the spans covers. */
export function coveredMs(spans: readonly Period[]): number {
  let total = 0;
  let end = -Infinity;
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    total += Math.max(0, to - Math.max(from, end));
    end = Math.max(end, to);
  }
  return total;
}

/** Returns the date of an instant in a zone, as the epoch milliseconds at which that date begins in UTC. */
function dateOf(at: number, zone: string): number {
  return Math.floor((at + offsetAt(at, zone)) / DAY_MS) * DAY_MS;
}

function monthsSince1970(date: Date): number {
  return 12 * (date.getUTCFullYear() - 1970) + date.getUTCMonth();
}
