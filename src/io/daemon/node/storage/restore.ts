/**
 * Restores the projection and the Raft core at startup, from the newest valid snapshot and the tail of the log.
 *
 * A snapshot is used only if the log has the same chain hash at the snapshot's index. A log that ends before its
 * snapshot has lost acknowledged entries, and is refused. The only exception is a snapshot received from the leader, if
 * the process stopped before it could restart the log after that snapshot.
 */

import type { LoadedSnapshot, Manifest } from '#base/ports/snapshots.ts';
import type { PeerAddress } from '#base/ports/transport.ts';
import { Projection } from '#fold/projection.ts';
import { decodeBatch } from '#log/codec.ts';
import type { Log } from '#log/log.ts';
import { emptyDisk } from '#raft/bootstrap.ts';
import { decodeConfState, EMPTY_CONFIG, encodeConfState } from '#raft/confchange.ts';
import type { ConfigAt, Restored, TermRun } from '#raft/types.ts';
import type { Build } from '#state/reducers.ts';
import { entryTypeOf, toLogEntry } from '../consensus/entries.ts';

export interface StartPoint {
  readonly projection: Projection;
  readonly restored: Restored;
  /** The index and log time up to which the projection is already folded. */
  readonly appliedIndex: number;
  readonly appliedAt: number;
  /**
   * The addresses that members announced in the tail of the log. Those entries may be uncommitted, but are good enough
   * to find the members.
   */
  readonly hints: readonly PeerAddress[];
}

/**
 * The advice in errors about an inconsistent data directory. It never suggests restoring a single folder, which would
 * not match the other folders.
 */
export const START_ANEW =
  'Start with an empty data directory: a member with --join, a node alone with `tocsin restore`.';

export type RestoreResult =
  | { readonly ok: true; readonly start: StartPoint }
  | {
      readonly ok: false;
      readonly code: 'log-behind-snapshot' | 'snapshot-of-other-log' | 'no-base';
      readonly message: string;
    };

/** Writes the first Raft configuration of a new cluster, with this node as its only member. */
export async function beginCluster(log: Log): Promise<void> {
  const confState = { ...EMPTY_CONFIG, voters: [log.identity.nodeId] };
  const first = { term: 1, index: 1, type: 'config', data: encodeConfState(confState) } as const;
  const hardState = { term: 1, vote: null, commit: 1 };
  await log.append({ hardState, entries: [toLogEntry(first)] });
}

/** Checks that `snapshot` and `log` match, and returns the point from which the node starts. */
export async function restore(
  snapshot: LoadedSnapshot,
  log: Log,
  build?: Build,
): Promise<RestoreResult> {
  const { manifest, state } = snapshot;
  if (manifest !== null && snapshot.isReceived) await restartLogAfter(manifest, log);
  const problem =
    manifest === null
      ? baseProblem(log, snapshot)
      : await manifestProblem(manifest, log, snapshot.problems);
  if (problem !== null) return problem;
  const appliedIndex = manifest?.index ?? 0;
  const term = manifest?.term ?? 0;
  const tail = await readTail(log, appliedIndex);
  const base = manifest?.config ?? firstConfig(log, tail);
  const restored: Restored = {
    hardState: log.hardState,
    configs: [base, ...tail.configs],
    compacted: { index: appliedIndex, term },
    lastIndex: log.lastIndex,
    terms: runsAfter(log, appliedIndex),
    snapshot: manifest === null ? null : { index: appliedIndex, term, config: base },
    appliedIndex,
    damaged: log.isHealing,
  };
  const projection = new Projection(state, build);
  const { hints } = tail;
  return {
    ok: true,
    start: { projection, restored, appliedIndex, appliedAt: manifest?.at ?? 0, hints },
  };
}

/** Restarts the log after a received snapshot, if the process stopped before it could do so. */
async function restartLogAfter(manifest: Manifest, log: Log): Promise<void> {
  const { index, term } = manifest;
  const chain = log.lastIndex >= index ? await log.chainAt(index) : undefined;
  if (index <= log.hardState.commit || (chain !== undefined && hex(chain) === manifest.chain))
    return;
  const { hardState } = log;
  const vote = hardState.term < term ? null : hardState.vote;
  await log.append({
    restartAfter: { index, term, chain: bytesOfHex(manifest.chain) },
    hardState: { term: Math.max(term, hardState.term), vote, commit: index },
    entries: [],
  });
}

interface TailFacts {
  readonly configs: readonly ConfigAt[];
  readonly hints: readonly PeerAddress[];
}

/**
 * Reads the Raft configurations and member addresses from the entries after the snapshot. The node needs them before it
 * folds any entry.
 */
async function readTail(log: Log, appliedIndex: number): Promise<TailFacts> {
  const configs: ConfigAt[] = [];
  const addresses = new Map<string, string>();
  if (log.lastIndex > appliedIndex) {
    for await (const entry of log.read(appliedIndex + 1, log.lastIndex)) {
      const { index, data } = entry;
      const type = entryTypeOf(entry);
      if (type === 'config') configs.push({ index, confState: decodeConfState(data) });
      if (type !== 'command') continue;
      for (const command of decodeBatch(data).commands) {
        if (command.kind === 'member') addresses.set(command.node, command.peer);
      }
    }
  }
  return { configs, hints: [...addresses].map(([nodeId, address]) => ({ nodeId, address })) };
}

/**
 * Returns the Raft configuration that applies before the log's first `config` entry, which is normally empty. A
 * non-empty log without such an entry was written by a build without clusters, so this node is its only voter.
 */
function firstConfig(log: Log, { configs }: TailFacts): ConfigAt {
  const isAlone = configs.length === 0 && log.lastIndex > 0;
  const [first] = emptyDisk(isAlone ? [log.identity.nodeId] : []).configs;
  return first ?? { index: 0, confState: EMPTY_CONFIG };
}

function baseProblem(log: Log, { problems }: LoadedSnapshot): RestoreResult | null {
  return log.firstIndex <= 1 ? null : noBase(log, problems);
}

function noBase(log: Log, problems: readonly string[]): RestoreResult {
  return {
    ok: false,
    code: 'no-base',
    message:
      `the log begins at index ${log.firstIndex} and no snapshot that reaches up to it can be read` +
      `${problems.length === 0 ? '' : `: ${problems.join('; ')}`}. ` +
      START_ANEW,
  };
}

async function manifestProblem(
  manifest: Manifest,
  log: Log,
  problems: readonly string[],
): Promise<RestoreResult | null> {
  const { index } = manifest;
  if (index < log.firstIndex - 1) return noBase(log, problems);
  if (log.lastIndex < index) {
    return {
      ok: false,
      code: 'log-behind-snapshot',
      message:
        `the snapshot is at index ${index} but the log ends at ${log.lastIndex}: acknowledged ` +
        `entries are missing. ${START_ANEW}`,
    };
  }
  const chain = await log.chainAt(index);
  if (chain === undefined || hex(chain) === manifest.chain) return null;
  return {
    ok: false,
    code: 'snapshot-of-other-log',
    message:
      `the snapshot at index ${index} was taken of another log (chain ${manifest.chain.slice(0, 12)}, ` +
      `here ${hex(chain).slice(0, 12)}). Do not mix folders of two data directories.`,
  };
}

/** Returns the runs of terms for the entries after `index`. Empty if the snapshot covers the whole log. */
function runsAfter(log: Log, index: number): readonly TermRun[] {
  if (log.lastIndex <= index) return [];
  const runs = log.termRuns();
  const first = runs.findLastIndex((run) => run.from <= index + 1);
  return runs
    .slice(Math.max(0, first))
    .map(({ term, from }) => ({ term, from: Math.max(from, index + 1) }));
}

export function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export function bytesOfHex(text: string): Uint8Array {
  return Uint8Array.from(text.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16));
}
