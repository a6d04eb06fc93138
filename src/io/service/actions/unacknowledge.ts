/** Withdraws the acknowledgements of alerts, including the suspended acknowledgement of an alert in a dip. */

import type { Principal } from '#base/ports/principal.ts';
import { suspendedAck } from '#fold/alerting/on-call/dips.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { ackInForce } from '../queries/on-call/acks.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';

export function* unacknowledge(
  principal: Principal,
  target: SelectedAlerts,
): Interruptible<Planned> {
  const denied = mayAct(principal, 'unacknowledge', target);
  if (denied !== null) return denied;
  const { actor } = principal;
  const { now, state } = target;
  const acknowledged: string[] = [];
  for (const each of target.alerts) {
    const ack = ackInForce(state, now, each) ?? suspendedAck(get(state.alerts, each)?.dip, now);
    if (ack !== undefined) acknowledged.push(each);
    yield;
  }
  if (acknowledged.length === 0)
    return refusal('not-found', `acknowledgement not found: ${target.alerts[0] ?? ''}`);
  const commands = commandsFor(acknowledged, (alerts) => ({ kind: 'unack', alerts, actor }));
  return { ok: true, commands };
}
