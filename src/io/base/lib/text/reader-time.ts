/** Words the times of a message, in the time zone of its reader. */

import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import type { Notification, State } from '#state/state.ts';
import { MINUTE_MS } from '../time/durations.ts';
import { offsetAt } from '../time/zone.ts';
import { counted } from './counted.ts';

/**
 * Returns the zone of the first of these schedules that exists: the schedule through which the reader was paged, a schedule
 * in which the reader takes turns, a schedule of the policy. Otherwise returns the zone that all schedules share, or else UTC.
 */
export function readerZone(
  state: State | undefined,
  onCall: Notification['onCall'],
  reader = onCall?.person,
): string {
  const config = state?.config?.command.config;
  if (config?.schedules === undefined) return 'UTC';
  const { schedules } = config;
  const named = policyOf(config, onCall?.escalation)?.steps[0]?.notify ?? [];
  const own =
    schedules.find(({ name }) => name === onCall?.schedule) ??
    schedules.find(({ rotations }) => reader && peopleInRotations(rotations).includes(reader)) ??
    schedules.find(({ name }) => named.includes(name));
  const [shared = 'UTC', ...others] = new Set(schedules.map(({ zone }) => zone));
  return own?.zone ?? (others.length === 0 ? shared : 'UTC');
}

/**
 * Formats a time such as `04:05 Berlin time (in 55 minutes)`. The distance from `now` is right in every time zone, and the time
 * of day stays right if the message is read later. A time on another day has its date.
 */
export function timeText(at: number, now: number, zone: string): string {
  const local = (instant: number): string =>
    new Date(instant + offsetAt(instant, zone)).toISOString();
  const time = local(at);
  const today = local(now).slice(0, 10);
  // The city is shorter than the whole name of the zone, and a call can speak it.
  const city = /^(?!Etc\/).*\/(.+)$/.exec(zone)?.[1]?.replaceAll('_', ' ');
  const date = time.startsWith(today) ? '' : `${time.slice(0, 10)} `;
  const span = spanText(Math.abs(at - now));
  return `${date}${time.slice(11, 16)} ${city ? `${city} time` : zone} (${at > now ? `in ${span}` : `${span} ago`})`;
}

/** Words a duration, such as `5 minutes` or `about 3 hours`. */
export function spanText(ms: number): string {
  if (ms < MINUTE_MS) return counted(Math.round(ms / 1_000), 'second');
  const minutes = Math.round(ms / MINUTE_MS);
  if (minutes < 120) return counted(minutes, 'minute');
  const hours = Math.round(minutes / 60);
  const span = hours < 48 ? `${hours} hours` : `${Math.round(hours / 24)} days`;
  return minutes % (hours < 48 ? 60 : 1_440) === 0 ? span : `about ${span}`;
}
