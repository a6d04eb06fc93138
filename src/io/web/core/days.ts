/** Calendar days, written like `2027-01-05`, in the time zone that the user has chosen. */

import { dateText } from '#base/lib/text/date-text.ts';
import { inputText, inputTime } from './time-input.ts';
import { localTime } from './time.ts';

const DAY_MS = 86_400_000;

export function dayOf(at: number): string {
  return inputText(at).slice(0, 10);
}

/**
 * Adds `count` days to a day. It calculates with dates and not with local hours, because a day on which the clocks
 * change has 23 or 25 hours.
 */
export function daysAfter(day: string, count: number): string {
  return new Date(Date.parse(day) + count * DAY_MS).toISOString().slice(0, 10);
}

export function mondayOf(day: string): string {
  return daysAfter(day, -((new Date(day).getUTCDay() + 6) % 7));
}

/** Returns when the user's clock next shows a time of day such as `09:00`. */
export function nextTimeOfDay(time: string, from: number): number {
  const [today = NaN, tomorrow = NaN] = [0, 1].map(
    (days) => inputTime(`${daysAfter(dayOf(from), days)}T${time}`) ?? NaN,
  );
  return today > from ? today : tomorrow;
}

export function startOf(day: string): number {
  return inputTime(`${day}T00:00`) ?? NaN;
}

/** Formats a day, such as `Tue 5 Jan`. */
export function dayText(day: string): string {
  return dateText(Date.parse(day), 'day', localTime(Date.now()));
}

/** Formats a day for an axis, which has no room for the weekday and the year: `5 Jan`. */
export function axisDayText(day: string): string {
  return dayText(day).split(' ').slice(1, 3).join(' ');
}

/** Formats a time of day, such as `09:00`. */
export function hourText(at: number): string {
  return inputText(at).slice(11);
}
