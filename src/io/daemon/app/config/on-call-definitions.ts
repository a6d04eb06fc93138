/**
 * Checks changes of people and schedules against the present time. The fold cannot make these checks, because they need
 * the clock and the time zones.
 */

import { partsOf, worded } from '#base/lib/text/form-messages.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Clock } from '#base/ports/system.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { warningPartsOf } from '#config/definitions/read.ts';
import { warnOfGaps } from '#config/schedule-gaps.ts';
import { warnOfRotations } from '#config/warnings/rotations.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { overridesOf, storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { newName, pairingOf } from '#fold/alerting/reload/pairing.ts';
import { lostCoverWarnings, shiftWhileAwayWarnings } from '#service/queries/on-call/absences.ts';
import { movedShiftWarnings } from '#service/queries/on-call/moved-shifts.ts';
import { newOwnBackupWarnings } from '#service/queries/on-call/own-backups.ts';
import { withReplacedPeople } from '#service/queries/on-call/resulting-shifts.ts';
import { invitationWarningsOf } from '#service/queries/on-call/unopened-invitations.ts';
import { changedLists, withLists } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/**
 * Returns why a person cannot be deleted, if an override that has not ended puts that person on call. Otherwise returns
 * null. A renamed person does not count, nor does a person with a successor, because the fold changes their overrides.
 */
export function* refusalOfOverrides(
  state: State,
  changes: readonly DefinitionChange[],
  now: number,
): Interruptible<string | null> {
  const deleted = namesOf(
    changes.filter(({ definition, successor }) => definition === null && successor === undefined),
    'people',
  );
  if (deleted.size === 0) return null;
  const before = configOf(state).command.config;
  const renames = (yield* pairingOf(before, withLists(before, changedLists(before, changes))))
    .receivers;
  for (const { name } of before.schedules ?? []) {
    yield;
    for (const override of overridesOf(state, name)) {
      if (override.endsAt <= now) continue;
      const person = peopleOfOverride(override).find(
        (each) => deleted.has(each) && !renames.has(each),
      );
      if (person === undefined) continue;
      const user = `the override ${override.id} of ${titleOf('schedules', name)}`;
      return `${titleOf('people', person)} is used by ${user}: remove that override first`;
    }
  }
  return null;
}

/**
 * Returns the warnings of absences, moved shifts, own backups, gaps and suspicious rotations that a reload would get. They
 * cover the changed schedules, and the schedules that use a changed time interval.
 */
export async function scheduleWarnings(
  state: State,
  changes: readonly DefinitionChange[],
  now: number,
  clock: Clock,
): Promise<readonly Warning[]> {
  const changed = namesOf(changes, 'schedules');
  const intervals = namesOf(changes, 'time_intervals');
  if (changed.size + intervals.size === 0) return [];
  const before = configOf(state).command.config;
  const after = withLists(before, changedLists(before, changes));
  const schedules = (after.schedules ?? []).filter(
    ({ name, rotations }) =>
      changed.has(name) ||
      rotations.some(({ activeIntervals, muteIntervals }) =>
        [...activeIntervals, ...muteIntervals].some((each) => intervals.has(each)),
      ),
  );
  if (schedules.length === 0) return [];
  const config = { ...after, schedules };
  const places = schedules.map(({ name }) => ({
    file: '',
    line: 1,
    column: 1,
    // `warningPartsOf` removes the prefix `schedules[0]`, which leaves a path within the changed definition.
    path: changed.has(name) ? 'schedules[0]' : `schedules.${name}`,
  }));
  const warnings = [
    ...(await warnOfGaps(config, places, now)),
    ...(await warnOfRotations(config, places, now)),
  ];
  const moved = await runInTurns(clock, movedShiftWarnings(before, after, now));
  const ownBackups = await runInTurns(clock, newOwnBackupWarnings(before, after, now));
  const absent = await runInTurns(
    clock,
    shiftWhileAwayWarnings({ before, after }, storedIn(state), schedules, now),
  );
  return [
    ...absent,
    ...moved,
    ...ownBackups,
    ...warnings.map((warning) => warningPartsOf('schedules', warning)),
  ];
}

/** Returns the warnings of the absences that are left without a cover, if the changes delete a person. */
export function* deletedCoverWarnings(
  state: State,
  changes: readonly DefinitionChange[],
  now: number,
): Interruptible<readonly Warning[]> {
  const isDeletion = changes.some(
    ({ definition, kind }) => kind === 'people' && definition === null,
  );
  if (!isDeletion || overridesOf(state, ABSENCES).length === 0) return [];
  const before = configOf(state).command.config;
  const after = withLists(before, changedLists(before, changes));
  const { receivers } = yield* pairingOf(before, after);
  const stored = withReplacedPeople(storedIn(state), (person) => newName(receivers, person));
  return yield* lostCoverWarnings(after, stored, now);
}

/**
 * Returns the warning about the people of a saved schedule or policy who have never opened their invitation. A change of
 * several definitions, such as a rename, gets no warning.
 */
export function* invitationWarnings(
  state: State,
  changes: readonly DefinitionChange[],
  now: number,
): Interruptible<readonly Warning[]> {
  const model = changes.length === 1 ? changes[0]?.definition?.model : undefined;
  if (model === undefined) return [];
  const warnings = yield* invitationWarningsOf(state, configOf(state).command.config, model, now);
  const path = model.schedules ? 'rotations' : 'steps';
  return warnings.map((text) => {
    const { hint, message } = partsOf(text);
    return worded(message, hint, { path, code: 'unopened-invitation' });
  });
}

function namesOf(
  changes: readonly DefinitionChange[],
  wanted: DefinitionChange['kind'],
): ReadonlySet<string> {
  return new Set(changes.filter(({ kind }) => kind === wanted).map(({ name }) => name));
}
