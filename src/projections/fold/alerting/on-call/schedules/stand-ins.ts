/**
 * Applies the last two rules that decide who is on call. A person who is away is replaced by their cover. Then a
 * schedule with `backs_up` passes over the people who are on call in the schedule that it backs up.
 */

import type { Config } from '#commands/config/config.ts';
import { peopleOfOverride, type CoveredShift } from '#commands/on-call/overrides.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import { isPersonIn } from '../directory.ts';

/** The wall-clock time from `startsAt` up to, but without, `endsAt`. */
export type Span = Pick<Override, 'startsAt' | 'endsAt'>;

/** An instant at which a schedule is evaluated. It records for how long everything that was examined stays the same. */
export class Moment {
  readonly at: number;
  until: number;

  constructor(at: number, until: number) {
    [this.at, this.until] = [at, until];
  }

  /** Whether the instant lies in the span. Lowers `until` to the time at which the answer changes. */
  isWithin({ endsAt, startsAt }: Span): boolean {
    if (this.at >= endsAt) return false;
    this.until = Math.min(this.until, this.at < startsAt ? startsAt : endsAt);
    return this.at >= startsAt;
  }
}

/** One place on call in a schedule. */
export interface Seat {
  readonly person: string;
  /** The absences that have passed the place on, from cover to cover. */
  readonly absences: readonly Override[];
}

const indexes = new WeakMap<readonly Override[], ReadonlyMap<string, readonly Override[]>>();

/** Returns the stored absences of one person, oldest first. */
export function absencesOfPerson(all: readonly Override[], person: string): readonly Override[] {
  if (all.length === 0) return all;
  let index = indexes.get(all);
  if (index === undefined) indexes.set(all, (index = Map.groupBy(all, absentPerson)));
  return index.get(person) ?? [];
}

/** Returns who is away in an absence. The absence's own `person` is the cover. */
export function absentPerson({ absence }: Pick<Override, 'absence'>): string {
  return absence?.person ?? '';
}

/** Tells who is away, and who covers for them, in one schedule at one instant. */
export class Covers {
  readonly #config: Config;
  readonly #absences: readonly Override[];
  readonly #schedule: string;
  readonly #moment: Moment;

  constructor(config: Config, absences: readonly Override[], schedule: string, moment: Moment) {
    [this.#config, this.#absences] = [config, absences];
    [this.#schedule, this.#moment] = [schedule, moment];
  }

  /** Returns the newest absence of the person, or undefined if they are not away, or have taken this shift back. */
  absenceOf(person: string): Override | undefined {
    const absence = absencesOfPerson(this.#absences, person).findLast((each) =>
      this.#moment.isWithin(each),
    );
    return absence && this.coveredShiftOf(absence)?.isReturned !== true ? absence : undefined;
  }

  /** Returns the shift that the person had at this instant when the absence was entered, if they had one. */
  coveredShiftOf({ coveredShifts }: Override): CoveredShift | undefined {
    return coveredShifts?.find(
      (each) => each.schedule === this.#schedule && this.#moment.isWithin(each),
    );
  }

  /**
   * Returns who takes the place of the person: the first of the person, their cover, the cover's cover and so on who is
   * not away. If a cover was deleted, or the covers form a circle, the person stays. The absences with the ids `ignored`
   * do not count.
   */
  seatOf(person: string, ignored: readonly string[] = []): Seat {
    const absences = new Set<Override>();
    for (let name = person; ;) {
      const absence = this.absenceOf(name);
      if (absence === undefined || ignored.includes(absence.id))
        return { person: name, absences: [...absences] };
      if (absences.has(absence) || !isPersonIn(this.#config, absence.person))
        return { person, absences: [] };
      absences.add(absence);
      name = absence.person;
    }
  }
}

/** Returns the people of the rotations and of older overrides, and their covers, whom an override has taken off call. */
export function relievedPeople(
  regular: readonly string[],
  overrides: readonly Override[],
  covers: Covers,
): readonly string[] {
  const newest = overrides.at(-1);
  if (newest === undefined) return [];
  return [...regular, ...overrides.flatMap(peopleOfOverride)]
    .flatMap((person) => [person, covers.seatOf(person).person])
    .filter((person) => !peopleOfOverride(newest).includes(person));
}
