/**
 * Provides the clock with which senders' timestamps are compared. It is the node's believed clock, so a jump of this
 * machine's own clock does not make readings late. Without a leader, the last believed clock keeps running.
 */

import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import { clientTime } from '../http/modules.ts';

export function senderClock(node: Pick<NodeHandle, 'time'>, clock: Clock): Clock {
  return {
    now: () => clientTime(node),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs, task) => clock.after(delayMs, task),
  };
}
