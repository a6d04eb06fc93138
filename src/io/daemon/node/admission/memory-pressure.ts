/**
 * Derives the level of memory pressure from the heaps of all voters. Each voter holds the whole state, so free memory
 * on the leader is not enough.
 *
 * - From 80 % on any voter, new series are refused. Known series are still updated.
 * - From 85 % a node refuses all input, because a process with a full heap crashes, and crashes again after a restart.
 * - The other nodes then refuse new alerts only if they have no majority without that node. A minority may crash, but
 *   must not stop the alerting.
 * - If the heap limit is soft, a node refuses only new rows at 85 %, and all input at 100 %. Until then, firing alerts
 *   are still refreshed and resolved.
 */

import type { Logger } from '#base/ports/system.ts';

/** `short`: new series are refused. `full`: all new rows are refused. `critical`: this node refuses all input. */
export type MemoryPressure = 'ample' | 'short' | 'full' | 'critical';

/** The thresholds, as a percentage of the heap in use after a full garbage collection. */
export const SHORT_PERCENT = 80;
export const CRITICAL_PERCENT = 85;
const SOFT_CRITICAL_PERCENT = 100;
/**
 * Hysteresis: usage must fall this far below the threshold to end the pressure, so that the level does not change with
 * each collection.
 */
const RELIEF_PERCENT = 3;
/**
 * The hysteresis of `full` and `critical`. It is smaller because a flood of new series ends slightly above 80 %, and
 * alerts must be accepted at that level.
 */
const CRITICAL_RELIEF_PERCENT = 1;

export interface MemberHeap {
  readonly name: string;
  readonly heapPercent: number;
}

export interface PeerHeaps {
  readonly fullest: MemberHeap;
  /** The heap usage of the fullest other voter in the majority that has the most free memory. */
  readonly quorumPercent: number;
}

export function peerHeapsOf(others: readonly MemberHeap[], voters: number): PeerHeaps {
  const sorted = others.toSorted((a, b) => a.heapPercent - b.heapPercent);
  const quorum = sorted.slice(0, Math.floor(voters / 2));
  return { fullest: fullestOf(sorted), quorumPercent: fullestOf(quorum).heapPercent };
}

export function fullestOf(heaps: readonly MemberHeap[]): MemberHeap {
  const none = { name: '', heapPercent: 0 };
  return heaps.reduce((a, b) => (b.heapPercent > a.heapPercent ? b : a), none);
}

export function nextPressure(
  last: MemoryPressure,
  own: number,
  peers: PeerHeaps,
  isLimitSoft = false,
): MemoryPressure {
  const critical = isLimitSoft ? SOFT_CRITICAL_PERCENT : CRITICAL_PERCENT;
  const criticalFrom = critical - (last === 'critical' ? CRITICAL_RELIEF_PERCENT : 0);
  const fullFrom = CRITICAL_PERCENT - (last === 'full' ? CRITICAL_RELIEF_PERCENT : 0);
  const shortFrom = SHORT_PERCENT - (last === 'ample' ? 0 : RELIEF_PERCENT);
  if (own >= criticalFrom) return 'critical';
  if (Math.max(peers.quorumPercent, isLimitSoft ? own : 0) >= fullFrom) return 'full';
  return Math.max(own, peers.fullest.heapPercent) >= shortFrom ? 'short' : 'ample';
}

/** Logs a new level of pressure with the usage of the fullest heap. Names that member unless it is this node. */
export function logPressure(
  logger: Logger,
  pressure: MemoryPressure,
  own: number,
  { name, heapPercent }: MemberHeap,
): void {
  const fields = {
    ...(own >= heapPercent ? { heapPercent: own } : { heapPercent, member: name }),
    hint: 'raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container, or lower max_series and max_alerts',
  };
  switch (pressure) {
    case 'ample':
      return logger.info('memory pressure ended: all input is accepted');
    case 'short':
      return logger.warn('memory is short: new series are refused', fields);
    case 'full':
      return logger.error(
        'memory of a member is nearly full: new alerts and silences are refused',
        fields,
      );
    case 'critical':
      return logger.error('memory is nearly full: all input is refused', fields);
  }
}
