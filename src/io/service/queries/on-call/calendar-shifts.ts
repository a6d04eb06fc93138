/**
 * Lists the on-call shifts for a calendar.
 *
 * A shift has the same start in every request, so its calendar event keeps its UID. Shifts are yielded one at a time,
 * and their number is limited. In the calendar of one person, a shift lasts as long as that person stays on call,
 * whoever else comes or goes.
 */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { firstInstantAtLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import {
  isSameShift,
  partsOf,
  SEARCHED_PARTS_MAX,
  uncutStart,
  type Roster,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** How far a feed reaches into the past. */
export const FEED_PAST_MS = 28 * DAY_MS;
const FUTURE_MS = 366 * DAY_MS;
/**
 * The most shifts before and after now in a feed. Both limits cover the whole range if shifts last at least 10 minutes.
 */
const PAST_SHIFTS_MAX = 5_000;
export const FUTURE_SHIFTS_MAX = 55_000;
/** A shift that would still be running after this many years counts as endless. */
const ENDLESS_YEARS = 10;
/** iCalendar cannot represent a later year. */
const TIME_MAX = Date.UTC(9999, 11, 1);

/** Adjacent parts of shifts, joined for one event of a calendar. */
interface JoinedShift extends Pick<Shift, 'startsAt' | 'endsAt'> {
  /** The people who are on call for the whole time. */
  readonly people: readonly string[];
  /** The ids of the overrides that apply during the shift, in the order in which they begin to apply. */
  readonly overrides: readonly string[];
}

export interface CalendarShift extends JoinedShift {
  /** The real start of the shift. It is earlier than `startsAt` if the requested range has cut the shift. */
  readonly wholeStartsAt: number;
  /** The schedule gives the shift no end, and `endsAt` is only a date in the far future. */
  readonly isEndless?: true;
}

/** Yields `undefined` between shifts, so that the caller can let other work run. */
export type CalendarShifts = Generator<CalendarShift | void>;

/**
 * Yields the given shifts, which are already cut to a range, and adds the real start of each. A null `person` selects
 * all people.
 */
export function* shiftsOfRange(
  roster: Roster,
  shifts: readonly Shift[],
  person: string | null,
): CalendarShifts {
  let joined: JoinedShift | undefined;
  let wholeStartsAt = 0;
  for (const [i, shift] of shifts.entries()) {
    yield;
    if (!isShown(shift, person)) continue;
    if (joined === undefined)
      wholeStartsAt = i === 0 ? yield* wholeStart(roster, shift, person) : shift.startsAt;
    joined = join(joined, shift);
    const next = shifts[i + 1];
    if (next !== undefined && isSameEvent(shift, next, person)) continue;
    yield { ...joined, wholeStartsAt };
    joined = undefined;
  }
}

/**
 * Yields the shifts of the last four weeks and the next year, with uncut times. If there are too many, the shifts
 * nearest to `now` are kept. A null `person` selects all people.
 */
export function* shiftsOfFeed(roster: Roster, now: number, person: string | null): CalendarShifts {
  const from = yield* feedStart(roster, now);
  // Round to the start of a year, so that the event of an endless shift stays the same between requests.
  const farFuture = Date.UTC(new Date(now).getUTCFullYear() + ENDLESS_YEARS, 0);
  let futureShifts = 0;
  let futureContinuations = 0;
  let previous: Shift | undefined;
  let shift: JoinedShift | undefined;
  let isEndless = true;
  for (const part of partsOf(roster, from, TIME_MAX)) {
    yield;
    const isContinued = previous !== undefined && isSameEvent(previous, part, person);
    if (shift !== undefined && !isContinued) {
      yield { ...shift, wholeStartsAt: shift.startsAt };
      shift = undefined;
    }
    if (shift === undefined && part.startsAt >= now + FUTURE_MS) return;
    if (part.startsAt >= farFuture) break;
    if (part.startsAt > now && !isContinued && ++futureShifts > FUTURE_SHIFTS_MAX) return;
    if (part.startsAt > now && isContinued && ++futureContinuations > SEARCHED_PARTS_MAX) {
      isEndless = false;
      break;
    }
    if (isShown(part, person)) {
      const startsAt =
        previous === undefined ? yield* wholeStart(roster, part, person) : part.startsAt;
      shift = join(shift, { ...part, startsAt });
    }
    previous = part;
  }
  if (shift !== undefined)
    yield {
      ...shift,
      wholeStartsAt: shift.startsAt,
      ...(isEndless && { endsAt: farFuture, isEndless }),
    };
}

/** Whether two adjacent parts belong to one event in the calendar of `person`, or of all people if `person` is null. */
function isSameEvent(a: Shift, b: Shift, person: string | null): boolean {
  return isSameShift(a, b) || (person !== null && isShown(a, person) && isShown(b, person));
}

/** Returns `shift` extended by the next part. If `shift` is undefined, the part begins a new shift. */
function join(shift: JoinedShift | undefined, part: Shift): JoinedShift {
  const { overrides = [], people = part.people, startsAt = part.startsAt } = shift ?? {};
  const { endsAt, override } = part;
  return {
    startsAt,
    endsAt,
    people: people.filter((each) => part.people.includes(each)),
    overrides:
      override === undefined || overrides.includes(override) ? overrides : [...overrides, override],
  };
}

function isShown({ people }: Shift, person: string | null): boolean {
  return person === null ? people.length > 0 : people.includes(person);
}

/**
 * Returns the start of a feed: four weeks before `now`, or later if those weeks have more than {@link PAST_SHIFTS_MAX}
 * shifts.
 */
function* feedStart(roster: Roster, now: number): Interruptible<number> {
  let spanMs = FEED_PAST_MS;
  while (yield* hasTooManyShifts(roster, now - spanMs, now)) spanMs = Math.floor(spanMs / 4);
  return now - spanMs;
}

function* hasTooManyShifts(roster: Roster, from: number, to: number): Interruptible<boolean> {
  let count = 0;
  let parts = 0;
  let last: Shift | undefined;
  for (const part of partsOf(roster, from, to)) {
    yield;
    const isNew = last === undefined || !isSameShift(last, part);
    if ((isNew && ++count > PAST_SHIFTS_MAX) || ++parts > SEARCHED_PARTS_MAX) return true;
    last = part;
  }
  return false;
}

/**
 * Returns the real start of a shift. If the shift is older than the search looks back, returns the start of its
 * override or rotation.
 */
function* wholeStart(roster: Roster, shift: Shift, person: string | null): Interruptible<number> {
  const found = yield* uncutStart(roster, shift, (a, b) => isSameEvent(a, b, person));
  if (found > 0) return found;
  const { localTimeIn, overrides, schedule } = roster;
  const override = overrides.find(({ id }) => id === shift.override);
  if (override !== undefined) return override.startsAt;
  const starts = schedule.rotations
    .filter(({ people }) => people.flat().includes(person ?? shift.people[0] ?? ''))
    .map(({ start }) => start);
  return Math.max(0, firstInstantAtLocalTime(Math.min(...starts), schedule.zone, localTimeIn));
}
