/** Acknowledges alerts. With `take`, the author also takes over the alerts that somebody else has acknowledged. */

import type { Principal } from '#base/ports/principal.ts';
import type { Acknowledge, Statement } from '#commands/on-call/acks.ts';
import { commandsFor, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';

export type AckTerms = Omit<Statement, 'author'> & Pick<Acknowledge, 'durationMs' | 'take'>;

export function acknowledge(
  principal: Principal,
  target: SelectedAlerts,
  terms: AckTerms,
): Planned {
  const denied = mayAct(principal, terms.take === true ? 'take' : 'acknowledge', target);
  if (denied !== null) return denied;
  const { actor, author } = principal;
  const fields = { author, ...terms, before: target.before, actor };
  const commands = commandsFor(target.alerts, (alerts) => ({ kind: 'ack', alerts, ...fields }));
  return { ok: true, commands };
}
