/**
 * Computes the shifts of a mocked OnCall schedule. It lists the occurrences of each shift one by one, as the rules of
 * iCalendar define them, and shares no code with the importer.
 */

/** A shift, with the fields of OnCall's API. Times are written as in `2026-03-02T10:00:00`. */
export interface MockShift {
  readonly id: string;
  readonly type: 'single_event' | 'recurrent_event' | 'rolling_users' | 'override';
  readonly start: string;
  readonly duration: number;
  readonly time_zone?: string;
  readonly level?: number;
  readonly rotation_start?: string;
  readonly until?: string;
  readonly frequency?: 'hourly' | 'daily' | 'weekly' | 'monthly';
  readonly interval?: number;
  readonly week_start?: string;
  readonly by_day?: readonly string[];
  readonly by_month?: readonly number[];
  readonly by_monthday?: readonly number[];
  readonly users?: readonly string[];
  readonly rolling_users?: readonly (readonly string[])[];
  readonly start_rotation_from_user_index?: number;
}

export interface MockSwap {
  readonly swap_start: string;
  readonly swap_end: string;
  /** The user who gives the shifts away. */
  readonly beneficiary: string;
  /** The user who takes the shifts. Null while the request is open. */
  readonly benefactor: string | null;
}

export interface MockSchedule {
  readonly id: string;
  readonly name: string;
  readonly type: 'web' | 'calendar' | 'ical';
  readonly time_zone?: string;
  /** The API does not list the shifts of a schedule of the type `ical`. */
  readonly shifts: readonly MockShift[];
  /** The events behind `ical_url_overrides`, which the API does not list either. */
  readonly calendarOverrides?: readonly MockShift[];
  readonly swaps?: readonly MockSwap[];
  readonly slackGroup?: string;
}

export interface Duty {
  readonly user: string;
  readonly from: number;
  readonly to: number;
}

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const DAY_NAMES = ['SU', 'MO', 'TU', 'WE', 'TH', 'FR', 'SA'];

/** Returns who is on call between two instants, after levels, overrides and swaps. `users` are the ids that exist. */
export function finalShifts(
  schedule: MockSchedule,
  users: ReadonlySet<string>,
  from: number,
  to: number,
): readonly Duty[] {
  const ranked = [...schedule.shifts, ...(schedule.calendarOverrides ?? [])].flatMap((shift) => {
    const rank = shift.type === 'override' ? Infinity : (shift.level ?? 0);
    return dutiesOf(shift, schedule, users, from, to).map((duty) => ({ ...duty, rank }));
  });
  const swaps = (schedule.swaps ?? []).map((swap) => ({
    ...swap,
    from: Date.parse(swap.swap_start),
    to: Date.parse(swap.swap_end),
  }));
  const edges = [...new Set([...ranked, ...swaps].flatMap((each) => [each.from, each.to]))].sort(
    (a, b) => a - b,
  );
  const waiting = ranked.toSorted((a, b) => b.from - a.from);
  let running: typeof ranked = [];
  return edges.flatMap((at, i) => {
    while ((waiting.at(-1)?.from ?? Infinity) <= at) running.push(waiting.pop()!);
    running = running.filter((duty) => at < duty.to);
    const end = edges[i + 1] ?? at;
    if (end <= from || at >= to) return [];
    const top = Math.max(...running.map(({ rank }) => rank));
    const onCall = running
      .filter(({ rank }) => rank === top)
      .map(
        ({ user }) =>
          swaps.find((swap) => swap.beneficiary === user && swap.from <= at && at < swap.to)
            ?.benefactor ?? user,
      );
    return [...new Set(onCall)].map((user) => ({ user, from: at, to: end }));
  });
}

function dutiesOf(
  shift: MockShift,
  schedule: MockSchedule,
  users: ReadonlySet<string>,
  from: number,
  to: number,
): readonly Duty[] {
  // The web interface stores its times in UTC. It also ends a shift exactly at `until`.
  const isFromWeb = schedule.type === 'web' || shift.type === 'override';
  const zone = shift.time_zone ?? (isFromWeb ? 'UTC' : (schedule.time_zone ?? 'UTC'));
  const until = shift.until === undefined ? Infinity : wall(shift.until);
  const begins = shift.rotation_start === undefined ? -Infinity : wall(shift.rotation_start);
  const listed = shift.rolling_users ?? [shift.users ?? []];
  const first = shift.start_rotation_from_user_index ?? 0;
  const groups = listed
    .map((_, i) => listed[(first + i) % listed.length]!.filter((user) => users.has(user)))
    .filter((group) => group.length > 0);
  const seats = countsSelectedDays(shift) ? groups.length : listed.length;
  const duties: Duty[] = [];
  for (const { at, turn } of occurrencesOf(shift, to + DAY)) {
    const endsAt = at + shift.duration * 1_000;
    if (endsAt < from - DAY) continue;
    const start = instant(at, zone);
    const end = instant(endsAt, zone);
    if (start > until) break;
    const period = isFromWeb
      ? { from: Math.max(start, begins), to: Math.min(end, until) }
      : { from: start, to: end };
    if (period.from < period.to)
      duties.push(...(groups[turn % seats] ?? []).map((user) => ({ user, ...period })));
  }
  return duties;
}

function countsSelectedDays({ by_day, frequency, type }: MockShift): boolean {
  return type === 'rolling_users' && frequency === 'daily' && (by_day ?? []).length > 0;
}

/** Yields the wall-clock time of each occurrence up to `last`, with the number of the turn to which it belongs. */
function* occurrencesOf(shift: MockShift, last: number): Generator<{ at: number; turn: number }> {
  const {
    by_day: days = [],
    by_month: months = [],
    by_monthday: monthDays = [],
    frequency,
    interval = 1,
  } = shift;
  let start = wall(shift.start);
  if (frequency === undefined) return yield { at: start, turn: 0 };
  const weekStart = shift.week_start ?? (frequency === 'weekly' ? 'SU' : 'MO');
  if (shift.type === 'rolling_users' && days.length > 0 && !days.includes(dayName(start))) {
    const week = [...DAY_NAMES, ...DAY_NAMES].slice(DAY_NAMES.indexOf(weekStart));
    while (dayName(start) !== week.find((day) => days.includes(day))) start += DAY;
  }
  // `period` counts the hours, days, weeks or months since the start.
  let period = 0;
  let selected = 0;
  for (let at = start; at <= last; at += frequency === 'hourly' ? HOUR : DAY) {
    const date = new Date(at);
    const opensPeriod =
      frequency === 'weekly'
        ? dayName(at) === weekStart
        : frequency !== 'monthly' || date.getUTCDate() === 1;
    if (opensPeriod && at > start) period++;
    if (months.length > 0 && !months.includes(date.getUTCMonth() + 1)) continue;
    if (monthDays.length > 0 && !monthDays.includes(date.getUTCDate())) continue;
    if (days.length > 0 && !days.includes(dayName(at))) continue;
    if (days.length + monthDays.length === 0) {
      if (frequency === 'weekly' && dayName(at) !== dayName(start)) continue;
      if (frequency === 'monthly' && date.getUTCDate() !== new Date(start).getUTCDate()) continue;
    }
    if (countsSelectedDays(shift)) yield { at, turn: Math.floor(selected++ / interval) };
    else if (period % interval === 0) yield { at, turn: period / interval };
  }
}

function wall(text: string): number {
  return Date.parse(`${text}Z`);
}

function dayName(at: number): string {
  return DAY_NAMES[new Date(at).getUTCDay()]!;
}

const formats = new Map<string, Intl.DateTimeFormat>();
const offsets = new Map<string, number>();

/** Returns the instant at which the clocks of a zone show a time. The tests avoid the hours in which clocks change. */
function instant(wallTime: number, zone: string): number {
  return wallTime - offsetOf(wallTime - offsetOf(wallTime, zone), zone);
}

function offsetOf(at: number, timeZone: string): number {
  if (timeZone === 'UTC') return 0;
  const key = `${Math.floor(at / HOUR)} ${timeZone}`;
  if (!offsets.has(key)) {
    if (!formats.has(timeZone))
      formats.set(
        timeZone,
        new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' }),
      );
    offsets.set(
      key,
      wall(formats.get(timeZone)!.format(at).replace(' ', 'T')) - Math.floor(at / 1_000) * 1_000,
    );
  }
  return offsets.get(key)!;
}
