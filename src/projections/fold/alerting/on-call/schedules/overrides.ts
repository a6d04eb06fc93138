/**
 * Folds overrides, which put people, or nobody, on call in a schedule for a limited time. Absences are stored
 * like overrides, and are folded here too.
 *
 * The schedule and the people of an override need not exist, so the override survives a reload that temporarily
 * removes its schedule or person. If a reload renames the schedule or the person, the override is updated.
 */

import { clockRecordOf } from '#commands/cluster/clock-records.ts';
import {
  ABSENCE_ITEMS_MAX,
  ABSENCES,
  OVERRIDE_KEEP_MS,
  OVERRIDES_PER_SCHEDULE_MAX,
  overridePeopleFields,
  peopleOfOverride,
  type CancelOverride,
  type CoveredShift,
  type SetOverride,
} from '#commands/on-call/overrides.ts';
import { audit, verifiedUser } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import { GRACE_MS, recentLeap } from '#state/time/leaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { Administered } from '#state/transitions.ts';
import { newName, type Renames } from '../../reload/pairing.ts';
import { peopleNamedBy, refusalIfNoChannel } from '../without-channels.ts';
import { namesText } from './names-text.ts';
import { withRenamedCovers, withRenamedOverride } from './renamed-override.ts';
import { keepFormerOverrides } from './shift-changes.ts';
import { absencesOfPerson, absentPerson, type Span } from './stand-ins.ts';
import { noteIndirectChanges, noteOverrideChange } from './watches.ts';

/** Returns the overrides of a schedule, oldest first. */
export function overridesOf(
  state: Pick<State, 'overrides'>,
  schedule: string,
): readonly Override[] {
  return get(state.overrides, schedule)?.list ?? [];
}

/** Returns the overrides of a schedule, or all absences for the key `ABSENCES`. A dry run adds what it has not stored. */
export type StoredOverrides = (key: string) => readonly Override[];

export function storedIn(state: Pick<State, 'overrides'>): StoredOverrides {
  return (key) => overridesOf(state, key);
}

/** Whether the list with this key has room for the new overrides, or for the new absences. */
export function hasRoomFor(
  key: string,
  list: readonly Override[],
  added: readonly Pick<Override, 'coveredShifts'>[],
): boolean {
  const all = [...list, ...added];
  const count = all.reduce((sum, { coveredShifts = [] }) => sum + 1 + coveredShifts.length, 0);
  return count <= limitOf(key);
}

function limitOf(key: string): number {
  return key === ABSENCES ? ABSENCE_ITEMS_MAX : OVERRIDES_PER_SCHEDULE_MAX;
}

export function overlaps(a: Span, b: Span): boolean {
  return a.startsAt < b.endsAt && b.startsAt < a.endsAt;
}

/** Returns the field `despite` of a new override: whoever names a person who is away already means that person. */
export function despiteField(
  absences: readonly Override[],
  people: readonly string[],
  span: Span,
): Pick<Override, 'despite'> {
  const beaten = people.flatMap((person) => absencesOfPerson(absences, person));
  const despite = beaten.filter((each) => overlaps(each, span)).map(({ id }) => id);
  return despite.length === 0 ? {} : { despite };
}

/**
 * Returns the covered shifts of an absence that were not returned, each as an override. With `schedule`, returns only the
 * shifts in that schedule.
 */
export function coveredOverridesOf(
  absence: Override,
  schedule?: string,
): readonly (Override & CoveredShift)[] {
  return (absence.coveredShifts ?? [])
    .filter((each) => each.isReturned !== true && each.schedule === (schedule ?? each.schedule))
    .map((each) => {
      const { coveredShifts: _all, ...shared } = absence;
      return { ...shared, ...each };
    });
}

export function setOverride(tx: Transaction, command: SetOverride): void {
  const { actor, author, comment, endsAt, forgetAt, id, schedule, startsAt } = command;
  const list = listOf(tx, schedule);
  if (list.some((each) => each.id === id)) return ignore(tx, command, 'its id is in use');
  if (!hasRoomFor(schedule, list, [command])) {
    const full = `the schedule has ${OVERRIDES_PER_SCHEDULE_MAX} overrides`;
    return ignore(tx, command, schedule === ABSENCES ? 'there are too many absences' : full);
  }
  if (endsAt <= startsAt || forgetAt <= tx.at) return ignore(tx, command, 'it covers no time');
  const unpageable = refusalIfNoChannel(tx, peopleNamedBy(command));
  if (unpageable !== null) return ignore(tx, command, unpageable);
  const people = overridePeopleFields(peopleOfOverride(command));
  const by = { author, ...verifiedUser(tx, actor) };
  const { absence, coveredShifts = [] } = command;
  const reason = { comment, ...(absence && hasRule(tx, 'absences') && { absence }) };
  const rest =
    schedule === ABSENCES
      ? { coveredShifts }
      : despiteField(listOf(tx, ABSENCES), peopleOfOverride(command), command);
  const override = {
    id,
    ...people,
    startsAt,
    endsAt,
    ...by,
    ...reason,
    at: tx.at,
    forgetAt,
    ...rest,
  };
  change(tx, schedule, [...list, override]);
  if (hasRule(tx, 'promptHandOvers')) tx.changedSchedules.add(schedule);
  noteChange(tx, schedule, override, 'created');
  tx.note({ kind: 'overridden', schedule, override, actor: actor ?? null });
  const detail = detailOf(schedule, override);
  audit(tx, { action: 'createOverride', subject: id, detail, actor, createdBy: author });
}

export function cancelOverride(tx: Transaction, command: CancelOverride): void {
  const { actor, id, schedule } = command;
  const list = listOf(tx, schedule);
  const listed = list.find((each) => each.id === id);
  const override = listed ?? returnCoveredShift(tx, command);
  if (override === undefined) return ignore(tx, command, 'there is no such override');
  if (listed !== undefined)
    change(
      tx,
      schedule,
      list.filter((each) => each !== listed),
    );
  if (hasRule(tx, 'promptHandOvers')) tx.changedSchedules.add(schedule);
  noteChange(tx, schedule, override, 'cancelled');
  tx.note({ kind: 'overrideCancelled', schedule, override, actor: actor ?? null });
  audit(tx, { action: 'cancelOverride', subject: id, detail: detailOf(schedule, override), actor });
}

/** Gives a covered shift back to the person who is away. Returns the shift as an override, or undefined if it is unknown. */
function returnCoveredShift(
  tx: Transaction,
  { id, schedule }: CancelOverride,
): Override | undefined {
  const absences = listOf(tx, ABSENCES);
  const shift = absences
    .flatMap((each) => coveredOverridesOf(each, schedule))
    .find((each) => each.id === id);
  if (shift === undefined) return undefined;
  // An absence that was entered twice has the shift twice.
  const returned = (each: CoveredShift): CoveredShift =>
    each.schedule === schedule && overlaps(each, shift) ? { ...each, isReturned: true } : each;
  const edited = absences.map((each) =>
    absentPerson(each) === absentPerson(shift)
      ? { ...each, coveredShifts: (each.coveredShifts ?? []).map(returned) }
      : each,
  );
  change(tx, ABSENCES, edited);
  return shift;
}

/** Has the people of a changed override or absence told, and notes the other schedules whose shifts can move with it. */
function noteChange(
  tx: Transaction,
  key: string,
  override: Override,
  event: 'created' | 'cancelled',
): void {
  if (key === ABSENCES)
    for (const each of coveredOverridesOf(override))
      noteOverrideChange(tx, each.schedule, each, event);
  else noteOverrideChange(tx, key, override, event);
  if (tx.config === null) return;
  const { escalations = [], schedules = [] } = configOf(tx).command.config;
  // An absence also applies to the steps that name a person.
  if (key === ABSENCES) for (const { name } of escalations) tx.changedPolicies.add(name);
  noteIndirectChanges(
    tx,
    schedules.filter(({ backsUp }) => key === ABSENCES || backsUp === key),
  );
}

/**
 * Handles the timer of a schedule's overrides: removes the overrides whose `forgetAt` has passed. In the grace period of
 * a leap, it keeps them until the end of that period.
 */
export function overridesDue(tx: Transaction, schedule: string): void {
  const leap = recentLeap(tx.facts, tx.at);
  const isInGrace = leap !== null && hasRule(tx, 'leapGrace');
  const kept = listOf(tx, schedule).flatMap((each) => {
    if (each.forgetAt > tx.at) return each;
    return isInGrace ? { ...each, forgetAt: leap.until + GRACE_MS } : [];
  });
  store(tx, schedule, kept);
}

/** Whether an override or an absence is still stored only because of the grace period that ends at `graceEndsAt`. */
export function* hasOverridesInGrace(state: State, graceEndsAt: number): Interruptible<boolean> {
  for (const [, { list }] of entries(state.overrides)) {
    yield;
    if (list.some(({ forgetAt }) => forgetAt === graceEndsAt)) return true;
  }
  return false;
}

/**
 * If the command is a clock record, computes anew when each override is deleted, because an override ends by the wall
 * clock. A deletion that moves closer stays at least a grace period away, because the new clock may be wrong too.
 */
export function* retimeOverrides(tx: Transaction, command: Administered): Interruptible<void> {
  const record = clockRecordOf({ ...command, at: tx.at });
  if (record === null || !hasRule(tx, 'leapGrace')) return;
  for (const [schedule, { list }] of tx.entries('overrides')) {
    yield;
    const moved = list.map((each) => {
      const dueAt = each.endsAt + OVERRIDE_KEEP_MS - record.offsetMs;
      return { ...each, forgetAt: Math.max(dueAt, Math.min(each.forgetAt, tx.at + GRACE_MS)) };
    });
    store(tx, schedule, moved);
  }
}

/**
 * Delays the removal of all overrides after log time has jumped forward. Otherwise a wrong clock could make the fold
 * delete overrides that are still needed.
 */
export function* postponeOverrides(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [schedule, { list }] of tx.entries('overrides')) {
    yield;
    const moved = list.map((each) => ({ ...each, forgetAt: each.forgetAt + jumpMs }));
    store(tx, schedule, moved);
  }
}

/**
 * Updates the overrides after a reload has renamed schedules or people. All affected rows are removed before any is
 * stored again, because two schedules may have swapped their names.
 */
export function* renameOverrides(
  tx: Transaction,
  schedules: Renames,
  people: Renames,
): Interruptible<void> {
  const moved: (readonly [schedule: string, list: readonly Override[]])[] = [];
  for (const [schedule, { list }] of tx.entries('overrides')) {
    yield;
    const hasRenamedPerson = list.some((each) =>
      peopleNamedBy(each).some((name) => people.has(name)),
    );
    if (!schedules.has(schedule) && !hasRenamedPerson && schedule !== ABSENCES) continue;
    const renamed = list.map((each) =>
      withRenamedOverride(
        each,
        (name) => newName(people, name),
        (name) => newName(schedules, name),
      ),
    );
    moved.push([newName(schedules, schedule), renamed]);
    store(tx, schedule, []);
  }
  for (const [schedule, list] of moved) {
    yield;
    // The new name may still have the overrides of a schedule that was removed earlier. Merge the two lists.
    const all = [...listOf(tx, schedule), ...list].sort((a, b) => a.at - b.at);
    store(tx, schedule, all.slice(-limitOf(schedule)));
  }
}

interface HandOver extends Pick<SetOverride, 'actor'> {
  readonly leaver: string;
  readonly successor: string;
  readonly isTaken: (override: Override) => boolean;
}

/** Puts the successor in the place of a person who leaves. Each override keeps its id, and its rank among the others. */
export function* handOverOverrides(
  tx: Transaction,
  schedule: string,
  { actor, isTaken, leaver, successor }: HandOver,
): Interruptible<void> {
  const list = [...listOf(tx, schedule)];
  for (const [i, former] of list.entries()) {
    yield;
    if (!isTaken(former)) continue;
    const override = withRenamedCovers(former, (name) => (name === leaver ? successor : name));
    list[i] = override;
    noteChange(tx, schedule, override, 'created');
    tx.note({ kind: 'overridden', schedule, override, actor: actor ?? null });
  }
  change(tx, schedule, list);
  tx.changedSchedules.add(schedule);
}

export function overridesTimer(schedule: string): string {
  return `overrides:${schedule}`;
}

export function firstForgetAt(list: readonly Override[]): number {
  return Math.min(...list.map(({ forgetAt }) => forgetAt));
}

function listOf(tx: Transaction, schedule: string): readonly Override[] {
  return tx.get('overrides', schedule)?.list ?? [];
}

/** Stores a list that can give other shifts than the stored list. */
function change(tx: Transaction, schedule: string, list: readonly Override[]): void {
  keepFormerOverrides(tx, schedule);
  store(tx, schedule, list);
}

function store(tx: Transaction, schedule: string, list: readonly Override[]): void {
  const before = listOf(tx, schedule);
  const timer = overridesTimer(schedule);
  if (before.length > 0) tx.clearTimer('foldTimers', timer, firstForgetAt(before));
  if (list.length === 0) return tx.remove('overrides', schedule);
  tx.put('overrides', schedule, { list });
  tx.setTimer('foldTimers', timer, firstForgetAt(list));
}

function detailOf(schedule: string, override: Override): string {
  const { comment } = override;
  const where = schedule === ABSENCES ? `for ${absentPerson(override)}` : `on ${schedule}`;
  return `${namesText(peopleOfOverride(override))} ${where}${comment === '' ? '' : `: ${comment}`}`;
}

function ignore(tx: Transaction, { id, kind }: SetOverride | CancelOverride, why: string): void {
  tx.note({ kind: 'ignored', command: kind, subject: id, why });
}
