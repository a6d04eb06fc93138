/** Turns the weekly hours of a vendor into the entries of a time interval, which cannot cross midnight. */

import type { Hours } from '../account.ts';
import { DAY_MINUTES, modulo, WEEK_MINUTES, WEEKDAYS } from '../calendar.ts';

/** Returns a flag for each minute of the week from Monday 00:00, which is 1 within the hours. */
export function minutesOf({ windows }: Hours): Uint8Array {
  const week = new Uint8Array(WEEK_MINUTES);
  for (const { minutes, startMinute } of windows) {
    const from = modulo(Math.round(startMinute), WEEK_MINUTES);
    const to = from + Math.min(Math.round(minutes), WEEK_MINUTES);
    week.fill(1, from, to).fill(1, 0, Math.max(0, to - WEEK_MINUTES));
  }
  return week;
}

/** Returns the value of the key `time_intervals` of a time interval. Days with the same times share one entry. */
export function entriesOf(hours: Hours): readonly object[] {
  const week = minutesOf(hours);
  const entries = new Map<string, { readonly times: object[]; readonly days: number[] }>();
  for (let day = 0; day < WEEKDAYS.length; day++) {
    const times = timesOf(week.subarray(day * DAY_MINUTES, (day + 1) * DAY_MINUTES));
    if (times.length === 0) continue;
    const key = JSON.stringify(times);
    entries.set(key, { times, days: [...(entries.get(key)?.days ?? []), day] });
  }
  return [...entries.values()].map(({ days, times }) => ({
    ...(days.length < WEEKDAYS.length && { weekdays: days.map((day) => WEEKDAYS[day]) }),
    times,
    location: hours.zone,
  }));
}

function timesOf(day: Uint8Array): object[] {
  const times: object[] = [];
  for (let from = day.indexOf(1); from >= 0;) {
    const end = day.indexOf(0, from);
    const to = end < 0 ? DAY_MINUTES : end;
    times.push({ start_time: clockText(from), end_time: clockText(to) });
    from = day.indexOf(1, to);
  }
  return times;
}

function clockText(minute: number): string {
  return [Math.floor(minute / 60), minute % 60].map((n) => String(n).padStart(2, '0')).join(':');
}
