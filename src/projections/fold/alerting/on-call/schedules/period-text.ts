/**
 * Words the period of a shift or a gap in the local time of its schedule. It needs no time zone rules, because the
 * leader has recorded the UTC offset of each end of the period.
 */

import type { LocalInstant, Period } from '#commands/on-call/schedules.ts';

const DAY_MS = 86_400_000;
/** The names of the weekdays, from the weekday of 1 January 1970 on. */
const WEEKDAYS = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'];
const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');

/** `iso` writes a date as `2027-01-04`, which stored alerts and webhooks rely on. `screen` writes it as `4 Jan`. */
type DateStyle = 'iso' | 'screen';

/** Returns for example `from Mon 2027-01-04 09:00 until Mon 2027-01-11 09:00 (Europe/Berlin)`. */
export function periodText(period: Period, style: DateStyle = 'iso'): string {
  return `${periodTextWithoutZone(period, style)} (${period.zone})`;
}

export function periodTextWithoutZone({ end, start }: Period, style: DateStyle): string {
  return `from ${localText(start, style)} ${end === null ? 'on' : `until ${localText(end, style)}`}`;
}

export function localText({ at, offsetMs }: LocalInstant, style: DateStyle): string {
  const days = Math.floor((at + offsetMs) / DAY_MS);
  const seconds = Math.floor((at + offsetMs - days * DAY_MS) / 1_000);
  const clock = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60];
  if (seconds % 60 !== 0) clock.push(seconds % 60);
  const [year, month, day] = dateOf(days);
  const date =
    style === 'iso'
      ? [year, month, day].map(twoDigits).join('-')
      : `${day} ${MONTHS[month - 1] ?? ''}`;
  return `${WEEKDAYS.at(days % 7) ?? ''} ${date} ${clock.map(twoDigits).join(':')}`;
}

/**
 * Converts days since 1970-01-01 to a year, a month and a day. The formula starts each year in March, so that a leap
 * day is the last day of its year. The calendar repeats after 400 years, which have 146,097 days.
 */
function dateOf(daysSinceEpoch: number): readonly [year: number, month: number, day: number] {
  const days = daysSinceEpoch + 719_468;
  const dayOfCycle = days % 146_097;
  const leapDays =
    Math.floor(dayOfCycle / 1_460) -
    Math.floor(dayOfCycle / 36_524) +
    Math.floor(dayOfCycle / 146_096);
  const years = Math.floor((dayOfCycle - leapDays) / 365);
  const dayOfYear = dayOfCycle - (365 * years + Math.floor(years / 4) - Math.floor(years / 100));
  const months = Math.floor((5 * dayOfYear + 2) / 153);
  const year = 400 * Math.floor(days / 146_097) + years + (months < 10 ? 0 : 1);
  return [year, ((months + 2) % 12) + 1, dayOfYear - Math.floor((153 * months + 2) / 5) + 1];
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}
