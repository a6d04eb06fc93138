/** Completes a time that leaves its day or its direction open, by what the time is for, such as the end of a period. */

import { firstInstantAtLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import { DAY_MS } from './durations.ts';
import { isWeekday, localTimeOf, type WrittenTime } from './written-time.ts';
import { instantsOf, localTimeIn } from './zone.ts';

/**
 * Says what a time is for, which decides how an incomplete time is read:
 *
 * - `start`: `09:00` is the next such time, and `2h` is in two hours.
 * - `from`: like `start`, but `2h` is two hours ago, as for every `--from`.
 * - `past`: `09:00` is the last such time, and `2h` is two hours ago.
 * - `end`: like `start`, but counted from the start. A day on which the period has already begun means the end of that day.
 * - `last day`: like `end`, but every day means the end of that day.
 */
export type TimeRole = 'start' | 'from' | 'past' | 'end' | 'last day';

interface Setting {
  readonly now: number;
  /** The zone of a time that has no offset. */
  readonly zone: string;
  /** The present time for a start, and the start for an end. */
  readonly after: number;
}

/** Returns the time in epoch milliseconds. */
export function instantOf(
  time: WrittenTime,
  role: TimeRole,
  { after, now, zone }: Setting,
): number {
  if (time.kind === 'instant') return time.at;
  if (time.kind === 'distance')
    return role === 'past' || role === 'from' ? now - time.ms : after + time.ms;
  // A time that the clocks skip means the moment at which they change. A time that they repeat has two instants.
  const instantsAt = (local: number): readonly [number, ...number[]] =>
    time.offsetMs === undefined
      ? [firstInstantAtLocalTime(local, zone, localTimeIn), ...instantsOf(local, zone)]
      : [local - time.offsetMs];
  const origin = time.day === undefined || isWeekday(time.day) ? after : now;
  const local = localTimeOf(time, origin, zone, role === 'past' ? 'back' : 'ahead');
  const [first] = instantsAt(local);
  const [nextDay] = instantsAt(local + DAY_MS);
  if (time.day === undefined && role === 'past')
    return [local - DAY_MS, local].flatMap(instantsAt).findLast((each) => each < after) ?? first;
  if (time.day === undefined) return instantsAt(local).find((each) => each > after) ?? nextDay;
  const isWholeDay = role === 'last day' || (role === 'end' && first <= after);
  return time.clockMs === undefined && isWholeDay ? nextDay : first;
}
