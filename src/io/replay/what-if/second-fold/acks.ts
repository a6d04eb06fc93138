/** A recorded acknowledgement in the second fold, where its alerts may have begun to fire at another time. */

import type { Acknowledge } from '../../../../commands/acks.ts';
import { isOccurrenceBefore } from '../../../../projections/on-call/acks.ts';
import type { State } from '../../../../projections/state.ts';
import { get } from '../../../../projections/store/table.ts';

/** What its author took in the record is taken in B too, if it fires there. `after` is the recorded state after it. */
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
