/** Lists absences, and words the warnings for whoever gives a shift to a person who is away. */

import { worded } from '#base/lib/text/form-messages.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Config } from '#commands/config/config.ts';
import { ABSENCES, type Absence } from '#commands/on-call/overrides.ts';
import { peopleInRotations, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { directoryOf, isPersonIn } from '#fold/alerting/on-call/directory.ts';
import { overlaps, type StoredOverrides } from '#fold/alerting/on-call/schedules/overrides.ts';
import { listShifts, rosterOf, type Shift } from '#fold/alerting/on-call/schedules/shifts.ts';
import { Covers, Moment, type Span } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { ListedAbsence } from '../../api/schedules.ts';

/** The most warnings about absences that one change gets. */
const WARNINGS_MAX = 8;

export interface KnownAbsence extends Absence {
  /** The stored absence. For an absence from before reducer version 12, the first of its overrides. */
  readonly row: Override;
  /** False for an absence from before reducer version 12, which is only a set of overrides. */
  readonly isStored: boolean;
  /** What must be cancelled to end the absence. */
  readonly parts: { readonly schedule: string; readonly id: string }[];
}

/** Returns the absences that have not ended at the wall-clock time `now`, earliest first. */
export function* comingAbsences(
  config: Config,
  stored: StoredOverrides,
  now: number,
): Interruptible<readonly KnownAbsence[]> {
  const found = new Map<string, KnownAbsence>();
  for (const schedule of [ABSENCES, ...directoryOf(config).schedules.keys()]) {
    yield;
    for (const row of stored(schedule)) {
      const { absence, id } = row;
      if (absence === undefined || absence.endsAt <= now || !isPersonIn(config, absence.person))
        continue;
      const isStored = schedule === ABSENCES;
      const key = isStored ? id : `${absence.startsAt} ${absence.endsAt} ${absence.person}`;
      const known = found.get(key) ?? { ...absence, row, isStored, parts: [] };
      known.parts.push({ schedule, id });
      found.set(key, known);
    }
  }
  return [...found.values()].sort((a, b) => a.startsAt - b.startsAt);
}

export function absenceJson(config: Config, absence: KnownAbsence): ListedAbsence {
  const { at, author, comment, id, people, person: cover } = absence.row;
  return {
    id,
    person: absence.person,
    // An override with several people does not say which of them is the cover.
    cover: people === undefined && isPersonIn(config, cover) ? cover : null,
    startsAt: timeText(absence.startsAt),
    endsAt: timeText(absence.endsAt),
    author,
    comment,
    createdAt: timeText(at),
  };
}

/** Returns the absences of these people that overlap the span. */
export function absencesDuring(
  absences: readonly KnownAbsence[],
  people: readonly string[],
  span: Span,
): readonly KnownAbsence[] {
  return absences
    .filter((each) => people.includes(each.person) && overlaps(each, span))
    .slice(0, WARNINGS_MAX);
}

/** Says who is away and when. Without `zone`, the times are in the zone of the person's first schedule. */
export function awayText(config: Config, absence: Absence, zone?: string): string {
  const { person } = absence;
  const { schedules = [] } = config;
  const own = schedules.find(({ rotations }) => peopleInRotations(rotations).includes(person));
  const used = zone ?? (own ?? schedules[0])?.zone ?? 'UTC';
  return `${JSON.stringify(person)} is away ${spanText(absence, used)}`;
}

/** Returns a warning for each absence of a new cover or successor that overlaps the span. */
export function standInWarnings(
  config: Config,
  absences: readonly KnownAbsence[],
  person: string,
  span: Span,
): readonly string[] {
  return absencesDuring(absences, [person], span).map((absence) => {
    const effect = absence.isStored
      ? 'so their own cover takes their new shifts in that time'
      : 'but gets shifts in that time all the same (hint: name somebody else)';
    return `${awayText(config, absence)}, ${effect}`;
  });
}

/** Whether the person of a stored absence would stay on call at some time from `now` on, because no cover is left. */
export function* lacksCover(
  config: Config,
  stored: StoredOverrides,
  { endsAt, person, startsAt }: Absence,
  now: number,
): Interruptible<boolean> {
  for (let at = Math.max(now, startsAt); at < endsAt;) {
    const moment = new Moment(at, endsAt);
    const covers = new Covers(config, stored(ABSENCES), ABSENCES, moment);
    if (covers.seatOf(person).person === person) return true;
    at = moment.until;
    yield;
  }
  return false;
}

/** Returns a warning for each stored absence that has no cover left. `config` and `stored` include the change. */
export function* lostCoverWarnings(
  config: Config,
  stored: StoredOverrides,
  now: number,
): Interruptible<readonly Warning[]> {
  const warnings: Warning[] = [];
  for (const absence of yield* comingAbsences(config, stored, now)) {
    if (!absence.isStored || !(yield* lacksCover(config, stored, absence, now))) continue;
    const message = `${awayText(config, absence)}, but no cover is left, so they stay on call in their shifts`;
    const hint = 'enter the absence again with another cover';
    if (warnings.push(worded(message, hint, { code: 'no-cover' })) === WARNINGS_MAX) break;
  }
  return warnings;
}

/** Returns a warning for each person who gets a shift while they are away, through an edit of the `schedules`. */
export function* shiftWhileAwayWarnings(
  { after, before }: { readonly before: Config; readonly after: Config },
  stored: StoredOverrides,
  schedules: readonly OnCallSchedule[],
  now: number,
): Interruptible<readonly Warning[]> {
  const absences = yield* comingAbsences(after, stored, now);
  const warnings: Warning[] = [];
  for (const schedule of absences.length === 0 ? [] : schedules) {
    yield;
    const { name, rotations, zone } = schedule;
    const people = new Set(peopleInRotations(rotations));
    for (const absence of absences.filter(({ person }) => people.has(person))) {
      const { endsAt, isStored, person, startsAt } = absence;
      const coverIn = ({ away }: Shift): string | undefined =>
        away?.find((each) => each.person === person)?.cover;
      function* shiftsIn(config: Config, version: OnCallSchedule): Interruptible<readonly Shift[]> {
        const roster = rosterOf(config, version, stored, localTimeIn);
        const all = (yield* listShifts(roster, Math.max(now, startsAt), endsAt)) ?? [];
        return all.filter((each) => (isStored ? coverIn(each) : each.people.includes(person)));
      }
      const former = isStored ? directoryOf(before).schedules.get(name) : undefined;
      const known = former === undefined ? [] : yield* shiftsIn(before, former);
      const shift = (yield* shiftsIn(after, schedule)).find(
        (each) => !known.some((one) => one.startsAt <= each.startsAt && each.endsAt <= one.endsAt),
      );
      if (shift === undefined) continue;
      const where = `in ${JSON.stringify(name)} ${spanText(shift, zone)}`;
      const effect = isStored
        ? `so ${JSON.stringify(coverIn(shift))} takes their shift ${where}`
        : `but is on call ${where}`;
      const hint = isStored
        ? ''
        : 'once the change is saved, keep the absence, and enter it again; for an early return, end both entries';
      const message = `${awayText(after, absence, zone)}, ${effect}`;
      if (warnings.push(worded(message, hint, { code: 'shift-while-away' })) === WARNINGS_MAX)
        return warnings;
    }
  }
  return warnings;
}

/** Each time has its offset, as in `2027-01-04T09:00+01:00`, so that a browser can show it in the user's time zone. */
function spanText({ endsAt, startsAt }: Span, zone: string): string {
  const local = (at: number): string => timeTextIn(at, zone).replace(/:\d\d\.\d+/, '');
  return `from ${local(startsAt)} until ${local(endsAt)}`;
}
