/** Acknowledges alerts. With `take`, the author also takes over the alerts that somebody else has acknowledged. */

import type { Acknowledge } from '../../../commands/on-call/acks.ts';
import { ruleRefusal } from '../../../projections/fold/state/fold-rules.ts';
import type { Principal } from '../../base/ports/principal.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';

export type AckTerms = Pick<Acknowledge, 'comment' | 'durationMs' | 'take'>;

export function acknowledge(
  principal: Principal,
  target: SelectedAlerts,
  terms: AckTerms,
): Planned {
  const denied = mayAct(principal, terms.take === true ? 'take' : 'acknowledge', target);
  if (denied !== null) return denied;
  const [{ actor, author }, { before, state }] = [principal, target];
  const tooEarly =
    ruleRefusal(state, 'acks', 'an acknowledgement') ??
    (terms.take === true ? ruleRefusal(state, 'ackTakeOvers', 'take') : null);
  if (tooEarly !== null) return refusal('conflict', tooEarly);
  const fields = { author, ...terms, before, actor };
  const commands = commandsFor(target.alerts, (alerts) => ({ kind: 'ack', alerts, ...fields }));
  return { ok: true, commands };
}
