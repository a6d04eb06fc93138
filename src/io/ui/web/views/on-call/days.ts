/** Days of the calendar, written `2027-01-05`, in the zone that the user has chosen. */

import { inputText, inputTime } from '../../core/time-input.ts';

const DAY_MS = 86_400_000;

export function dayOf(at: number): string {
  return inputText(at).slice(0, 10);
}

/** Counts dates and not hours: a day on which clocks change has 23 or 25. */
export function daysAfter(day: string, count: number): string {
  return new Date(Date.parse(day) + count * DAY_MS).toISOString().slice(0, 10);
}

export function mondayOf(day: string): string {
  return daysAfter(day, -((new Date(day).getUTCDay() + 6) % 7));
}

export function startOf(day: string): number {
  return inputTime(`${day}T00:00`) ?? NaN;
}

/** `Tue 5 Jan`. */
export function dayText(day: string): string {
  return new Date(day).toUTCString().slice(0, 11).replace(/, 0?/, ' ');
}

/** `09:00`. */
export function hourText(at: number): string {
  return inputText(at).slice(11);
}

/** `Tue 5 Jan 09:00`. */
export function momentText(time: number | string): string {
  const at = new Date(time).getTime();
  return `${dayText(dayOf(at))} ${hourText(at)}`;
}
