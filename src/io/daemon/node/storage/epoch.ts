/**
 * Recovers from the permanent loss of a majority, by continuing one member's log as a single-node cluster.
 *
 * All entries on this disk are kept, even entries not known to be committed, because some of them may have been
 * acknowledged. Members of the old cluster are refused afterwards, because the cluster id has changed.
 */

import { decodeBatch } from '#log/codec.ts';
import { nextEpoch } from '#log/epoch.ts';
import type { Log } from '#log/log.ts';
import { EMPTY_CONFIG, encodeConfState } from '#raft/confchange.ts';
import { entryTypeOf, toLogEntry } from '../consensus/entries.ts';

export interface ForkedCluster {
  readonly clusterId: string;
  /** The index of the last entry of the old cluster. */
  readonly lastIndex: number;
  /** The log time of the last command, in epoch milliseconds. Null if none of the last entries holds a command. */
  readonly lastAt: number | null;
}

/** How many entries at the end of the log are searched for that time. */
const ENTRIES_READ = 1_000;

/**
 * Moves the log of cluster `before` to the next epoch, with this node as the only voter. It also completes a fork that
 * a crash interrupted. The change is durable when the promise resolves, and the log must then be reopened.
 */
export async function forkAsSingleNode(log: Log, before: string): Promise<ForkedCluster> {
  const { nodeId } = log.identity;
  const { lastIndex } = log;
  const recovered = { clusterId: nextEpoch(before), lastIndex, lastAt: await lastTime(log) };
  if (log.identity.clusterId !== recovered.clusterId) await log.beginEpoch(recovered.clusterId);
  const term = Math.max(log.hardState.term, log.lastTerm) + 1;
  const index = lastIndex + 1;
  // If the process crashed right after writing this entry, it is written a second time, which is harmless.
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
