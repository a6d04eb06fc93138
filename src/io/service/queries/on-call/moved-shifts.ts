/**
 * Finds the running shifts that a change of the configuration gives to other people, and words the warnings about them.
 *
 * Turns are counted from the start of a rotation, so even appending a person can change who is on call now.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { FormMessage, Warning } from '#base/ports/forms.ts';
import type { Config } from '#commands/config/config.ts';
import { chainsOf, type OnCallSchedule, type Rotation } from '#commands/on-call/schedules.ts';
import { latestLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import {
  examineRotations,
  peopleOfRotations,
  shiftNumber,
} from '#fold/alerting/on-call/schedules/schedules.ts';
import {
  newName,
  NOTHING_CHANGED,
  pairingOf,
  type Pairing,
} from '#fold/alerting/reload/pairing.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { MovedShift as ListedShift } from '../../api/forms.ts';

/** The most moved shifts, or moved steps, that get a separate warning. One further warning counts the rest. */
export const NAMED_MAX = 100;

type MovedShift = Omit<ListedShift, 'warning'> & { readonly warning: FormMessage };

/**
 * Returns the schedules whose rotations have somebody on call at the wall-clock time `now` under `before`, and other
 * people or nobody under `after`. Overrides are ignored, because an override may end before the shift does.
 */
export function* movedShifts(
  before: Config,
  after: Config,
  now: number,
): Interruptible<readonly MovedShift[]> {
  if (before.schedules === after.schedules && before.timeIntervals === after.timeIntervals)
    return [];
  // Recognizing renames is expensive, so first look whether any name on call differs.
  const differences = yield* compareSchedules(before, after, NOTHING_CHANGED, now);
  if (differences.length === 0) return [];
  return yield* compareSchedules(before, after, yield* pairingOf(before, after), now);
}

/** Returns the warnings about {@link movedShifts}, for the log and for the answer to the change. */
export function* movedShiftWarnings(
  before: Config,
  after: Config,
  now: number,
): Interruptible<readonly Warning[]> {
  const moved = yield* movedShifts(before, after, now);
  const warnings = moved.slice(0, NAMED_MAX).map(({ warning }) => warning);
  if (moved.length <= NAMED_MAX) return warnings;
  const total = `in all, this change moves the running shifts of ${moved.length} schedules`;
  return [...warnings, worded(total, '', { code: 'shift-moves' })];
}

function* compareSchedules(
  before: Config,
  after: Config,
  renames: Pairing,
  now: number,
): Interruptible<readonly MovedShift[]> {
  const schedules = new Map(after.schedules?.map((each) => [each.name, each]));
  const receivers = new Set(after.receivers.map(({ name }) => name));
  const notified = new Set<string>();
  for (const { steps } of before.escalations ?? [])
    yield steps.forEach(({ notify }) => notify.forEach((name) => notified.add(name)));
  const moved: MovedShift[] = [];
  for (const former of before.schedules ?? []) {
    yield;
    const name = newName(renames.schedules, former.name);
    const schedule = schedules.get(name);
    // Deleting a schedule that no policy notifies takes no pages from anybody.
    if (schedule === undefined && !notified.has(former.name)) continue;
    const from = peopleOfRotations(before, former, now, localTimeIn).map((person) =>
      newName(renames.receivers, person),
    );
    const to = schedule ? [...peopleOfRotations(after, schedule, now, localTimeIn)] : [];
    if (from.length === 0 || isSameList(from.toSorted(), to.toSorted())) continue;
    // The shift cannot stay with a person whom the change removes.
    const canStay = from.every((person) => receivers.has(person));
    const remedies = canStay ? remedyFor(before, former, schedule, now) : [];
    const [hint = '', inForm = hint] = remedies.map(
      (each) => `to leave the shift with ${peopleText(from)}, ${each}`,
    );
    const message =
      `this change moves the running shift of the schedule ${JSON.stringify(name)} ` +
      `from ${peopleText(from)} to ${peopleText(to)}`;
    const warning = worded(message, hint, { code: 'shift-moves', hint: inForm });
    moved.push({ schedule: name, from, to, warning });
  }
  return moved;
}

/**
 * Says how to make the change without moving the running shift, and then the same for a form, if that differs. `schedule`
 * is undefined if the change deletes it.
 */
function remedyFor(
  before: Config,
  former: OnCallSchedule,
  schedule: OnCallSchedule | undefined,
  now: number,
): readonly string[] {
  if (schedule === undefined)
    return ['restore the schedule, and delete it when the shift has ended'];
  const shown = latestLocalTime(now, former.zone, localTimeIn);
  const { active } = examineRotations(before, former, { at: now, shown }, localTimeIn);
  const kept = new Set(schedule.rotations.map((each) => JSON.stringify(each)));
  const [rotation, ...alsoEdited] = active.filter((each) => !kept.has(JSON.stringify(each)));
  if (rotation === undefined || alsoEdited.length > 0 || schedule.zone !== former.zone)
    return ['add an override, or undo the change and make it when the shift has ended'];
  const end = localTimeText(endOfShift(rotation, shown));
  const remedy = `keep the old rotation with end: ${end}, and put the change into a new rotation with start: ${end}`;
  const chained = isInChain(rotation, former.rotations)
    ? ' and together: true, directly below the old rotation'
    : '';
  return [remedy + chained, 'add an override, or wait until the shift has ended'];
}

/** Whether `together` joins a rotation with another of the rotations. */
export function isInChain(rotation: Rotation, rotations: readonly Rotation[]): boolean {
  return chainsOf(rotations).some((chain) => chain.length > 1 && chain.includes(rotation));
}

/** Returns the local time at which the rotation's shift that contains the local time `shown` ends. */
export function endOfShift(rotation: Rotation, shown: number): number {
  const { end, shiftMs, start } = rotation;
  return Math.min(end ?? Infinity, start + (shiftNumber(rotation, shown) + 1) * shiftMs);
}

/** Writes a local time as the keys `start` and `end` take it, such as `2027-01-04T09:00`. */
export function localTimeText(local: number): string {
  return new Date(local).toISOString().replace(/(?::00)?\.\d+Z$/, '');
}

export function peopleText(people: readonly string[]): string {
  return people.map((name) => JSON.stringify(name)).join(' and ') || 'nobody';
}
