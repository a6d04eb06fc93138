/** Gives firing alerts to another escalation policy. If one alert cannot go there, no alert goes. */

import type { Principal } from '#base/ports/principal.ts';
import { labelsText } from '#commands/labels.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { canWake, notifiedBy, stepAfter } from '#fold/alerting/on-call/step-targets.ts';
import { wouldLowerUrgency } from '#fold/alerting/on-call/work/reassignments.ts';
import { PAGE_ROUTE } from '#state/match/page-routes.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import type { ReassignAnswer } from '../api/acks.ts';
import { firingAmong } from '../queries/on-call/acks.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';
import { commentCommands } from './note.ts';

export function* reassign(
  principal: Principal,
  target: SelectedAlerts,
  to: string,
  comment: string,
): Interruptible<Planned<{ readonly answer: ReassignAnswer }>> {
  const denied = mayAct(principal, 'reassign', target);
  if (denied !== null) return denied;
  const { before, localTimeIn, now, state } = target;
  const policy = state.config && directoryOf(state.config.command.config).policies.get(to);
  if (!policy) return refusal('conflict', `not reassigned: there is no policy ${to}`);
  const alerts = yield* firingAmong(state, now, [...new Set(target.alerts)], before);
  if (alerts.length === 0) return refusal('not-found', 'none of these alerts is firing');
  const staff = { state, onCall: new OnCallNow(state, now, localTimeIn) };
  if (!canWake(staff, policy)) {
    const why = `the policy ${to} reaches nobody now: nobody is on call in it who has a working channel. Choose another policy, put somebody on call, or repair the channel and send a test`;
    return refusal('conflict', `not reassigned: ${why}`);
  }
  const selected = new Set(alerts);
  let hasUnmutedAlert = false;
  const suppressions = yield* Suppressions.at(target);
  for (const fingerprint of alerts) {
    yield;
    const alert = existing(state.alerts, fingerprint);
    const because = (why: string): ReturnType<typeof refusal> =>
      refusal('conflict', `not reassigned: the alert ${labelsText(alert.labels)} ${why}`);
    if (wouldLowerUrgency(state, alert, policy))
      return because(`pages somebody, and ${to} has low urgency. Choose a policy of high urgency`);
    yield* suppressions.lookInto(alert.labels);
    const causes = suppressions.inRoute(fingerprint, alert.labels, PAGE_ROUTE);
    if (causes.some(({ kind }) => kind === 'silence'))
      return because(`is silenced, so ${to} would not hear of it. End the silence first`);
    // An inhibited alert goes along with its inhibitor, so that it pages the same policy when the inhibition ends.
    if (causes.length > 0 && !causes.some(({ subject }) => selected.has(subject)))
      return because(
        `is inhibited, so ${to} would not hear of it. Reassign the alert that inhibits it, alone or together with this alert`,
      );
    hasUnmutedAlert ||= causes.length === 0;
  }
  if (!hasUnmutedAlert) {
    const why = `these alerts inhibit each other, so ${to} would not hear of them. Correct the inhibition rules first`;
    return refusal('conflict', `not reassigned: ${why}`);
  }
  const fields = { before, to, author: principal.author.toWellFormed(), actor: principal.actor };
  const commands = [
    ...commentCommands(principal, { ...target, alerts }, comment),
    ...commandsFor(alerts, (each) => ({ kind: 'reassign', alerts: each, ...fields })),
  ];
  const { step } = stepAfter(staff, policy, { round: 1, step: 0 }, false);
  const notifies = notifiedBy(staff, policy, step);
  return { ok: true, commands, answer: { reassigned: alerts, to, notifies } };
}
