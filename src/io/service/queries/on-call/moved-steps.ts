/** Warns of an edit of a policy after which its first step no longer pages a person whom that step paged before. */

import { worded } from '#base/lib/text/form-messages.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { directoryOf, hasPerson } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { targetsOf } from '#fold/alerting/on-call/step-targets.ts';
import { newName, pairingOf } from '#fold/alerting/reload/pairing.ts';
import { isChatPolicy } from '#state/config/chats.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { NAMED_MAX, peopleText } from './moved-shifts.ts';

const firstNames = (policy: EscalationPolicy | undefined): readonly string[] =>
  policy?.steps[0]?.notify ?? [];

/**
 * Returns a warning for each such policy. `now` is a wall-clock time. If step 1 keeps its names and only a schedule
 * changes, the warning comes from `moved-shifts.ts`.
 */
export function* movedStepWarnings(
  before: State,
  after: State,
  now: number,
): Interruptible<readonly Warning[]> {
  const former = configOf(before).command.config;
  const edited = configOf(after).command.config;
  const { policies } = directoryOf(edited);
  const isKept = (policy: EscalationPolicy): boolean =>
    isSameList(firstNames(policy), firstNames(policies.get(policy.name)));
  const changed = (former.escalations ?? []).filter((policy) => !isKept(policy));
  // Recognizing renames is expensive, so it is done only if the names of a first step differ.
  if (changed.length === 0) return [];
  const renames = yield* pairingOf(former, edited);
  const pagedBefore = firstTargets(before, now);
  const pagedAfter = firstTargets(after, now);
  const warnings: Warning[] = [];
  for (const old of changed) {
    yield;
    const policy = policies.get(newName(renames.policies, old.name));
    const names = firstNames(old).map((name) =>
      newName(renames.schedules, newName(renames.receivers, name)),
    );
    if (policy === undefined || isSameList(names, firstNames(policy))) continue;
    // Quiet messages that move to a chat put nobody on call, so nobody needs to be told.
    if (isChatPolicy(edited, policy)) continue;
    const from = pagedBefore(old)
      .filter((name) => hasPerson(before, name))
      .map((name) => newName(renames.receivers, name));
    const to = pagedAfter(policy);
    if (from.every((name) => to.includes(name))) continue;
    const message = `after this change, step 1 of the policy ${JSON.stringify(policy.name)} pages ${peopleText(to)} instead of ${peopleText(from)}`;
    const hint = 'tell these people, because an edit of steps sends no shift notice';
    warnings.push(worded(message, hint, { field: 'steps[0]' }));
  }
  if (warnings.length <= NAMED_MAX) return warnings;
  const total = `in all, this change makes step 1 of ${warnings.length} policies page other people`;
  return [...warnings.slice(0, NAMED_MAX), total];
}

/** Returns a function that lists the people and receivers whom step 1 of a policy notifies at `now`. */
function firstTargets(state: State, now: number): (policy: EscalationPolicy) => readonly string[] {
  const staff = { state, onCall: new OnCallNow(state, now, localTimeIn) };
  return (policy) => targetsOf(staff, policy, 1).map(([{ name }]) => name);
}
