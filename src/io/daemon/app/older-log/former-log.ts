/**
 * Turns the former log, which this member had before a snapshot from the leader, into copies of the older log.
 *
 * A former segment is deleted only after its committed entries are in a finished copy. After a crash, the files alone
 * show what is left to do.
 */

import { link, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { lastIndexes } from '#log/closed-segment.ts';
import type { FormerSegment } from '#log/former-segments.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import { COPY_MS, type Copies, type Copy } from './copies.ts';
import { SEGMENTS_MAX } from './queries.ts';
import type { FormerOrder, StoredSegment } from './segment.ts';
import type { OwnData } from './serve.ts';

export interface FormerPiece extends FormerSegment {
  /** No later entry of the segment counts. Its committed entries may end earlier. */
  readonly lastIndex: number;
}

/** Where a piece of the log begins. */
export type PieceStart = Pick<Copy, 'firstIndex' | 'previousChain'>;

export interface FormerLogModules {
  readonly copies: Copies;
  readonly storeFormer: (order: FormerOrder) => Promise<StoredSegment | null>;
  /** Awaited before each segment. It rejects to end the copy. */
  readonly rest: () => Promise<void>;
}

export class FormerLog {
  /** The former segments, oldest first, as of the last {@link refresh}. */
  all: readonly FormerPiece[] = [];
  readonly #own: OwnData;
  readonly #modules: FormerLogModules;
  /** The first index that the node's own log had at the last listing. */
  #listedBefore = 0;

  constructor(own: OwnData, modules: FormerLogModules) {
    this.#own = own;
    this.#modules = modules;
  }

  /** Lists the former segments, if the log may have restarted since the last call. */
  async refresh(): Promise<void> {
    const { log } = this.#own;
    const { firstIndex } = log;
    if (firstIndex === this.#listedBefore) return;
    const found = await log.formerSegments();
    const firsts = found.map((segment) => segment.firstIndex);
    const lasts = lastIndexes(firsts, log.firstIndex - 1);
    this.all = found.map((segment, i) => {
      // A segment ends before the next copy. Otherwise retention would delete the newer copies together with the segment.
      const next = this.#modules.copies.all.find((copy) => copy.firstIndex > segment.firstIndex);
      return { ...segment, lastIndex: Math.min(lasts[i] ?? 0, (next?.firstIndex ?? Infinity) - 1) };
    });
    this.#listedBefore = firstIndex;
  }

  async remove(...pieces: readonly FormerPiece[]): Promise<void> {
    const files = new Set(pieces.map(({ file }) => file));
    this.all = this.all.filter(({ file }) => !files.has(file));
    for (const piece of pieces) await rm(this.#pathOf(piece), { force: true });
  }

  /**
   * Makes one copy of the newest former segments, or deletes the newest segment if it has nothing to keep. `own` is the
   * start of the node's own log. If this rejects, the caller must abandon the copy.
   */
  async copyNewest(own: PieceStart, bytesMax: number): Promise<void> {
    const { copies, rest } = this.#modules;
    const [newest, ...older] = this.all.slice(-SEGMENTS_MAX).toReversed();
    if (newest === undefined) return;
    const folder = await copies.begin();
    // A copy may have the segment's entries already, after a crash or after a start of an earlier release.
    const next = copies.all.find(({ lastIndex }) => lastIndex >= newest.firstIndex) ?? own;
    const last = await this.#store(newest, { folder, next, mustJoin: false });
    if (last === null) return copies.abandon().then(() => this.remove(newest));
    const segments: [StoredSegment, ...StoredSegment[]] = [last];
    let { bytes } = newest;
    for (const piece of older) {
      const [first] = segments;
      bytes += piece.bytes;
      const isFull = bytes > bytesMax || last.lastAt - first.firstAt >= COPY_MS;
      if (isFull || piece.sequence !== first.sequence - 1) break;
      await rest();
      const start = { firstIndex: first.from, previousChain: first.chains[first.from - 1] ?? '' };
      const stored = await this.#store(piece, { folder, next: start, mustJoin: true });
      if (stored === null) break;
      segments.unshift(stored);
    }
    // The copy's store stays empty, because the node's own store still has the snapshots of these entries.
    const opened = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
    if (!opened.ok) throw new Error(opened.message);
    await opened.store.close();
    await copies.finish(this.#own.log.identity.clusterId, segments, []);
    await this.remove(newest, ...older.slice(0, segments.length - 1));
  }

  /** Adds the committed entries of a segment to the unfinished copy, as far as they lie before `next`. */
  async #store(
    piece: FormerPiece,
    { folder, mustJoin, next }: { folder: string; next: PieceStart; mustJoin: boolean },
  ): Promise<StoredSegment | null> {
    const from = piece.firstIndex;
    const to = Math.min(piece.lastIndex, next.firstIndex - 1);
    const isTaken = this.#modules.copies.all.some(
      (it) => it.firstIndex <= to && it.lastIndex >= from,
    );
    if (from > to || isTaken || (mustJoin && to < next.firstIndex - 1)) return null;
    const file = path.resolve(folder, 'log', 'segment.tmp');
    if (!(await linkOrCopy(this.#pathOf(piece), file))) return null;
    const points = [
      ...(this.#own.snapshots.heads() ?? []).filter(({ index }) => index >= from && index <= to),
      { index: next.firstIndex - 1, chain: next.previousChain },
    ].map(({ chain, index }) => ({ chain, index }));
    const { clusterId } = this.#own.log.identity;
    const order = { file, from, to, toMin: mustJoin ? to : from, clusterId, points };
    const stored = await this.#modules.storeFormer(order);
    await rm(file, { force: true });
    return stored;
  }

  #pathOf({ file }: FormerSegment): string {
    return path.join(this.#own.dataDirectory, 'log', file);
  }
}

/** Copies the file if its file system cannot link it. Returns false if the file is gone, or lies on a bad sector. */
async function linkOrCopy(source: string, target: string): Promise<boolean> {
  const bytes = await readFile(source).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'EIO') return null;
    throw error;
  });
  if (bytes === null) return false;
  await link(source, target).catch(() => writeFile(target, bytes, { mode: 0o600, flush: true }));
  return true;
}
