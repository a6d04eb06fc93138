/** Copies a schedule as it was before an edit, so that the leader can find out whether the edit moved the running shift. */

import type { Config } from '#commands/config/config.ts';
import { renamedTurn, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { FormerSchedule } from '#state/tables/on-call/schedule-watches.ts';
import { newName, type Pairing } from '../../reload/pairing.ts';
import { directoryOf } from '../directory.ts';

/** Returns the former version of each schedule that an edit has changed. Schedules and people have their new names. */
export function* formerSchedules(
  before: Config,
  after: Config,
  { receivers, schedules }: Pairing,
): Interruptible<ReadonlyMap<string, FormerSchedule>> {
  const changed = new Map<string, FormerSchedule>();
  const newNames = new Set(schedules.values());
  for (const schedule of before.schedules ?? []) {
    yield;
    const name = newName(schedules, schedule.name);
    const edited = directoryOf(after).schedules.get(name);
    const isNameTaken = newNames.has(schedule.name) && !schedules.has(schedule.name);
    if (edited === undefined || isNameTaken) continue;
    const former = withRenamedPeople(copyOf(before, schedule), receivers);
    if (!isSameData(former, copyOf(after, edited))) changed.set(name, former);
  }
  return changed;
}

export function withRenamedPeople(
  former: FormerSchedule,
  receivers: Pairing['receivers'],
): FormerSchedule {
  const rotations = former.rotations.map((rotation) => ({
    ...rotation,
    people: rotation.people.map((turn) => renamedTurn(turn, (name) => newName(receivers, name))),
  }));
  return { ...former, rotations };
}

export function copyOf(
  { timeIntervals }: Config,
  { rotations, zone }: OnCallSchedule,
): FormerSchedule {
  const used = new Set(
    rotations.flatMap((each) => [...each.activeIntervals, ...each.muteIntervals]),
  );
  return { zone, rotations, timeIntervals: timeIntervals.filter(({ name }) => used.has(name)) };
}
