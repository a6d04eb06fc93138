/**
 * Creates the data directory of a single-node cluster from a backup.
 *
 * The cluster gets the next epoch, so members of the old cluster are refused and cannot continue beside it. At its first
 * start, the node therefore checks that no such member runs: see `../cluster/restored-start.ts`.
 */

import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { nextEpoch } from '#log/epoch.ts';
import { openLog } from '#log/open-log.ts';
import { createSegment } from '#log/segment-file.ts';
import { EMPTY_CONFIG, encodeConfState } from '#raft/confchange.ts';
import type { AccountRow, TokenRow } from '#service/api/people/accounts.ts';
import { accountRows, tokenRows } from '#service/queries/accounts.ts';
import type { KeptState } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { stateFrom, type StatePage } from '#state/tables/snapshot-pages.ts';
import { BackupDamaged, type BackupHead } from '#storage/disk/backup-format.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { createRealDisk } from '#storage/disk/real-disk.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import { toLogEntry } from '../../node/consensus/entries.ts';
import { NodeFile } from './node-file.ts';
import { WITNESS_FOLDER } from './storage.ts';

export interface RestoredCluster {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly index: number;
  readonly accounts: readonly AccountRow[];
  readonly tokens: readonly TokenRow[];
}

/** Writes the data into `folder`, which must be empty. Throws {@link BackupDamaged} or an error of the file system. */
export async function createRestoredCluster(
  folder: string,
  head: BackupHead,
  pages: readonly StatePage[],
): Promise<RestoredCluster> {
  const { at, index, reducerVersion, term } = head;
  const nodeId = randomUUID();
  const clusterId = nextEpoch(head.clusterId);
  const confState = { ...EMPTY_CONFIG, voters: [nodeId] };
  // Start a new hash chain, because the backup does not contain the old log's chain.
  const chain = nodeDigest.sha256(new TextEncoder().encode(`${clusterId} ${nodeId} ${index}`));
  const store = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
  if (!store.ok) throw new Error(store.message);
  const state = stateOf(pages);
  await store.store.save(state, {
    reducerVersion,
    clusterId,
    index,
    term,
    at,
    chain: Buffer.from(chain).toString('hex'),
    config: { index: 0, confState },
  });
  await store.store.close();

  const witness = path.join(folder, WITNESS_FOLDER);
  const modules = {
    disk: await createRealDisk({ directory: path.join(folder, 'log') }),
    witness: await createRealDisk({ directory: witness }),
    digest: nodeDigest,
    compressor: brotliCompressor,
  };
  const segment = await createSegment(
    {
      clusterId,
      nodeId,
      sequence: 1,
      begunBy: 'snapshot',
      previous: { index, term, chain },
      keptFrom: index + 1,
      hardState: { term, vote: null, commit: index },
      isHealing: false,
    },
    modules,
  );
  await segment.close();
  const opened = await openLog(
    { clusterId, nodeId, create: false, verifyFrom: index + 1 },
    modules,
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  const first = {
    term: term + 1,
    index: index + 1,
    type: 'config',
    data: encodeConfState(confState),
  } as const;
  await opened.log.append({
    hardState: { term: term + 1, vote: null, commit: index + 1 },
    entries: [toLogEntry(first)],
  });
  await opened.log.close();
  const file = await NodeFile.open(
    { directory: folder, copies: witness },
    { nodeId, starts: Date.now() },
  );
  await file.change({ clusterId, isRestored: true });
  const accounts = runToCompletion(accountRows(state, Date.now()));
  const tokens = runToCompletion(tokenRows(state, Date.now()));
  return { clusterId, nodeId, index, accounts, tokens };
}

function stateOf(pages: readonly StatePage[]): KeptState {
  try {
    return stateFrom(pages);
  } catch (error) {
    throw new BackupDamaged((error as Error).message);
  }
}
