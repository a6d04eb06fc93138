/** Acknowledges alerts. With `take`, the author also takes over the alerts that somebody else has acknowledged. */

import type { Principal } from '#base/ports/principal.ts';
import type { Acknowledge } from '#commands/on-call/acks.ts';
import { commandsFor, refusalIfTooEarly, type Planned, type SelectedAlerts } from './action.ts';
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
    refusalIfTooEarly(state, 'acks', 'an acknowledgement') ??
    (terms.take === true ? refusalIfTooEarly(state, 'ackTakeOvers', 'take') : null);
  if (tooEarly !== null) return tooEarly;
  const fields = { author, ...terms, before, actor };
  const commands = commandsFor(target.alerts, (alerts) => ({ kind: 'ack', alerts, ...fields }));
  return { ok: true, commands };
}
