/**
 * Fetches one copy from one member: first its segments, then its snapshots.
 *
 * The hash chain must run through all segments into the next newer piece of the log, and each snapshot must name the
 * chain at its index. So a copy can only hold the history that the node's own log continues.
 */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { OlderLogPeers } from '#base/ports/older-log.ts';
import { headOf, type ManifestHead, type SnapshotStore } from '#base/ports/snapshots.ts';
import { decodeCanonical } from '#log/codec.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import { download } from '../journal/fetch.ts';
import { belongsTo, type Copies } from './copies.ts';
import { HASHES_MAX, planSchema, type Plan, type Query } from './queries.ts';
import type { SegmentOrder, StoredSegment } from './segment.ts';

/** Entries that this node lacks, directly before a piece of the log that it has. */
export interface Gap {
  readonly from: number;
  readonly to: number;
  /** About the log time of the entry `to`. */
  readonly toAt: number;
  /** The hash chain at the entry `to` in hex, as the piece after the gap names it. */
  readonly chain: string;
}

export interface FetchModules {
  readonly copies: Copies;
  readonly clusterId: string;
  readonly askOlderLog: OlderLogPeers['askOlderLog'];
  readonly storeSegment: (order: SegmentOrder) => Promise<StoredSegment>;
  /** Awaited before each segment and each batch of chunks. It rejects to end the copy. */
  readonly rest: () => Promise<void>;
}

export class CopyFetcher {
  readonly #member: string;
  readonly #gap: Gap;
  readonly #modules: FetchModules;

  constructor(member: string, gap: Gap, modules: FetchModules) {
    this.#member = member;
    this.#gap = gap;
    this.#modules = modules;
  }

  /** Returns `lacking` if the member lacks the last entry of the gap, and `silent` if it does not answer. */
  async plan(bytesMax: number): Promise<Plan | 'lacking' | 'silent'> {
    const { from, to, toAt } = this.#gap;
    const answer = await this.#ask({ what: 'plan', from, to, toAt, bytesMax }).catch(
      () => undefined,
    );
    if (answer === undefined) return 'silent';
    if (answer === null) return 'lacking';
    const plan = planSchema.parse(JSON.parse(answer.toString()));
    const isInGap = (start: number, i: number): boolean =>
      start > (plan.starts[i - 1] ?? from - 1) && start <= to;
    if (!plan.starts.every(isInGap)) throw new Error('the member offers other entries');
    return plan;
  }

  /** Rejects if the copy is incomplete, damaged or foreign. The caller must then abandon it. */
  async fetch(plan: Plan): Promise<void> {
    const { clusterId, copies } = this.#modules;
    const { chain: lastChain, to: lastIndex } = this.#gap;
    const folder = await copies.begin();
    const segments = await this.#fetchSegments(plan, folder);
    const chains: StoredSegment['chains'] = Object.assign({}, ...segments.map((it) => it.chains));
    if (chains[lastIndex] !== lastChain)
      throw new Error(`entry ${lastIndex} does not lead into the log of this node`);
    const opened = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
    if (!opened.ok) throw new Error(opened.message);
    const snapshots: ManifestHead[] = [];
    try {
      for (const index of plan.snapshots) {
        const head = await this.#fetchSnapshot(opened.store, index, chains[index]);
        if (head !== null) snapshots.push(head);
      }
      // This moves the chunks from LevelDB's log into its tables, which are compressed, and quick to open.
      await opened.store.reclaim();
    } finally {
      await opened.store.close();
    }
    await copies.finish(clusterId, segments, snapshots);
  }

  async #fetchSegments({ snapshots, starts }: Plan, folder: string): Promise<StoredSegment[]> {
    const { clusterId, rest, storeSegment } = this.#modules;
    const file = path.resolve(folder, 'log', 'segment.tmp');
    const segments: StoredSegment[] = [];
    for (const [i, from] of starts.entries()) {
      await rest();
      const to = (starts[i + 1] ?? this.#gap.to + 1) - 1;
      const bytes = await this.#ask({ what: 'segment', index: from });
      if (bytes === null) throw new Error(`the member no longer has entry ${from}`);
      await writeFile(file, bytes, { mode: 0o600, flush: true });
      const before = segments.at(-1);
      const sequence = before === undefined ? null : before.sequence + 1;
      const chainsAt = [from - 1, ...snapshots.filter((index) => index >= from && index < to), to];
      const stored = await storeSegment({ file, from, to, sequence, chainsAt });
      if (!belongsTo(clusterId, stored.clusterId))
        throw new Error(`entry ${from} belongs to the cluster ${stored.clusterId}`);
      if (before !== undefined && before.chains[from - 1] !== stored.chains[from - 1])
        throw new Error(`entry ${from} does not continue the hash chain`);
      segments.push(stored);
    }
    return segments;
  }

  /**
   * Returns null if the member has deleted the snapshot meanwhile, or cannot read it. The copy is still worth having,
   * because a replay then starts from an earlier snapshot.
   */
  async #fetchSnapshot(
    store: SnapshotStore,
    index: number,
    chain: string | undefined,
  ): Promise<ManifestHead | null> {
    const manifest = await this.#ask({ what: 'manifest', index });
    if (manifest === null) return null;
    const received = await store.receive(manifest);
    if (!received.ok) throw new Error(`snapshot ${index} is refused: ${received.problem}`);
    const { incoming } = received;
    if (incoming.manifest.index !== index || incoming.manifest.chain !== chain)
      throw new Error(`snapshot ${index} does not belong to the log`);
    for (let missing = incoming.missing(); missing.length > 0; missing = incoming.missing()) {
      await this.#modules.rest();
      const hashes = missing.slice(0, HASHES_MAX);
      const answer = await this.#ask({ what: 'chunks', index, hashes });
      if (answer === null) return null;
      const chunks = decodeCanonical(answer) as readonly Uint8Array[];
      await incoming.put(chunks.map((bytes, i) => [hashes[i] ?? '', bytes]));
      if (incoming.missing().length === missing.length)
        throw new Error(`the chunks of snapshot ${index} do not match their hashes`);
    }
    await incoming.finishUnread();
    return headOf(incoming.manifest);
  }

  /** Returns null if the member does not have what is asked for. Rejects if it stops answering. */
  async #ask(query: Query): Promise<Buffer | null> {
    const answer = await download(async (offset) => {
      const request = { query: JSON.stringify(query), offset };
      const piece = await this.#modules.askOlderLog(this.#member, request);
      if (piece === null) throw new Error('the member has stopped answering');
      return piece;
    });
    return answer?.bytes ?? null;
  }
}
