/** Asks for the next escalation step of alerts. */

import type { Principal } from '#base/ports/principal.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { nextSteps, type NextSteps } from '../queries/on-call/next-steps.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';
import { commentCommands } from './note.ts';

export function* escalate(
  principal: Principal,
  target: SelectedAlerts,
  comment = '',
): Interruptible<Planned<Extract<NextSteps, { readonly canEscalate: true }>>> {
  const denied = mayAct(principal, 'escalate', target);
  if (denied !== null) return denied;
  const next = yield* nextSteps(target, target.alerts, target.before);
  if (!next.canEscalate) {
    const isMissing = next.obstacle === 'not firing' || next.obstacle === 'no policy';
    return refusal(isMissing ? 'not-found' : 'conflict', `not escalated: ${next.why}`);
  }
  const fields = { before: target.before, author: principal.author, actor: principal.actor };
  const commands = commandsFor(next.alerts, (alerts) => ({ kind: 'escalate', alerts, ...fields }));
  return {
    ok: true,
    commands: [...commentCommands(principal, target, comment), ...commands],
    ...next,
  };
}
