/**
 * Serves this node's own log and its copies to the other members. It sends files as they are, and folds nothing. It
 * holds one answer in memory for each asking member.
 */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import { JOURNAL_PIECE_BYTES } from '#base/ports/journal-copies.ts';
import type { OlderLogPiece, OlderLogRequest } from '#base/ports/older-log.ts';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import type { Clock } from '#base/ports/system.ts';
import { encodeWire } from '#log/codec.ts';
import type { Log } from '#log/log.ts';
import { segmentFileName, sortSegments } from '#log/segment-file.ts';
import { readLevel } from '#storage/snapshots/leveldb/reader.ts';
import { readChunk, readManifestBytes } from '#storage/snapshots/read.ts';
import { firstOfSlots } from '../../node/storage/thinning.ts';
import { COPY_MS, type Copies, type Copy } from './copies.ts';
import { querySchema, SEGMENTS_MAX, type Plan, type Query } from './queries.ts';

/** A copy gets the first snapshot of each period of this length. A member keeps its own older snapshots no closer. */
const SNAPSHOT_MS = HOUR_MS / 2;
/** No further chunk is added to an answer of this size. */
const CHUNKS_BYTES = 1024 * 1024;
/** An answer is forgotten once its member has not asked for this long. */
const IDLE_MS = 10_000;
const NOTHING = new Uint8Array(0);

export interface OwnData {
  readonly dataDirectory: string;
  readonly log: Omit<Log, 'append' | 'prune'>;
  readonly snapshots: Pick<SnapshotStore, 'chunk' | 'heads' | 'list' | 'manifestBytes'>;
}

/** A segment of the node's own log, or a whole copy. */
type Part = Pick<Copy, 'bytes' | 'firstIndex' | 'lastIndex'> &
  ({ readonly file: string } | Pick<Copy, 'firstAt' | 'folder'>);

interface Answer {
  readonly query: string;
  readonly bytes: Uint8Array;
  readonly cancelExpiry: () => void;
}

export class OlderLogServer {
  readonly #own: OwnData;
  readonly #copies: Copies;
  readonly #clock: Clock;
  readonly #answers = new Map<string, Answer>();

  constructor(own: OwnData, copies: Copies, clock: Clock) {
    this.#own = own;
    this.#copies = copies;
    this.#clock = clock;
  }

  /** Never rejects. Calls for the same member must not overlap. */
  async serve(member: string, { offset, query }: OlderLogRequest): Promise<OlderLogPiece> {
    const held = this.#answers.get(member);
    held?.cancelExpiry();
    const bytes =
      offset > 0 && held?.query === query
        ? held.bytes
        : ((await this.#answer(query).catch(() => null)) ?? NOTHING);
    const cancelExpiry = this.#clock.after(IDLE_MS, () => this.#answers.delete(member));
    this.#answers.set(member, { query, bytes, cancelExpiry });
    return { size: bytes.length, bytes: bytes.subarray(offset, offset + JOURNAL_PIECE_BYTES) };
  }

  async #answer(text: string): Promise<Uint8Array | null> {
    const query = querySchema.parse(JSON.parse(text));
    switch (query.what) {
      case 'plan':
        return this.#plan(query).then((plan) => plan && Buffer.from(JSON.stringify(plan)));
      case 'segment':
        return this.#segment(query.index);
      case 'manifest':
        return this.#withStore(query.index, (store) => store.manifestBytes(query.index));
      case 'chunks':
        return this.#withStore(query.index, (store) => chunksOf(store, query.hashes));
    }
  }

  /** Returns the parts of the log that this node has, oldest first. */
  #parts(): readonly Part[] {
    const segments = this.#own.log.segments();
    return [...this.#copies.all, ...segments.filter((each) => each.firstIndex <= each.lastIndex)];
  }

  /**
   * Chooses the parts of one copy, going back from the entry `to`. Returns null if this node lacks that entry.
   *
   * A copy of this node is never split, and is joined with newer parts only if they fit into one hour together. So the
   * number of copies does not grow when many members come and go, and large copies are passed on as they are.
   */
  async #plan(query: Extract<Query, { what: 'plan' }>): Promise<Plan | null> {
    const { bytesMax, from, to, toAt } = query;
    const { good } = await this.#own.snapshots.list();
    const known = [...this.#copies.all.flatMap((copy) => copy.snapshots), ...good]
      .filter(({ index }) => index < to)
      .sort((a, b) => a.index - b.index);
    const fullUpTo = known.findLast(({ at }) => at <= toAt - COPY_MS)?.index ?? -1;
    let first = to + 1;
    let bytes = 0;
    const starts: number[] = [];
    for (const part of this.#parts().toReversed()) {
      if (part.firstIndex >= first) continue;
      if (part.lastIndex < first - 1) break;
      const added = (await filesOf(part, this.#own.dataDirectory))
        .filter(({ firstIndex }) => firstIndex < first)
        .map(({ firstIndex }) => Math.max(from, firstIndex));
      const isTooMuch =
        bytes + part.bytes > bytesMax ||
        starts.length + added.length > SEGMENTS_MAX ||
        ('firstAt' in part && part.firstAt < toAt - COPY_MS);
      if (starts.length > 0 && isTooMuch) break;
      starts.unshift(...new Set(added));
      [first, bytes] = [Math.max(from, part.firstIndex), bytes + part.bytes];
      if (first === from || first - 1 <= fullUpTo) break;
    }
    const [start, ...later] = starts;
    if (start === undefined) return null;
    const inside = known.filter(({ index }) => index >= first - 1);
    const snapshots = firstOfSlots(inside, SNAPSHOT_MS).map(({ index }) => index);
    return { starts: [start, ...later], snapshots, bytes };
  }

  async #segment(index: number): Promise<Uint8Array | null> {
    const part = this.#parts().findLast(({ firstIndex }) => firstIndex <= index);
    const files = part === undefined ? [] : await filesOf(part, this.#own.dataDirectory);
    const found = files.findLast(({ firstIndex }) => firstIndex <= index);
    return found === undefined ? null : readFile(found.file);
  }

  /** Calls `use` with the store that has the snapshot `index`. */
  async #withStore(
    index: number,
    use: (store: Pick<SnapshotStore, 'chunk' | 'manifestBytes'>) => Promise<Uint8Array | null>,
  ): Promise<Uint8Array | null> {
    const copy = this.#copies.all.find((each) => each.snapshots.some((it) => it.index === index));
    if (copy === undefined) return use(this.#own.snapshots);
    const level = await readLevel(path.join(copy.folder, 'snapshots'));
    if (level === null) return null;
    return use({
      manifestBytes: (wanted) => readManifestBytes(level, wanted),
      chunk: (hash) => readChunk(level, hash),
    }).finally(() => level.close());
  }
}

/** Returns the segment files of a part, oldest first. */
async function filesOf(
  part: Part,
  dataDirectory: string,
): Promise<readonly { readonly file: string; readonly firstIndex: number }[]> {
  if ('file' in part) return [{ ...part, file: path.join(dataDirectory, 'log', part.file) }];
  const folder = path.join(part.folder, 'log');
  const { names } = sortSegments(await readdir(folder));
  return names.map((name) => ({ ...name, file: path.join(folder, segmentFileName(name)) }));
}

/** Returns the encoded list of the first chunks of `hashes`, or null if a chunk is missing or damaged. */
async function chunksOf(
  store: Pick<SnapshotStore, 'chunk'>,
  hashes: readonly string[],
): Promise<Uint8Array | null> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for (const hash of hashes) {
    const chunk = await store.chunk(hash);
    if (chunk === null) return null;
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= CHUNKS_BYTES) break;
  }
  return encodeWire(chunks);
}
