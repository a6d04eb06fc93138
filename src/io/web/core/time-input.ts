/** Converts times to and from the values of `datetime-local` fields, in the time zone that the user has chosen. */

import { zone } from './settings.ts';
import { localTime } from './time.ts';

/** Returns the field value for a time, such as `2026-12-22T23:10`. */
export function inputText(at: number): string {
  return new Date(localTime(at)).toISOString().slice(0, 16);
}

/** Converts the value of the field to epoch milliseconds; null for an invalid time. */
export function inputTime(text: string): number | null {
  const at = Date.parse(zone.value === 'utc' ? `${text}Z` : text);
  return Number.isFinite(at) ? at : null;
}
