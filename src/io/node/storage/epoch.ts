/**
 * Recovery after the permanent loss of a majority: the log of one member continues as that of a
 * cluster of one.
 *
 * Promise: all entries on this disk are kept, also those that were not known to be committed,
 * because some of them may have been acknowledged; members of the old cluster are refused, because
 * the cluster id differs.
 */

import { decodeBatch } from '../../../log/codec.ts';
import { nextEpoch } from '../../../log/epoch.ts';
import type { Log } from '../../../log/log.ts';
import { EMPTY_CONFIG, encodeConfState } from '../../../raft/confchange.ts';
import { entryTypeOf, toLogEntry } from '../consensus/entries.ts';

export interface ForkedCluster {
  readonly clusterId: string;
  /** The last entry of the old cluster. */
  readonly lastIndex: number;
  /** Its log time in epoch milliseconds; null when none of the last entries has one. */
  readonly lastAt: number | null;
}

/** How many entries from the end are looked at for the time. */
const ENTRIES_READ = 1_000;

/**
 * Makes the log of cluster `before` that of the next epoch, and completes what an earlier process
 * began. Durable when it resolves. The log must then be opened again.
 */
export async function forkAsSingleNode(log: Log, before: string): Promise<ForkedCluster> {
  const { nodeId } = log.identity;
  const { lastIndex } = log;
  const recovered = { clusterId: nextEpoch(before), lastIndex, lastAt: await lastTime(log) };
  if (log.identity.clusterId !== recovered.clusterId) await log.beginEpoch(recovered.clusterId);
  const term = Math.max(log.hardState.term, log.lastTerm) + 1;
  const index = lastIndex + 1;
  // Written twice when a process ended right after it, which changes nothing.
  const confState = { ...EMPTY_CONFIG, voters: [nodeId] };
  const first = { term, index, type: 'config', data: encodeConfState(confState) } as const;
  await log.append({
    hardState: { term, vote: null, commit: index },
    entries: [toLogEntry(first)],
  });
  return recovered;
}

async function lastTime(log: Log): Promise<number | null> {
  let at: number | null = null;
  const from = Math.max(log.firstIndex, log.lastIndex - ENTRIES_READ + 1);
  for await (const entry of log.read(from, log.lastIndex)) {
    if (entryTypeOf(entry) === 'command') ({ at } = decodeBatch(entry.data));
  }
  return at;
}
