/**
 * The clock with which times of senders are compared: the believed clock of the node, so that a
 * step of this machine's own clock makes no point late. Without a leader the last believed clock
 * continues.
 */

import { clientTime } from '../http/modules.ts';
import type { NodeHandle } from '../ports/node.ts';
import type { Clock } from '../ports/system.ts';

export function senderClock(node: Pick<NodeHandle, 'time'>, clock: Clock): Clock {
  return {
    now: () => clientTime(node),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs, task) => clock.after(delayMs, task),
  };
}
