/**
 * The command `override` puts people, or nobody, on call in a schedule for a period, and `cancelOverride` cancels that. The
 * member that receives the request appends the command.
 *
 * The same commands enter and end an absence. An absence is an override whose `schedule` is {@link ABSENCES}, whose
 * `person` is the cover, and whose `absence` says who is away.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import { list, mark, record, text, time, type TypeOf, type WithOptional } from '../schema.ts';
import { PEOPLE_ON_CALL_MAX } from './schedules.ts';

export const OVERRIDE_COMMENT_MAX = 1_024;
/** The maximum number of overrides of one schedule, including ended overrides that are still kept. */
export const OVERRIDES_PER_SCHEDULE_MAX = 1_000;
/** How long an override is kept after its end. */
export const OVERRIDE_KEEP_MS = 30 * 86_400_000;

/** Stands in place of the name of a schedule for absences, which apply in every schedule. No schedule has this name. */
export const ABSENCES = '';
/**
 * The most absences and covered shifts in a cluster, added up, because one row holds them all. Ended absences that are
 * still kept count too.
 */
export const ABSENCE_ITEMS_MAX = 10_000;
/** The most shifts that a person can have in one absence, or in one override that replaces only that person. */
export const COVERED_SHIFTS_MAX = 500;

const name = text(LIMITS.name);
const id = text(64);

/** The fields in which an override stores its people. Read them with {@link peopleOfOverride}. */
export interface OverridePeople {
  /** The first person, or an empty string if the override puts nobody on call. */
  readonly person: string;
  /** All people. Absent if there is exactly one person, so that earlier releases can read such an override. */
  readonly people?: readonly string[];
}

export function peopleOfOverride({ people, person }: OverridePeople): readonly string[] {
  return people ?? [person];
}

/** Returns the fields that store `people` in an override. */
export function overridePeopleFields(people: readonly string[]): OverridePeople {
  const [person = ''] = people;
  return people.length === 1 ? { person } : { person, people };
}

/** Returns a copy of an override in which each name is replaced by the result of `rename`. */
export function withRenamedOverridePeople<Item extends OverridePeople>(
  override: Item,
  rename: (person: string) => string,
): Item {
  if (override.people === undefined) return { ...override, person: rename(override.person) };
  // A person can take the name of somebody who has left the configuration, and who is in the same override.
  const people = [...new Set(override.people.map((each) => rename(each)))];
  return { ...override, person: people[0] ?? '', people };
}

const absenceSchema = record({ person: name, startsAt: time, endsAt: time });

/** Who is away, and the wall-clock times of the whole absence. Each override that covers the absence stores a copy. */
export type Absence = TypeOf<typeof absenceSchema>;

const coveredShiftSchema = record(
  { id, schedule: name, person: name, startsAt: time, endsAt: time },
  { isReturned: mark },
);

/**
 * A shift that the absent person had when the absence was entered. `person` took the shift then. The API shows the shift
 * as an override with this `id`. Cancelling that override sets `isReturned`, and the absence then does not apply to the
 * shift. In all other respects, covered shifts do not decide who is on call.
 */
export type CoveredShift = TypeOf<typeof coveredShiftSchema>;

export const overrideSchema = record(
  {
    schedule: name,
    id,
    person: name,
    /** The start and the end are wall-clock times, like the times of shifts. */
    startsAt: time,
    endsAt: time,
    /** When the override is removed from the state. This is a log time, which may differ from the wall clock. */
    forgetAt: time,
    author: name,
    comment: text(OVERRIDE_COMMENT_MAX),
    actor: actorField,
  },
  {
    people: list(name, PEOPLE_ON_CALL_MAX),
    absence: absenceSchema,
    coveredShifts: list(coveredShiftSchema, COVERED_SHIFTS_MAX),
  },
);

export type SetOverride = { readonly kind: 'override' } & WithOptional<
  typeof overrideSchema,
  'actor'
>;

export const cancelOverrideSchema = record({ schedule: name, id, actor: actorField });

export type CancelOverride = { readonly kind: 'cancelOverride' } & WithOptional<
  typeof cancelOverrideSchema,
  'actor'
>;
