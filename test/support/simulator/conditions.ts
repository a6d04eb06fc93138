/** Maps the effects of the Raft core and the log messages of a node to rows of the coverage table. */

import { LogFailed } from '../../../src/log/damage.ts';
import { isJoint } from '../../../src/raft/confchange.ts';
import type { Effect } from '../../../src/raft/types.ts';
import type { SimulatedCluster } from './cluster.ts';

type Count = (condition: string) => void;

/** Conditions that only a log message of the node shows. */
const LOGGED = [
  [/^alerts of checks are deferred/, 'alerts of checks deferred'],
  [/^alerts of checks are no longer deferred/, 'alerts of checks no longer deferred'],
  [/^clock differs/, 'clock too wrong to be leader'],
  [/^(?:dead member|votes taken)/, 'silent member replaced or demoted'],
  [/^log damaged/, 'log damaged and quarantined'],
  [/^log damaged.*no snapshot that reaches/, 'log given up without its snapshot'],
  [/^data folder is older than/, 'older data directory detected'],
  [/^snapshot damaged/, 'damaged snapshot quarantined'],
  [/^old log segments deleted/, 'history dropped'],
  [/^torn tail/, 'torn tail cut'],
] as const;

export function countMessage(message: string, count: Count): void {
  for (const [pattern, condition] of LOGGED) if (pattern.test(message)) count(condition);
}

export function countEffect(effect: Effect, count: Count): void {
  switch (effect.type) {
    case 'roleChanged':
      if (effect.role === 'leader') count('leader elected');
      if (effect.role === 'candidate') count('candidate campaigned');
      return;
    case 'persist':
      if (effect.truncateFrom !== undefined) count('entries truncated');
      if (effect.snapshot !== undefined) count('log started after a snapshot');
      return;
    case 'installSnapshot':
      count('snapshot installed');
      return;
    case 'configChanged':
      count(isJoint(effect.confState) ? 'joint configuration' : 'configuration changed');
      if (effect.confState.learners.length > 0) count('learner added');
      return;
    case 'transferEnded':
      count(effect.moved ? 'leadership transferred' : 'transfer given up');
      return;
    case 'readEntries':
      count('old entries read from disk');
      return;
    case 'healed':
    case 'indeterminate':
    case 'sendSnapshot':
    case 'readReady':
      count(effect.type);
      return;
    default:
      return;
  }
}

/** Whether an error that ended a process was caused by its disk: a write failed, or a snapshot is unusable. */
export function isDiskFailure(error: Error & { readonly code?: string }): boolean {
  const isWrite = error instanceof LogFailed || error.code === 'snapshot-write-failed';
  return isWrite || error.message.startsWith('snapshot ');
}

/** Adds the counters of the network and of the receivers to the coverage table. */
export function countTraffic(
  { network, receivers }: SimulatedCluster,
  count: (condition: string, times: number) => void,
): void {
  count('frame cut off', network.counts.cut);
  count('frame doubled', network.counts.doubled);
  count('frame lost', network.counts.dropped);
  count('notification sent', receivers.notifications.length);
  count('notification on a connection that was kept', receivers.reused);
  count('notification on a connection that its receiver was closing', receivers.unread);
  const uncertain = receivers.notifications.filter((each) => each.uncertain).length;
  count('notification marked as a possible duplicate', uncertain);
}
