/**
 * Adapts a recorded acknowledgement, or a request for the next step, for the second fold (B), in which its alerts may
 * have begun to fire at a different time.
 */

import type { Acknowledge, Escalate, Reassign } from '#commands/on-call/acks.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

/**
 * Returns the acknowledgement for B. An alert that the author acknowledged in the record is also acknowledged in B if
 * it fires there, even if it began later. `after` is the recorded state after the command.
 */
export function ackInB(
  command: Acknowledge,
  { after, b }: { readonly after: State; readonly b: State },
): Acknowledge {
  const { alerts, author, before } = command;
  const covers = (key: string, index: number): boolean =>
    isOccurrenceBefore(get(b.alerts, key), index);
  const wasTaken = (key: string): boolean => get(after.acks, key)?.author === author;
  const isLater = (key: string): boolean =>
    wasTaken(key) && covers(key, Infinity) && !covers(key, before);
  if (!alerts.some(isLater)) return command;
  const meant = alerts.filter((key) => wasTaken(key) || covers(key, before));
  return { ...command, alerts: meant, before: Number.MAX_SAFE_INTEGER };
}

/**
 * Returns the request for the next step, or a reassignment, for B. An alert that the request covered in the record is also escalated in B
 * if it fires there, even if it began later. `a` is the recorded state before the command.
 */
export function escalateInB<Request extends Escalate | Reassign>(
  command: Request,
  { a, b }: { readonly a: State; readonly b: State },
): Request {
  const covers = ({ alerts }: State, key: string, index = command.before): boolean =>
    isOccurrenceBefore(get(alerts, key), index);
  const isLater = (key: string): boolean =>
    covers(a, key) && covers(b, key, Infinity) && !covers(b, key);
  if (!command.alerts.some(isLater)) return command;
  const meant = command.alerts.filter((key) => covers(a, key) || covers(b, key));
  return { ...command, alerts: meant, before: Number.MAX_SAFE_INTEGER };
}
