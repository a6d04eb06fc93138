/**
 * Folds overrides, which put people, or nobody, on call in a schedule for a limited time.
 *
 * The fold does not validate an override against the configuration, so the override survives a reload that temporarily
 * removes its schedule or person. If a reload renames the schedule or the person, the override is updated.
 */

import {
  OVERRIDES_PER_SCHEDULE_MAX,
  overridePeopleFields,
  peopleOfOverride,
  withRenamedOverridePeople,
  type CancelOverride,
  type SetOverride,
} from '../../../commands/on-call/overrides.ts';
import { audit, verifiedUser } from '../../cluster/audit.ts';
import { newName, type Renames } from '../../reload/pairing.ts';
import { hasRule } from '../../rules.ts';
import type { State } from '../../state.ts';
import type { Steps } from '../../store/steps.ts';
import { get } from '../../store/table.ts';
import type { Override } from '../../tables/on-call/overrides.ts';
import type { Transaction } from '../../transaction.ts';
import { namesText } from './names-text.ts';
import { noteOverrideChange } from './watches.ts';

/** Returns the overrides of a schedule, oldest first. */
export function overridesOf(
  state: Pick<State, 'overrides'>,
  schedule: string,
): readonly Override[] {
  return get(state.overrides, schedule)?.list ?? [];
}

export function setOverride(tx: Transaction, command: SetOverride): void {
  const { actor, author, comment, endsAt, forgetAt, id, schedule, startsAt } = command;
  const list = listOf(tx, schedule);
  if (list.some((each) => each.id === id)) return ignore(tx, command, 'its id is in use');
  if (list.length >= OVERRIDES_PER_SCHEDULE_MAX) {
    return ignore(tx, command, `the schedule has ${OVERRIDES_PER_SCHEDULE_MAX} overrides`);
  }
  if (endsAt <= startsAt || forgetAt <= tx.at) return ignore(tx, command, 'it covers no time');
  const people = overridePeopleFields(peopleOfOverride(command));
  const by = { author, ...verifiedUser(tx, actor) };
  const { absence } = command;
  const reason = { comment, ...(absence && hasRule(tx, 'absences') && { absence }) };
  const override = { id, ...people, startsAt, endsAt, ...by, ...reason, at: tx.at, forgetAt };
  store(tx, schedule, [...list, override]);
  if (hasRule(tx, 'promptHandOvers')) tx.changedSchedules.add(schedule);
  noteOverrideChange(tx, schedule, override, 'created');
  tx.note({ kind: 'overridden', schedule, override, actor: actor ?? null });
  const detail = detailOf(schedule, override);
  audit(tx, { action: 'createOverride', subject: id, detail, actor, createdBy: author });
}

export function cancelOverride(tx: Transaction, command: CancelOverride): void {
  const { actor, id, schedule } = command;
  const list = listOf(tx, schedule);
  const override = list.find((each) => each.id === id);
  if (override === undefined) return ignore(tx, command, 'there is no such override');
  const others = list.filter((each) => each !== override);
  store(tx, schedule, others);
  if (hasRule(tx, 'promptHandOvers')) tx.changedSchedules.add(schedule);
  noteOverrideChange(tx, schedule, override, 'cancelled');
  tx.note({ kind: 'overrideCancelled', schedule, override, actor: actor ?? null });
  audit(tx, { action: 'cancelOverride', subject: id, detail: detailOf(schedule, override), actor });
}

/** Handles the timer of a schedule's overrides: removes the overrides whose `forgetAt` has passed. */
export function overridesDue(tx: Transaction, schedule: string): void {
  const kept = listOf(tx, schedule).filter(({ forgetAt }) => forgetAt > tx.at);
  store(tx, schedule, kept);
}

/**
 * Delays the removal of all overrides after log time has jumped forward. Otherwise a wrong clock could make the fold
 * delete overrides that are still needed.
 */
export function* postponeOverrides(tx: Transaction, jumpMs: number): Steps<void> {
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
): Steps<void> {
  const moved: (readonly [schedule: string, list: readonly Override[]])[] = [];
  for (const [schedule, { list }] of tx.entries('overrides')) {
    yield;
    const hasRenamedPerson = list.some((each) =>
      peopleOfOverride(each)
        .concat(each.absence?.person ?? [])
        .some((name) => people.has(name)),
    );
    if (!schedules.has(schedule) && !hasRenamedPerson) continue;
    const renamed = list.map((each) => ({
      ...withRenamedOverridePeople(each, (name) => newName(people, name)),
      ...(each.absence && {
        absence: { ...each.absence, person: newName(people, each.absence.person) },
      }),
    }));
    moved.push([newName(schedules, schedule), renamed]);
    store(tx, schedule, []);
  }
  for (const [schedule, list] of moved) {
    yield;
    // The new name may still have the overrides of a schedule that was removed earlier. Merge the two lists.
    const all = [...listOf(tx, schedule), ...list].sort((a, b) => a.at - b.at);
    store(tx, schedule, all.slice(-OVERRIDES_PER_SCHEDULE_MAX));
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
): Steps<void> {
  const list = [...listOf(tx, schedule)];
  for (const [i, former] of list.entries()) {
    yield;
    if (!isTaken(former)) continue;
    const override = withRenamedOverridePeople(former, (name) =>
      name === leaver ? successor : name,
    );
    list[i] = override;
    noteOverrideChange(tx, schedule, override, 'created');
    tx.note({ kind: 'overridden', schedule, override, actor: actor ?? null });
  }
  store(tx, schedule, list);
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

function store(tx: Transaction, schedule: string, list: readonly Override[]): void {
  const [before, timer] = [listOf(tx, schedule), overridesTimer(schedule)];
  if (before.length > 0) tx.clearTimer('foldTimers', timer, firstForgetAt(before));
  if (list.length === 0) return tx.remove('overrides', schedule);
  tx.put('overrides', schedule, { list });
  tx.setTimer('foldTimers', timer, firstForgetAt(list));
}

function detailOf(schedule: string, override: Override): string {
  const { comment } = override;
  return `${namesText(peopleOfOverride(override))} on ${schedule}${comment === '' ? '' : `: ${comment}`}`;
}

function ignore(tx: Transaction, { id, kind }: SetOverride | CancelOverride, why: string): void {
  tx.note({ kind: 'ignored', command: kind, subject: id, why });
}
