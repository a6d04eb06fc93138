/**
 * Reviews watched schedules, on the leader: finds the shifts to announce, the people whom an override or an edit
 * concerns, who has come on call, and the next gap. The result is a pure function of the state and the time.
 *
 * A review only states what lies ahead. The fold compares that with what it has already announced, so a repeated review
 * sends nothing twice: see `alerting/on-call/schedules/reviews.ts`.
 */

import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import {
  ALL_SCHEDULES,
  peopleInRotations,
  REVIEWED_PEOPLE_MAX,
  UPCOMING_SHIFTS_MAX,
  withNamelessPerson,
  type OnCallSchedule,
  type Period,
  type ScheduleReview,
} from '#commands/on-call/schedules.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { offsetAt } from '#fold/alerting/on-call/schedules/local-times.ts';
import { rosterAtLogTime } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { isOverrideInEffect } from '#fold/alerting/on-call/schedules/schedules.ts';
import {
  partsOf,
  peopleAt,
  RANGE_DAYS_MAX,
  type Roster,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import { wantsNotices } from '#fold/alerting/on-call/schedules/watch-rows.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import { someDue } from '#state/store/timers.ts';
import type { OverrideChange, ScheduleWatch } from '#state/tables/on-call/schedule-watches.ts';
import { compareShifts } from './shift-comparison.ts';

/** A schedule is reviewed at least this often, so that a corrected clock or new time zone rules take effect. */
const REVIEW_MS_MAX = 6 * 3_600_000;
/** How far ahead the end of a shift or a gap is searched. */
const END_SEARCH_MS = RANGE_DAYS_MAX * 86_400_000;
/**
 * The most parts of shifts that one search examines, because pages wait while the leader reviews. A search that reaches
 * this limit sees less far ahead, and is repeated sooner.
 */
const PARTS_MAX = 1_000;
/** After this many parts or this many schedules, the remaining reviews wait for the next log entry. */
const PARTS_PER_ENTRY = 500;
const REVIEWS_PER_ENTRY = 64;

/** Returns the reviews that are due at log time `now`. */
export function* dueReviews(
  state: State,
  now: number,
  localTimeIn: LocalTimeIn,
): Interruptible<readonly ScheduleReview[]> {
  const reviews: ScheduleReview[] = [];
  let parts = 0;
  for (const { key } of someDue(state.reviewTimers, now, REVIEWS_PER_ENTRY)) {
    // The comparison has a limit of its own, so no further review shares its entry.
    if (key === ALL_SCHEDULES) return [...reviews, yield* compareShifts(state, now, localTimeIn)];
    const reviewer = new Reviewer(state, key, now, localTimeIn);
    reviews.push(yield* reviewer.review());
    parts += reviewer.parts;
    if (parts >= PARTS_PER_ENTRY) break;
  }
  return reviews;
}

/** Returns the review of one watched schedule at log time `now`, whether or not it is due. */
export function reviewOf(
  state: State,
  schedule: string,
  now: number,
  localTimeIn: LocalTimeIn,
): Interruptible<ScheduleReview> {
  if (schedule === ALL_SCHEDULES) return compareShifts(state, now, localTimeIn);
  return new Reviewer(state, schedule, now, localTimeIn).review();
}

/** A shift of one person. It lasts as long as the person stays on call, whoever else comes or goes. */
interface PersonalShift {
  readonly person: string;
  readonly startsAt: number;
  endsAt: number | null;
}

/** Reviews one schedule. All its times are wall-clock times, except `#now`. */
class Reviewer {
  /** The number of parts of shifts that the searches have examined. */
  parts = 0;
  readonly #row: ScheduleWatch;
  readonly #roster: Roster;
  /** Whether each review records who is on call, so that the next review can tell whether the running shift has moved. */
  readonly #comparesDuty: boolean;
  readonly #now: number;
  readonly #clock: number;
  /** The earliest time that the searches have found at which another review is needed. */
  #nextAt: number;

  constructor(state: State, name: string, now: number, localTimeIn: LocalTimeIn) {
    const { config } = configOf(state).command;
    const schedule = directoryOf(config).schedules.get(name);
    if (schedule === undefined) throw new Error(`the watched schedule ${name} does not exist`);
    const { clock, roster } = rosterAtLogTime(state, schedule, now, localTimeIn);
    this.#row = existing(state.scheduleWatches, name);
    this.#roster = roster;
    this.#comparesDuty =
      hasRule(state, 'indirectShiftNotices') && config.receivers.some(wantsNotices);
    [this.#now, this.#clock, this.#nextAt] = [now, clock, clock + REVIEW_MS_MAX];
  }

  *review(): Interruptible<ScheduleReview> {
    const { changes, version } = this.#row;
    const head = {
      kind: 'scheduleReview',
      schedule: this.#roster.schedule.name,
      basedOn: version,
      decidedAt: this.#now,
      clock: this.#clock,
    } as const;
    const [first] = changes;
    if (first !== undefined) return { ...head, change: yield* this.#change(first), outlook: null };
    const duty = yield* this.#duty();
    const upcoming = yield* this.#upcoming();
    const gap = yield* this.#gap();
    const movedShifts = yield* this.#movedShifts();
    const waitMs = Math.max(1, this.#nextAt - this.#clock);
    return {
      ...head,
      change: null,
      outlook: { upcoming, gap, waitMs },
      ...(movedShifts.length > 0 && { movedShifts }),
      ...(duty && { duty }),
    };
  }

  /** Returns who is on call, if a notice can depend on that, and makes a review due when other people come on call. */
  *#duty(): Interruptible<ScheduleReview['duty']> {
    const roster = this.#roster;
    const clock = this.#clock;
    const known = this.#row.duty;
    const { announce } = roster.schedule;
    if (announce === undefined && !this.#comparesDuty) return undefined;
    const people = this.#peopleNow(roster);
    let changesAt: number | null = null;
    const to = this.#comparesDuty ? clock + END_SEARCH_MS : this.#nextAt + 1;
    for (const part of this.#partsOf(roster, clock, to)) {
      yield;
      if (
        part.people.length === people.length &&
        part.people.every((each) => people.includes(each))
      )
        continue;
      changesAt = part.startsAt;
      this.#reviewBy(changesAt);
      break;
    }
    // The first review finds a shift that is already running, and does not announce it.
    const incoming = people.filter((each) => known?.people.includes(each) === false);
    if (incoming.length === 0 || announce === undefined)
      return { people, changesAt, started: null };
    const ends = [...(yield* this.#nextChanges(roster, incoming)).values()];
    // A review comes a moment after the change that the last review has foreseen. An edit or an override starts a shift now.
    const startsAt = Math.min(known?.changesAt ?? clock, clock);
    const period = this.#period(startsAt, ends.length === 0 ? null : Math.min(...ends));
    return { people, changesAt, started: { people: incoming, period } };
  }

  /**
   * Returns the people who have gained or lost the running shift. Until the change of shifts that the last review has
   * foreseen, the people of that review should be on call. Otherwise the schedule from before an edit says who should be.
   */
  *#movedShifts(): Interruptible<NonNullable<ScheduleReview['movedShifts']>> {
    const { beforeEdit, duty } = this.#row;
    const roster = this.#roster;
    const isCurrent = this.#comparesDuty && this.#clock < (duty?.changesAt ?? Infinity);
    const known = isCurrent ? duty : undefined;
    if ((beforeEdit ?? known) === undefined) return [];
    const former =
      beforeEdit === undefined
        ? roster
        : {
            ...roster,
            config: { ...roster.config, timeIntervals: beforeEdit.timeIntervals },
            schedule: {
              ...roster.schedule,
              rotations: beforeEdit.rotations,
              zone: beforeEdit.zone,
            },
          };
    const regular = this.#peopleNow(former);
    const after = this.#peopleNow(roster);
    const before = known?.people ?? regular;
    const people = [...new Set([...after, ...before])].filter(
      (person) =>
        before.includes(person) !== after.includes(person) &&
        this.#noticeMs(person) > 0 &&
        known?.told?.includes(person) !== true,
    );
    const changes = yield* this.#nextChanges(roster, people);
    const formerChanges = yield* this.#nextChanges(former, people);
    return people.map((person) => {
      const isGained = after.includes(person);
      // A lost shift lasts until its former end, unless the person comes on call again before that end.
      const lastEnd = regular.includes(person) ? formerChanges.get(person) : known?.changesAt;
      const formerEnd = isGained ? undefined : lastEnd;
      const endsAt = Math.min(changes.get(person) ?? Infinity, formerEnd ?? Infinity);
      return {
        person,
        isGained,
        period: this.#period(this.#clock, endsAt === Infinity ? null : endsAt),
      };
    });
  }

  #peopleNow(roster: Roster): readonly string[] {
    return peopleAt(roster, this.#clock);
  }

  /** Returns when each of `people` next comes on call or goes off call. Omits a person with no such change in sight. */
  *#nextChanges(
    roster: Roster,
    people: readonly string[],
  ): Interruptible<ReadonlyMap<string, number>> {
    const onCallNow = this.#peopleNow(roster);
    const changes = new Map<string, number>();
    for (const part of this.#partsOf(roster, this.#clock, this.#clock + END_SEARCH_MS)) {
      yield;
      for (const person of people)
        if (!changes.has(person) && part.people.includes(person) !== onCallNow.includes(person))
          changes.set(person, part.startsAt);
      if (changes.size === people.length) break;
    }
    return changes;
  }

  /** Returns what remains of an override's period, and the people who would be on call in it without the override. */
  *#change(change: OverrideChange): Interruptible<NonNullable<ScheduleReview['change']>> {
    const from = Math.max(change.startsAt, this.#clock);
    const to = change.endsAt;
    const period = this.#period(change.startsAt, to);
    if (change.away !== undefined)
      return { period, others: yield* this.#absent(change.away, change) };
    const all = this.#roster.overrides;
    const position = all.findIndex(({ id }) => id === change.id);
    // A newer override beats this override, so this override changes nothing during the newer override.
    const newer = position < 0 ? all.filter(({ at }) => at > change.at) : all.slice(position + 1);
    const newerIds = new Set(newer.map(({ id }) => id));
    const overrides = all.filter(({ id }) => id !== change.id);
    const others = new Set<string>();
    const hasEffect = change.hasPersonLeft ?? isOverrideInEffect(this.#roster.config, change);
    for (const part of hasEffect ? this.#partsOf({ ...this.#roster, overrides }, from, to) : []) {
      yield;
      if (newerIds.has(part.override ?? '')) continue;
      for (const person of part.people) if (this.#noticeMs(person) > 0) others.add(person);
    }
    // If an override with several people is cancelled, one of them may stay on call through a rotation. That person
    // stays in `others`, and so is told that their own shifts apply.
    if (!change.isCancelled || change.people === undefined)
      for (const person of peopleOfOverride(change)) others.delete(person);
    return { period, others: [...others].slice(0, REVIEWED_PEOPLE_MAX) };
  }

  /** Returns the absent person of a covered shift, unless they do not get that shift back because an edit has moved it. */
  *#absent(
    person: string,
    { endsAt, isCancelled, startsAt }: OverrideChange,
  ): Interruptible<string[]> {
    if (!isCancelled) return [person];
    for (const { people } of this.#partsOf(this.#roster, Math.max(startsAt, this.#clock), endsAt)) {
      yield;
      if (people.includes(person)) return [person];
    }
    return [];
  }

  /** Returns the shifts that have not begun, and that begin within the `shift_notice` of their person. */
  *#upcoming(): Interruptible<NonNullable<ScheduleReview['outlook']>['upcoming']> {
    const { absences = [], overrides, schedule } = this.#roster;
    const clock = this.#clock;
    const everybody = [
      ...peopleInRotations(schedule.rotations),
      ...[...overrides, ...absences]
        .filter(({ endsAt }) => endsAt > clock)
        .flatMap(peopleOfOverride),
    ];
    const noticeMsMax = everybody.reduce((most, each) => Math.max(most, this.#noticeMs(each)), 0);
    if (noticeMsMax === 0) return [];
    const found: PersonalShift[] = [];
    const unended = new Set<PersonalShift>();
    let before: Shift | undefined;
    for (const part of this.#partsOf(this.#roster, clock, clock + END_SEARCH_MS)) {
      yield;
      const { people, startsAt } = part;
      for (const shift of unended) {
        if (people.includes(shift.person)) continue;
        shift.endsAt = startsAt;
        unended.delete(shift);
      }
      // No shift from here on needs a notice before the next review.
      if (startsAt - noticeMsMax >= this.#nextAt && unended.size === 0) break;
      const { people: earlier = people } = before ?? {};
      for (const person of people.filter((each) => !earlier.includes(each))) {
        const noticeMs = this.#noticeMs(person);
        if (noticeMs === 0) continue;
        if (startsAt - noticeMs > clock) this.#reviewBy(startsAt - noticeMs);
        else if (found.length === UPCOMING_SHIFTS_MAX) this.#reviewBy(found[0]?.startsAt ?? clock);
        else {
          const shift = { person, startsAt, endsAt: null };
          found.push(shift);
          unended.add(shift);
        }
      }
      before = part;
    }
    return found.map(({ endsAt, person, startsAt }) => ({
      person,
      period: this.#period(startsAt, endsAt),
    }));
  }

  /** Returns the first gap that is running or that begins within `warn_before`, or null if there is none. */
  *#gap(): Interruptible<Period | null> {
    const { gapWarningMs } = this.#roster.schedule;
    if (gapWarningMs === undefined) return null;
    const clock = this.#clock;
    const roster = { ...this.#roster, schedule: withoutTurns(this.#roster.schedule) };
    let startsAt: number | null = null;
    let endsAt: number | null = null;
    for (const part of this.#partsOf(roster, clock, clock + END_SEARCH_MS)) {
      yield;
      const isGap = part.people.length === 0;
      if (startsAt !== null) {
        if (isGap) continue;
        endsAt = part.startsAt;
        this.#reviewBy(endsAt);
        break;
      }
      const warnAt = part.startsAt - gapWarningMs;
      if (isGap && warnAt <= clock) startsAt = part.startsAt;
      else if (isGap) this.#reviewBy(warnAt);
      if (warnAt >= this.#nextAt) break;
    }
    if (startsAt === null) return null;
    // A gap that is running keeps the start that an earlier review found.
    const known = this.#row.gap?.period;
    const isKnown =
      known !== undefined && startsAt === clock && (known.end?.at ?? Infinity) > clock;
    return this.#period(isKnown ? Math.min(known.start.at, clock) : startsAt, endsAt);
  }

  /** Like `partsOf`, but stops after {@link PARTS_MAX} parts. The next review is then due half-way to that point. */
  *#partsOf(roster: Roster, from: number, to: number): Generator<Shift> {
    let count = 0;
    for (const part of partsOf(roster, from, to)) {
      this.parts++;
      yield part;
      if (++count === PARTS_MAX) return this.#reviewBy(Math.ceil((from + part.endsAt) / 2));
    }
  }

  #reviewBy(at: number): void {
    this.#nextAt = Math.min(this.#nextAt, at);
  }

  /** Returns the `shift_notice` of a person, or 0 if the person has none. */
  #noticeMs(person: string): number {
    return routingOf(this.#roster.config).receivers.get(person)?.shiftNoticeMs ?? 0;
  }

  #period(startsAt: number, endsAt: number | null): Period {
    const { localTimeIn, schedule } = this.#roster;
    const { zone } = schedule;
    const local = (at: number) => ({ at, offsetMs: offsetAt(at, zone, localTimeIn) });
    return { zone, start: local(startsAt), end: endsAt === null ? null : local(endsAt) };
  }
}

/** Returns a schedule with the same gaps, in which nobody takes turns. Its search does not visit every shift. */
function withoutTurns({ backsUp: _backsUp, ...schedule }: OnCallSchedule): OnCallSchedule {
  // Chains do not change the gaps. Without chains, the search stops at the first rotation that has somebody.
  const rotations = schedule.rotations.map(({ together: _together, ...rest }) =>
    withNamelessPerson(rest),
  );
  return { ...schedule, rotations };
}
