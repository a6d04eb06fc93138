/** Finds what a new override does besides putting its people on call, and words the warnings about that. */

import { detailOf, warningFields, worded } from '#base/lib/text/form-messages.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Warning } from '#base/ports/forms.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import type { StoredOverrides } from '#fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  partsOf,
  RANGE_DAYS_MAX,
  SEARCHED_PARTS_MAX,
  type Roster,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { AddedOverride } from '../../api/schedules.ts';
import { absencesDuring, awayText, comingAbsences } from './absences.ts';
import { unusedScheduleWarnings } from './lost-policies.ts';
import { backupOffersField, ownBackupsIn, ownBackupWarnings } from './own-backups.ts';
import type { Period } from './replacement.ts';
import { backupSchedulesOf, resultingCalendars, rostersIn } from './resulting-shifts.ts';
import { unopenedInvitationWarnings } from './unopened-invitations.ts';

const PAST_OVERRIDE_WARNING =
  'this override lies wholly in the past, so it changes no shift and no hours on call: the past stays as it was served (hint: check its start and its end)';

interface NewOverride {
  /** The roster without the override. */
  readonly before: Roster;
  /** The people and the times of the request. */
  readonly wanted: Period;
  /** The overrides that the request creates. There are several if it replaces only one person. */
  readonly planned: readonly Period[];
  /** The overrides and absences, including the planned overrides. */
  readonly stored: StoredOverrides;
}

export function* overrideEffects(
  state: Pick<State, 'accounts'>,
  { before, planned, stored, wanted }: NewOverride,
  now: number,
): Interruptible<Pick<AddedOverride, 'backupOffers' | 'backups' | 'warningParts'>> {
  const { config, schedule } = before;
  const rosterOf = rostersIn(config, stored);
  const [roster = before, from] = [rosterOf(schedule.name), Math.max(wanted.startsAt, now)];
  const to = Math.min(wanted.endsAt, from + RANGE_DAYS_MAX * DAY_MS);
  const absences = yield* comingAbsences(config, stored, now);
  const warnings = new Map<string, Warning>();
  const warn = (warning: Warning): void => void warnings.set(detailOf(warning), warning);
  if (wanted.endsAt <= now) warn(PAST_OVERRIDE_WARNING);
  const taken: Period[] = [];
  for (const period of planned) {
    for (const absence of absencesDuring(absences, wanted.people, period))
      warn(
        `${awayText(config, absence, schedule.zone)}, but this override puts them on call all the same`,
      );
    for (const warning of yield* relievedPeopleWarnings(before, period, now)) warn(warning);
    const shifts = yield* listShifts(
      roster,
      Math.max(period.startsAt, from),
      Math.min(period.endsAt, to),
    );
    for (const { passedOver = [], ...shift } of shifts ?? []) {
      taken.push({ ...shift, people: shift.people.filter((each) => wanted.people.includes(each)) });
      for (const person of passedOver.filter((each) => wanted.people.includes(each)))
        warn(
          `${quotedNames([person])} is on call in ${JSON.stringify(schedule.backsUp)} during this override, so this schedule takes the next person in that time`,
        );
    }
  }
  const ownBackups = yield* ownBackupsIn(rosterOf, schedule.name, taken);
  const all = [
    ...warnings.values(),
    ...unopenedInvitationWarnings(state, wanted.people),
    ...(yield* unusedScheduleWarnings(config, schedule.name)),
    ...ownBackupWarnings(ownBackups),
  ];
  const backups = yield* resultingCalendars(
    rosterOf,
    backupSchedulesOf(config, [schedule.name]),
    from,
    to,
  );
  return {
    ...warningFields(all),
    ...(backups.length > 0 && { backups }),
    ...backupOffersField(ownBackups),
  };
}

/**
 * Returns a warning that names the people whom the override takes off call, in the shifts that had more people than the
 * override has. `before` is the roster without the override. Shifts that ended before `now` do not count.
 */
function* relievedPeopleWarnings(
  before: Roster,
  override: Period,
  now: number,
): Interruptible<readonly Warning[]> {
  const takers = override.people;
  const relieved = new Set<string>();
  let parts = 0;
  for (const { people } of partsOf(before, Math.max(now, override.startsAt), override.endsAt)) {
    yield;
    if (++parts > SEARCHED_PARTS_MAX) break;
    if (people.length <= takers.length) continue;
    for (const person of people) if (!takers.includes(person)) relieved.add(person);
  }
  if (relieved.size === 0) return [];
  const replaces = `this override replaces ${quotedNames([...relieved])}`;
  if (takers.length === 0)
    return [worded(`${replaces}, so nobody is on call`, '', { code: 'nobody-on-call' })];
  return [
    `${replaces}, so only ${quotedNames(takers)} ${takers.length === 1 ? 'is' : 'are'} on call ` +
      '(hint: to keep a person on call, add an override that also names that person)',
  ];
}

function quotedNames(people: readonly string[]): string {
  return namesText(people.map((person) => JSON.stringify(person)));
}
