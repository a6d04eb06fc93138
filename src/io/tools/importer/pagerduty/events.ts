/** Turns the recurring events of PagerDuty's shift-based schedules (`/v3/schedules`) into rotations. */

import { z } from 'zod';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { instantsOf, offsetAt } from '#base/lib/time/zone.ts';
import { TURNS_MAX } from '#commands/on-call/schedules.ts';
import type { Member, Rotation } from '../account.ts';
import {
  FREQUENCIES_MS,
  greatestDivisor,
  minuteOfWeek,
  modulo,
  WEEK_MS,
  WEEKDAY_CODES,
  weekdayOf,
} from '../calendar.ts';
import * as api from './api.ts';

/** A place in a shift. Without `user_id`, the place is empty. */
export const place = z.object({ user_id: api.text });

const zonedTime = z.object({ date_time: api.time, time_zone: api.text });

export const event = z.object({
  start_time: zonedTime,
  end_time: zonedTime,
  effective_since: api.time.nullish(),
  effective_until: api.time.nullish(),
  recurrence: api.listOf(z.string()),
  assignment_strategy: z
    .object({ type: api.text, shifts_per_member: api.number, members: api.listOf(place) })
    .nullish(),
});

/**
 * Parses the recurrence rule of an event that starts at the local time `start`. The event's shifts begin `offsetsMs`
 * after `start`, and then again every `periodMs`. Returns null for a rule that has no such period.
 */
function repetitionOf(
  recurrence: readonly string[],
  start: number,
): { periodMs: number; offsetsMs: number[] } | null {
  const rule = (recurrence[0] ?? '').toUpperCase().replace(/^RRULE:/, '');
  const parts = Object.fromEntries(rule.split(';').map((part) => part.split('=')));
  const {
    FREQ = '',
    INTERVAL = '1',
    BYDAY,
    WKST = 'MO',
    ...others
  }: Record<string, string> = parts;
  const stepMs = (FREQUENCIES_MS.get(FREQ.toLowerCase()) ?? 0) * Number(INTERVAL);
  if (recurrence.length > 1 || Object.keys(others).length > 0 || !(stepMs >= HOUR_MS)) return null;
  if (BYDAY === undefined) return { periodMs: stepMs, offsetsMs: [0] };

  const days = BYDAY.split(',').map((day) => WEEKDAY_CODES.indexOf(day));
  if (days.includes(-1) || (FREQ !== 'WEEKLY' && stepMs !== DAY_MS)) return null;
  const periodMs = Math.max(stepMs, WEEK_MS);
  const inWeek = (day: number): number => modulo(day - WEEKDAY_CODES.indexOf(WKST), 7) * DAY_MS;
  const startDay = weekdayOf(start);
  const offsets = new Set(days.map((day) => modulo(inWeek(day) - inWeek(startDay), periodMs)));
  return { periodMs, offsetsMs: [...offsets].sort((a, b) => a - b) };
}

/** Returns the rotation for an event on the clock of `zone`, or the reason why no rotation can express the event. */
export function rotationOfEvent(
  {
    start_time,
    end_time,
    recurrence,
    assignment_strategy: strategy,
    ...times
  }: z.infer<typeof event>,
  zone: string,
  peopleIn: (member: z.infer<typeof place>) => Member[],
): Omit<Rotation, 'together'> | string {
  const local = (at: number): number => at + offsetAt(at, zone);
  const start = local(start_time.date_time);
  const repetition = repetitionOf(recurrence, start);
  const reason = `its shifts repeat by the rule "${recurrence.join(' ')}"`;
  if (repetition === null) return reason;
  const { periodMs, offsetsMs } = repetition;
  const firstMs = offsetsMs[0] ?? 0;
  const gapsMs = offsetsMs.map(
    (offset, index) => (offsetsMs[index + 1] ?? periodMs + firstMs) - offset,
  );
  // The first shift may span a change of the clocks, and still be meant to last until the next shift.
  const isSeamless = end_time.date_time - start_time.date_time === periodMs;
  const shiftMs = isSeamless ? periodMs : local(end_time.date_time) - start;
  if (shiftMs <= 0 || shiftMs > Math.min(...gapsMs)) return 'its shifts overlap each other';

  const isShared = strategy?.type === 'every_member_assignment_strategy';
  if (!isShared && strategy?.type !== 'rotating_member_assignment_strategy') {
    return `it assigns its shifts by the strategy "${strategy?.type ?? ''}"`;
  }
  const places = strategy.members.map(peopleIn);
  const crews = isShared || places.length === 0 ? [places.flat()] : places;
  const shiftsEach = crews.length === 1 ? 1 : Math.max(1, strategy.shifts_per_member ?? 1);

  // If every week has the same shifts, `hours` hides the time between two shifts. Otherwise empty turns fill that time.
  const isWeekly = WEEK_MS % periodMs === 0;
  const shiftsInRound = crews.length * shiftsEach;
  const shiftsInCycle =
    (shiftsInRound * gapsMs.length) / greatestDivisor(shiftsInRound, gapsMs.length);
  if (shiftsInCycle > TURNS_MAX) return reason;
  const runs: { people: Member[]; ms: number }[] = [];
  for (let shift = 0; shift < shiftsInCycle; shift++) {
    const people = crews[Math.floor(shift / shiftsEach) % crews.length] ?? [];
    const gapMs = gapsMs[shift % gapsMs.length] ?? 0;
    const heldMs = isWeekly ? gapMs : shiftMs;
    const last = runs.at(-1);
    if (last?.people === people) last.ms += heldMs;
    else runs.push({ people, ms: heldMs });
    if (heldMs < gapMs) runs.push({ people: [], ms: gapMs - heldMs });
  }
  const turnMs = runs.map(({ ms }) => ms).reduce(greatestDivisor);
  if (runs.reduce((sum, { ms }) => sum + ms, 0) / turnMs > TURNS_MAX) return reason;

  const windows = Array.from({ length: isWeekly ? WEEK_MS / periodMs : 0 }, (_, period) =>
    offsetsMs.map((offset) => ({
      startMinute: minuteOfWeek(start + period * periodMs + offset),
      minutes: Math.ceil(shiftMs / MINUTE_MS),
    })),
  ).flat();
  const firstTurnAt = instantsOf(start + firstMs, zone)[0] ?? start_time.date_time + firstMs;
  return {
    turns: runs.flatMap(({ people, ms }) => Array.from({ length: ms / turnMs }, () => people)),
    firstTurnAt,
    turnMs,
    from: Math.max(firstTurnAt, times.effective_since ?? firstTurnAt),
    to: times.effective_until ?? null,
    ...(isWeekly && shiftMs < Math.max(...gapsMs) && { hours: { zone, windows } }),
  };
}
