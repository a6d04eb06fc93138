/**
 * Defines the model of an on-call schedule. Also defines the commands that create and revoke a secret link to the
 * calendar of a schedule, and the command with which the leader reviews a schedule.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import {
  flag,
  list,
  mark,
  optional,
  record,
  span,
  text,
  time,
  whole,
  type Schema,
  type WithOptional,
  type TypeOf,
} from '../schema.ts';

export const SCHEDULES_MAX = 4_096;
export const ROTATIONS_MAX = 256;
/** The maximum number of turns in one rotation. */
export const TURNS_MAX = 4_096;
/** The maximum number of people who share one turn of a rotation. */
export const PEOPLE_PER_SHIFT_MAX = 16;
/**
 * The maximum number of people who are on call at once in one schedule, because a step pages all of them in one
 * decision. A chain of rotations or an override with more people is refused.
 */
export const PEOPLE_ON_CALL_MAX = 256;

const name = text(LIMITS.name);
const names = list(name, 4_096);

/**
 * One item of a rotation's `people`: the name of a person, or the names of several people who share the shift. An empty
 * list is an empty turn, in which the rotation has nobody.
 */
export type Turn = string | readonly string[];

const sharedTurn = list(name, PEOPLE_PER_SHIFT_MAX);

const turnSchema: Schema<Turn> = {
  encode: (value, where) =>
    typeof value === 'string' ? name.encode(value, where) : sharedTurn.encode(value, where),
  decode: (wire, where) => (Array.isArray(wire) ? sharedTurn : name).decode(wire, where),
};

/** Returns the people of a turn as a list. */
export function peopleOfTurn(turn: Turn): readonly string[] {
  return typeof turn === 'string' ? [turn] : turn;
}

export function isEmptyTurn(turn: Turn): boolean {
  return typeof turn !== 'string' && turn.length === 0;
}

/** Returns a turn in which each name is replaced by the result of `rename`. */
export function renamedTurn(turn: Turn, rename: (person: string) => string): Turn {
  return typeof turn === 'string' ? rename(turn) : turn.map((person) => rename(person));
}

/**
 * `start` and `end` are local times in the schedule's time zone. Each is stored as if it were UTC: 09:00 local time is
 * stored as the epoch milliseconds of 09:00 UTC.
 */
const rotationSchema = record(
  {
    people: list(turnSchema, TURNS_MAX),
    start: time,
    end: optional(time),
    shiftMs: span,
    muteIntervals: names,
    activeIntervals: names,
  },
  {
    /** Joins the rotation to the chain of the rotation before it. The people of a chain are on call together. */
    together: mark,
  },
);

export type Rotation = TypeOf<typeof rotationSchema>;

export const onCallScheduleSchema = record(
  {
    name,
    /** An IANA time zone. */
    zone: name,
    /** At any time, the first chain of rotations that has somebody decides who is on call. */
    rotations: list(rotationSchema, ROTATIONS_MAX),
  },
  {
    /** The alert `TocsinScheduleGap` fires while a gap in the schedule is at most this far ahead. */
    gapWarningMs: span,
    /** Who is told when a shift starts: the people who come on call, a receiver, or both. */
    announce: record({ people: flag, receiver: optional(name) }),
    /** The schedule that this schedule backs up. This schedule passes over the people who are on call there. */
    backsUp: name,
  },
);

export type OnCallSchedule = TypeOf<typeof onCallScheduleSchema>;

/**
 * Returns the first schedule that backs up a schedule which has `backs_up` itself, or undefined if there is none. Such
 * a chain is refused, and so is a schedule that backs up itself.
 */
export function firstChainedBackup(
  schedules: readonly OnCallSchedule[],
): OnCallSchedule | undefined {
  const backups = schedules.filter(({ backsUp }) => backsUp !== undefined);
  const backupNames = new Set(backups.map((each) => each.name));
  return backups.find(({ backsUp = '' }) => backupNames.has(backsUp));
}

/** Returns everybody who has a turn in one of the rotations, without duplicates. */
export function peopleInRotations(rotations: readonly Rotation[]): readonly string[] {
  return [...new Set(rotations.flatMap(({ people }) => people.flat()))];
}

/** Splits rotations into chains. Each rotation without `together` starts a chain, so a chain may have one rotation. */
export function chainsOf(rotations: readonly Rotation[]): readonly (readonly Rotation[])[] {
  const chains: Rotation[][] = [];
  for (const rotation of rotations) {
    const last = chains.at(-1);
    if (last !== undefined && rotation.together === true) last.push(rotation);
    else chains.push([rotation]);
  }
  return chains;
}

/**
 * Returns a rotation that has somebody at the same times, but always the same nameless person. A search that only asks
 * whether anybody is on call then does not visit every shift.
 */
export function withNamelessPerson(rotation: Rotation): Rotation {
  const turns = rotation.people.some(isEmptyTurn) ? rotation.people : [''];
  return { ...rotation, people: turns.map((turn) => (isEmptyTurn(turn) ? turn : '')) };
}

/** A wall-clock time, and how far the schedule's time zone is ahead of UTC at that time. */
const localInstantSchema = record({ at: time, offsetMs: whole(-86_400_000, 86_400_000) });

export type LocalInstant = TypeOf<typeof localInstantSchema>;

const periodSchema = record({
  zone: name,
  start: localInstantSchema,
  /** Null if the leader has found no end. */
  end: optional(localInstantSchema),
});

/** The time that a shift, an override or a gap covers. */
export type Period = TypeOf<typeof periodSchema>;

/** The most upcoming shifts in one review. Later shifts are announced after the first of these has begun. */
export const UPCOMING_SHIFTS_MAX = 256;
/** The most people who are told that one override replaces their shifts. */
export const REVIEWED_PEOPLE_MAX = 256;

/** The `schedule` of a review that compares everybody's shifts before and after a change. No schedule has this name. */
export const ALL_SCHEDULES = '';
/** The most people whose changes one review has. If more people of one schedule have changes, the rest are not told. */
export const COMPARED_PEOPLE_MAX = 512;
/** The most changes that one notice lists. Further changes are only counted. */
const LISTED_CHANGES_MAX = 10;

const count = whole(0, 4_294_967_295);

const personalChangesSchema = record({
  person: name,
  /** The numbers of periods that the person has gained and lost. */
  gained: count,
  lost: count,
  /** The earliest of these periods, in order. `other` is who had a gained period, or who takes a lost period. */
  listed: list(
    record({ schedule: name, isGained: flag, period: periodSchema, other: optional(name) }),
    LISTED_CHANGES_MAX,
  ),
});

/** How the shifts of one person have changed. */
export type PersonalChanges = TypeOf<typeof personalChangesSchema>;

/** Joins the items that are about the same person. */
export function mergedChanges(all: readonly PersonalChanges[]): readonly PersonalChanges[] {
  const merged = new Map<string, PersonalChanges>();
  for (const { gained, listed, lost, person } of all) {
    const known = merged.get(person) ?? { gained: 0, lost: 0, listed: [] };
    const inOrder = [...known.listed, ...listed].sort(
      (a, b) => a.period.start.at - b.period.start.at,
    );
    const counts = { gained: known.gained + gained, lost: known.lost + lost };
    merged.set(person, { person, ...counts, listed: inOrder.slice(0, LISTED_CHANGES_MAX) });
  }
  return [...merged.values()];
}

export const scheduleReviewSchema = record(
  {
    schedule: name,
    /** The version of the schedule's row from which the leader made the review. */
    basedOn: time,
    /** The time of the review, as a log time and as a wall-clock time. */
    decidedAt: time,
    clock: time,
    /**
     * Present if the review is about the oldest override whose creation or cancellation is untold. `others` are the people
     * whose shifts the override replaces.
     */
    change: optional(record({ period: periodSchema, others: list(name, REVIEWED_PEOPLE_MAX) })),
    /** Present in every other review of a schedule. */
    outlook: optional(
      record({
        /** The shifts that begin within the `shift_notice` of their person, whether or not they were announced before. */
        upcoming: list(record({ person: name, period: periodSchema }), UPCOMING_SHIFTS_MAX),
        /** The first gap within `warn_before`, or null if there is none. */
        gap: optional(periodSchema),
        /** How long after `decidedAt` the next review is due. */
        waitMs: span,
      }),
    ),
  },
  {
    /** The people who have gained or lost the running shift through an edit. Present only together with `outlook`. */
    movedShifts: list(
      record({ person: name, isGained: flag, period: periodSchema }),
      2 * PEOPLE_ON_CALL_MAX,
    ),
    /** Who is on call. Present only together with `outlook`, and only if a notice can depend on it. */
    duty: record({
      people: list(name, PEOPLE_ON_CALL_MAX),
      /** When other people will be on call. Null if the leader has found no such time. */
      changesAt: optional(time),
      /** The people who have come on call since the last review, and the time for which all of them stay on call. */
      started: optional(record({ people: list(name, PEOPLE_ON_CALL_MAX), period: periodSchema })),
    }),
    /** The changes in the next few schedules. Present only in a review of {@link ALL_SCHEDULES}. */
    comparison: record({
      /** How many schedules this review and the reviews before it have compared. */
      compared: count,
      isComplete: flag,
      /** Whether a change begins so soon that the notices must not wait for further edits. */
      isUrgent: flag,
      people: list(personalChangesSchema, COMPARED_PEOPLE_MAX),
    }),
  },
);

/** The leader appends this command to record what lies ahead in a schedule, because the fold cannot compute shifts. */
export type ScheduleReview = { readonly kind: 'scheduleReview' } & TypeOf<
  typeof scheduleReviewSchema
>;

/** The maximum number of calendar links in the whole cluster. */
export const CALENDAR_LINKS_MAX = 10_000;
export const CALENDAR_LINK_COMMENT_MAX = 256;

/** The id of a link is a hash of its token. The token itself never enters the log. */
const calendarLinkId = text(64);

export const calendarLinkSchema = record({
  id: calendarLinkId,
  schedule: name,
  /** The person whose shifts the calendar shows. Null if it shows the shifts of all people. */
  person: optional(name),
  author: name,
  comment: text(CALENDAR_LINK_COMMENT_MAX),
  actor: actorField,
});

/** The member that receives the request appends this command. The same holds for {@link RevokeCalendarLink}. */
export type CreateCalendarLink = { readonly kind: 'calendarLink' } & WithOptional<
  typeof calendarLinkSchema,
  'actor'
>;

export const revokeCalendarLinkSchema = record({ id: calendarLinkId, actor: actorField });

export type RevokeCalendarLink = { readonly kind: 'revokeCalendarLink' } & WithOptional<
  typeof revokeCalendarLinkSchema,
  'actor'
>;

/** Returns the names of all time intervals that a rotation uses. */
export function intervalNames({ activeIntervals, muteIntervals }: Rotation): readonly string[] {
  return [...activeIntervals, ...muteIntervals];
}
