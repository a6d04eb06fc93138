/** Words the warnings of a reload, from the states before and after it. `tocsin plan` gives the same warnings in advance. */

import { detailOf } from '#base/lib/text/form-messages.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Clock } from '#base/ports/system.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import { REPLACED_NAMED_MAX } from '#fold/admin/definitions/claims.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { removedPeopleWarnings } from '#service/queries/accounts.ts';
import { lostCoverWarnings, shiftWhileAwayWarnings } from '#service/queries/on-call/absences.ts';
import { lostPolicyWarnings } from '#service/queries/on-call/lost-policies.ts';
import { movedShiftWarnings } from '#service/queries/on-call/moved-shifts.ts';
import { movedStepWarnings } from '#service/queries/on-call/moved-steps.ts';
import { newOwnBackupWarnings } from '#service/queries/on-call/own-backups.ts';
import { quietedAlertWarnings } from '#service/queries/on-call/quieted-alerts.ts';
import type { State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { replacementWarnings } from '#views/replacement-warnings.ts';
import { movedTopicWarnings } from './moved-topics.ts';
import { strandedOverrideWarnings } from './stranded-overrides.ts';
import { storedTokenTeamWarnings } from './token-teams.ts';

/**
 * Returns the warnings about definitions of the API that a file has replaced, and about on-call overrides whose schedule
 * or person the file has removed. `transitions` belong to the entry that has applied the file.
 */
export function takeOverWarnings(
  transitions: readonly Transition[],
  after: State,
  at: number,
): readonly string[] {
  const replaced = transitions.flatMap((each) =>
    each.kind === 'definition' && each.isReplaced ? { kind: each.of, name: each.name } : [],
  );
  return [
    ...replacementWarnings(replaced.slice(0, REPLACED_NAMED_MAX), replaced.length),
    ...strandedOverrideWarnings(after, at),
  ];
}

interface WarningModules {
  readonly clock: Clock;
  /** Returns the `global` section of the configuration text `source`. */
  readonly globalOf: (source: string) => Promise<GlobalSettings>;
}

/** Returns the warnings about alerts that no longer wake anybody, moved shifts and topics, and ended accounts. */
export async function onCallWarningsOf(
  before: State | undefined,
  after: State,
  now: number,
  { clock, globalOf }: WarningModules,
): Promise<readonly string[]> {
  if (before === undefined || before.config === null || after.config === null) return [];
  const from = before.config.command.config;
  const to = after.config.command.config;
  const lost = await runInTurns(clock, quietedAlertWarnings(before, after));
  const moved =
    from.schedules === undefined ? [] : await runInTurns(clock, movedShiftWarnings(from, to, now));
  const ownBackups = await runInTurns(clock, newOwnBackupWarnings(from, to, now));
  const stored = storedIn(after);
  const absent = [
    ...(await runInTurns(clock, lostCoverWarnings(to, stored, now))),
    ...(await runInTurns(
      clock,
      shiftWhileAwayWarnings({ before: from, after: to }, stored, to.schedules ?? [], now),
    )),
  ];
  const steps = await runInTurns(clock, movedStepWarnings(before, after, now));
  const unrouted = await runInTurns(clock, lostPolicyWarnings(before, after));
  const { source } = after.config.command;
  const global =
    source === before.config.command.source ? null : await globalOf(source).catch(() => null);
  const topics =
    global === null ? [] : await runInTurns(clock, movedTopicWarnings(before, after, global));
  // A change through the API may be a rename, which ends no account. Its own answer has these warnings.
  const credentials =
    after.config.index === before.config.index
      ? []
      : [
          ...(await runInTurns(clock, removedPeopleWarnings(before, after, now))),
          ...(await runInTurns(clock, storedTokenTeamWarnings(before, after, now))),
        ];
  return [
    ...credentials,
    ...lost,
    ...unrouted,
    ...absent,
    ...moved,
    ...ownBackups,
    ...steps,
    ...topics,
  ].map(detailOf);
}
