/**
 * Formats times: how long ago, durations, and the exact time in the zone that the user has chosen.
 */

import { effect, signal } from '@preact/signals';
import { dateText, type Precision } from '#base/lib/text/date-text.ts';
import { pastPoint, shownAt } from './past.ts';
import { zone } from './settings.ts';

/**
 * The current time of the page, in epoch milliseconds. It follows this browser's clock, and is updated once a second
 * while the page is visible. On a page that shows the past, it is fixed at that past time.
 */
export const now = signal(Date.now());

const tick = (): void => {
  now.value = pastPoint === null ? Date.now() : (shownAt.value ?? Date.now());
};
if (pastPoint === null) {
  setInterval(() => {
    if (!document.hidden) tick();
  }, 1_000);
  document.addEventListener('visibilitychange', tick);
} else effect(tick);

const UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'm'],
  [1_000, 's'],
] as const;

/**
 * Formats a duration with its two largest units, such as `3d 4h`, `12m` or `40s`. The second unit is dropped from ten
 * minutes and from ten days upwards.
 */
export function spanText(ms: number): string {
  const first = UNITS.findIndex(([unit]) => ms >= unit);
  if (first < 0) return '0s';
  const [unit, name] = UNITS[first] ?? [1_000, 's'];
  const count = Math.floor(ms / unit);
  const [lesser, lesserName] = UNITS[first + 1] ?? [0, ''];
  const rest = lesser === 0 ? 0 : Math.floor((ms % unit) / lesser);
  const isFine = rest > 0 && !(name === 'm' && count >= 10) && !(name === 'd' && count >= 10);
  return `${count}${name}${isFine ? ` ${rest}${lesserName}` : ''}`;
}

/** Formats how long a request or a job took, such as `80 ms`, `1.4 s` or `2m 5s`. */
export function runTimeText(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  return ms < 60_000 ? `${(ms / 1_000).toFixed(1)} s` : spanText(ms);
}

/** Formats a time relative to `from`, such as `12m ago` or `in 40s`. */
export function relativeText(at: number, from: number): string {
  const ms = from - at;
  if (Math.abs(ms) < 1_000) return 'now';
  return ms > 0 ? `${spanText(ms)} ago` : `in ${spanText(-ms)}`;
}

/** Adds the offset of the zone that {@link zone} selects. The UTC fields of the result are what the user's clock shows. */
export function localTime(at: number): number {
  return at + zoneOffsetAt(at);
}

/** Formats a time in the zone that {@link zone} selects, such as `Tue 5 Jan 09:00`. Ask for seconds where the order of events matters. */
export function momentText(time: number | string, precision: Precision = 'minute'): string {
  return dateText(localTime(new Date(time).getTime()), precision, localTime(Date.now()));
}

/** Formats a time for a tooltip, always with its year and its zone: `Tue 5 Jan 2027 09:00:23 UTC`. */
export function exactText(at: number): string {
  return `${dateText(localTime(at), 'second', NaN)} ${zoneName()}`;
}

/** Matches a time as the server writes it in a sentence. A user's value in quotes, and an example after "such as", do not match. */
const SERVER_TIME =
  /(?<![^\s(])(?<!such as )\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d)?(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)/g;

/** Rewrites the times in a sentence of the server in the zone of all other times on the page. */
export function inPageZone(text: string): string {
  return text.replace(SERVER_TIME, (time, seconds: string | undefined) =>
    Number.isFinite(Date.parse(time)) ? momentText(time, seconds ? 'second' : 'minute') : time,
  );
}

/** The browser's time zone. It is looked up only once, because the lookup is slow. */
export const localZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns the name of the zone in which times are shown, such as `UTC` or `Europe/Berlin`. */
export function zoneName(): string {
  return zone.value === 'utc' ? 'UTC' : localZone;
}

/** Returns how many milliseconds the zone in which times are shown is ahead of UTC at an instant. */
export function zoneOffsetAt(at: number): number {
  return zone.value === 'utc' ? 0 : -new Date(at).getTimezoneOffset() * 60_000;
}

/** Says how long a channel has failed. Of an idle channel, for which nothing waits, only the last attempt is known. */
export function failedText(since: string, isIdle = false): string {
  if (isIdle) return 'failed at its last attempt';
  return `has failed for ${spanText(Math.max(0, now.value - Date.parse(since)))}`;
}
