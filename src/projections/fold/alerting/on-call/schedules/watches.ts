/**
 * Maintains the rows of watched schedules when the configuration or the overrides change.
 *
 * The fold cannot compute shifts. So after each change it only makes a review due, and the leader then computes what
 * follows from the change: see `schedule-reviews.ts`. Rows that may be new or renamed are written directly.
 */

import type { Config } from '#commands/config/config.ts';
import {
  type CoveredShift,
  overridePeopleFields,
  OVERRIDES_PER_SCHEDULE_MAX,
  peopleOfOverride,
  withRenamedOverridePeople,
} from '#commands/on-call/overrides.ts';
import { ALL_SCHEDULES, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { ScheduleWatch } from '#state/tables/on-call/schedule-watches.ts';
import type { Transaction } from '#state/transaction.ts';
import { withdrawNotice } from '../../notifications/notices.ts';
import { newName, type Pairing } from '../../reload/pairing.ts';
import { hasPerson } from '../directory.ts';
import { formerSchedules, withRenamedPeople } from './former-schedule.ts';
import { continueGapAlert, endGapAlert, replaceGapAlert } from './gap-alert.ts';
import { keepFormerConfig, renameFormerShifts } from './shift-changes.ts';
import { absentPerson } from './stand-ins.ts';
import { NEW_WATCH, removeWatch, storeWatch, wantsNotices } from './watch-rows.ts';

/**
 * Makes the rows match the configuration, and makes a review of each watched schedule due. `before` is the
 * configuration before the edit, and `pairing` has the renames of the edit.
 */
export function* reloadWatches(
  tx: Transaction,
  before: Config | undefined,
  pairing: Pairing,
): Interruptible<void> {
  const { config } = configOf(tx).command;
  const watched = watchedSchedules(config);
  const announcesEdits = hasRule(tx, 'movedShiftNotices') && config.receivers.some(wantsNotices);
  const edited =
    announcesEdits && before !== undefined ? yield* formerSchedules(before, config, pairing) : null;
  for (const [name, row] of tx.entries('scheduleWatches')) {
    yield;
    if (!watched.has(name) && name !== ALL_SCHEDULES) endWatch(tx, name, row);
  }
  if (before !== undefined) yield* keepFormerConfig(tx, before, pairing);
  for (const name of watched) {
    const row = tx.get('scheduleWatches', name) ?? NEW_WATCH;
    // After several edits without a review, people still go by the schedule from before the first edit.
    const beforeEdit = row.beforeEdit ?? edited?.get(name);
    yield storeWatch(tx, name, { ...row, ...(beforeEdit && { beforeEdit }) }, tx.at);
  }
  if (announcesEdits && before !== undefined && hasRule(tx, 'strandedOverrideNotices'))
    yield* noteChangedPeople(tx, before, pairing, watched);
}

/**
 * Treats an override as cancelled if the edit has removed the last of its people, and as new if the edit has brought
 * one of its people back. The overrides already have the new names of renamed people.
 */
function* noteChangedPeople(
  tx: Transaction,
  before: Config,
  { receivers }: Pairing,
  schedules: ReadonlySet<string>,
): Interruptible<void> {
  const people = before.receivers.filter(({ isPerson }) => isPerson === true);
  const formerPeople = new Set(people.map(({ name }) => newName(receivers, name)));
  for (const schedule of schedules) {
    yield;
    for (const override of tx.get('overrides', schedule)?.list ?? []) {
      const named = peopleOfOverride(override);
      const remaining = named.filter((person) => hasPerson(tx, person));
      if (remaining.some((person) => !formerPeople.has(person)))
        yield noteOverrideChange(tx, schedule, override, 'created');
      else if (remaining.length === 0 && named.some((person) => formerPeople.has(person)))
        yield noteOverrideChange(tx, schedule, override, 'person left');
    }
  }
}

function watchedSchedules({ receivers, schedules = [] }: Config): ReadonlySet<string> {
  // An override can put anybody on call, so one person with `shift_notice` makes every schedule watched.
  const hasNotices = schedules.length > 0 && receivers.some(wantsNotices);
  const watched = schedules.filter(
    ({ announce, gapWarningMs }) => hasNotices || (announce ?? gapWarningMs) !== undefined,
  );
  return new Set(watched.map(({ name }) => name));
}

/** Records that an override has begun or ceased to apply, so that the next review tells its people. */
export function noteOverrideChange(
  tx: Transaction,
  schedule: string,
  override: Override | (Override & CoveredShift),
  event: 'created' | 'cancelled' | 'person left',
): void {
  const row = tx.get('scheduleWatches', schedule);
  if (row === undefined) return;
  const { at, endsAt, id, startsAt } = override;
  const people = overridePeopleFields(peopleOfOverride(override));
  const isCancelled = event !== 'created';
  const cause = event === 'person left' ? ({ hasPersonLeft: true } as const) : {};
  const away = 'schedule' in override && { away: absentPerson(override) };
  const others = row.changes.filter((each) => each.id !== id);
  // If an override is cancelled before anybody was told of it, there is nothing to tell.
  const isUntold = isCancelled && others.length < row.changes.length;
  const changes = isUntold
    ? others
    : [...others, { id, ...people, startsAt, endsAt, at, isCancelled, ...cause, ...away }];
  storeWatch(tx, schedule, { ...row, changes: changes.slice(-OVERRIDES_PER_SCHEDULE_MAX) }, tx.at);
}

/** Records that an absence, or an override of another schedule, may have moved the shifts of these schedules. */
export function noteIndirectChanges(tx: Transaction, schedules: readonly OnCallSchedule[]): void {
  for (const { name } of schedules) {
    tx.changedSchedules.add(name);
    const row = tx.get('scheduleWatches', name);
    if (row !== undefined) storeWatch(tx, name, row, tx.at);
  }
}

/**
 * Updates the rows after a reload has renamed schedules or people. All affected rows are removed before any is stored
 * again, because two schedules may have swapped their names.
 */
export function* renameWatches(tx: Transaction, pairing: Pairing): Interruptible<void> {
  yield* renameFormerShifts(tx, pairing);
  const { receivers, schedules } = pairing;
  const rename = (person: string): string => newName(receivers, person);
  const moved: (readonly [names: readonly [string, string], row: ScheduleWatch])[] = [];
  const newNames = new Set(schedules.values());
  for (const [former, row] of tx.entries('scheduleWatches')) {
    yield;
    // The reload has removed this schedule, and has given its name to another schedule.
    if (newNames.has(former) && !schedules.has(former)) {
      endWatch(tx, former, row);
      continue;
    }
    const own = {
      announced: row.announced.map((each) => ({ ...each, person: rename(each.person) })),
      changes: row.changes.map((each) => ({
        ...withRenamedOverridePeople(each, rename),
        ...(each.away !== undefined && { away: rename(each.away) }),
      })),
      ...(row.duty && { duty: { ...row.duty, people: row.duty.people.map(rename) } }),
      ...(row.beforeEdit && { beforeEdit: withRenamedPeople(row.beforeEdit, receivers) }),
    };
    moved.push([[former, newName(schedules, former)], { ...row, ...own }]);
    if (schedules.has(former)) removeWatch(tx, former, row);
  }
  for (const [names, row] of moved) {
    yield;
    const [former, name] = names;
    if (former === name) {
      tx.put('scheduleWatches', name, row);
      continue;
    }
    const gap = row.gap && continueGapAlert(tx, names, row.gap);
    storeWatch(tx, name, { ...row, ...(gap && { gap }) }, tx.at);
  }
  for (const [names, { gap }] of moved) {
    yield;
    // If another schedule with a gap has taken the former name, the alert with that name goes on.
    const isTaken = tx.get('scheduleWatches', names[0])?.gap !== undefined;
    if (gap !== undefined && !isTaken) replaceGapAlert(tx, names, gap);
  }
}

function endWatch(tx: Transaction, name: string, row: ScheduleWatch): void {
  for (const id of row.notices) withdrawNotice(tx, id);
  endGapAlert(tx, name, row.gap, 'check changed');
  removeWatch(tx, name, row);
}
