/**
 * Converts between the few fields of the setup's rotation and the definitions that they stand for: a primary schedule,
 * and a secondary schedule in which the next person is on call.
 *
 * A *wall time* is a time on the clock of the schedule's zone, held as the epoch milliseconds of the same time in UTC.
 */

export const POLICY_NAME = 'on-call';

const DAY_MS = 86_400_000;
const SHIFT_DAYS: Readonly<Record<string, number>> = { '1d': 1, '1w': 7, '2w': 14 };

type Definition = Readonly<Record<string, unknown>>;

export interface Turns {
  /** The people in the order of their shifts. The first is on call now. */
  readonly people: readonly string[];
  /** `1d`, `1w` or `2w`. */
  readonly shift: string;
  /** The wall time at which the running shift began. */
  readonly start: number;
  readonly location: string;
}

/** Returns the wall time of an instant. Throws a RangeError if the browser does not know the zone. */
export function wallTime(at: number, timeZone: string): number {
  return Date.parse(`${new Date(at).toLocaleString('sv-SE', { timeZone }).replace(' ', 'T')}Z`);
}

export function shiftMs(shift: string): number {
  return (SHIFT_DAYS[shift] ?? 0) * DAY_MS;
}

export interface HandOver {
  /** 0 is Sunday. Daily shifts ignore it. */
  readonly weekday: number;
  /** Such as `09:00`. */
  readonly time: string;
}

export function handOverOf(start: number): HandOver {
  const date = new Date(start);
  return { weekday: date.getUTCDay(), time: date.toISOString().slice(11, 16) };
}

/** Returns the last hand-over up to the wall time `now`. With a later start, nobody would be on call until then. */
export function lastHandOver({ time, weekday }: HandOver, shift: string, now: number): number {
  let at = Date.parse(`${new Date(now).toISOString().slice(0, 10)}T${time}Z`);
  if (at > now) at -= DAY_MS;
  return shift === '1d' ? at : at - ((new Date(at).getUTCDay() - weekday + 7) % 7) * DAY_MS;
}

function rotated<T>(items: readonly T[], by: number): readonly T[] {
  const at = by % items.length;
  return [...items.slice(at), ...items.slice(0, at)];
}

/**
 * Returns the turns of a schedule at the instant `at`, or null if the setup's fields cannot express the schedule.
 * Rotations that have ended are ignored: the schedule's own form leaves one behind when it changes the people. The
 * fields cannot express a schedule while a rotation still waits to begin.
 */
export function turnsOf(schedule: Definition, at: number): Turns | null {
  const { location = 'UTC', rotations } = schedule as {
    location?: string;
    rotations?: Definition[];
  };
  if (location === 'Local') return null;
  const now = wallTime(at, location);
  const hasEnded = ({ end }: Definition): boolean =>
    typeof end === 'string' && Date.parse(`${end}Z`) <= now;
  const [{ people, shift, start, ...others } = {}, ...more] = (rotations ?? []).filter(
    (each) => !hasEnded(each),
  );
  if (more.length > 0 || Object.keys(others).length > 0) return null;
  if (!Array.isArray(people) || people.some((each) => typeof each !== 'string')) return null;
  if (typeof shift !== 'string' || typeof start !== 'string' || shiftMs(shift) === 0) return null;
  const first = Date.parse(`${start}Z`);
  const passed = Math.floor((now - first) / shiftMs(shift));
  if (!(passed >= 0)) return null;
  return {
    people: rotated(people as string[], passed),
    shift,
    start: first + passed * shiftMs(shift),
    location,
  };
}

/** Returns the turns in which each shift has the person who is next in `turns`. */
export function secondaryTurns(turns: Turns): Turns {
  return { ...turns, people: rotated(turns.people, 1) };
}

export function scheduleOf({ location, people, shift, start }: Turns): Definition {
  const rotation = { people, start: new Date(start).toISOString().slice(0, 16), shift };
  return { location, rotations: [rotation] };
}
