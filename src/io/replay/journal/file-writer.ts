/**
 * Writes one file of the journal.
 *
 * Each flush appends a small uncompressed chunk, called a block. From time to time, one compressed chunk replaces the
 * blocks, so that the open file is as quick to read as a closed file. That happens in a copy, which is then renamed:
 * neither a reader nor a crash ever meets a file that has lost records.
 */

import { constants } from 'node:fs';
import { appendFile, copyFile, mkdir, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import {
  ChunkBuilder,
  decodeFrame,
  type ChunkHeader,
  type EncodedItem,
  type Reach,
} from './chunks.ts';
import { encodeHead, fileNameOf, HEAD_BYTES, type Head } from './files.ts';
import { isInDayAllowance } from './sections.ts';

/** The size of a chunk before compression. It bounds the memory of the writer, and the time to encode a section. */
export const CHUNK_BYTES_MAX = 2 * 1024 * 1024;
/** The blocks are compressed once there are this many, or once they take this many bytes. */
const BLOCKS_MAX = 600;
const BLOCK_BYTES_MAX = 512 * 1024;

export class FileWriter {
  readonly head: Head;
  /** The size of the file without its blocks. */
  packedBytes = HEAD_BYTES;
  readonly #folder: string;
  readonly #path: string;
  /** The end of the chunks that never change again; 0 until the file exists. */
  #sealedBytes = 0;
  /** The bytes outside of the day's allowance: in the sealed chunks, and in the compressed chunk after them. */
  #exemptBytes = { sealed: 0, packed: 0 };
  /** All items after the sealed chunks. */
  #chunk = new ChunkBuilder();
  /** The items that are not on disk yet. */
  #unwritten: EncodedItem[] = [];
  #blocks = 0;
  /** The estimated size of the blocks and of the unwritten items. */
  #blockBytes = 0;
  #amendsFrom: number | undefined;
  /** Whether the head on disk lacks the present `#amendsFrom`. Readers would then miss an amendment in a block. */
  #isHeadStale = false;

  constructor(folder: string, head: Head) {
    this.head = head;
    this.#folder = folder;
    this.#path = path.join(folder, fileNameOf(head, true));
  }

  /** The part of `packedBytes` that counts towards the allowance of the file's day. */
  get allowanceBytes(): number {
    return this.packedBytes - this.#exemptBytes.sealed - this.#exemptBytes.packed;
  }

  /** Whether {@link seal} must be called before the next item. */
  get isFull(): boolean {
    return this.#chunk.bytes >= CHUNK_BYTES_MAX;
  }

  add(item: EncodedItem): void {
    this.#chunk.add(item);
    this.#blockBytes += item.json.length;
    if (this.#blockBytes < BLOCK_BYTES_MAX) this.#unwritten.push(item);
  }

  /** Records that the file has an amendment of an incident that began at `startedAt`. */
  markAmendment(startedAt: number): void {
    if (startedAt < (this.#amendsFrom ?? Infinity))
      [this.#amendsFrom, this.#isHeadStale] = [startedAt, true];
  }

  /** Makes the items up to `reach` visible to readers. `counts` has the counts at that entry. */
  async flush(reach: Reach, counts: EncodedItem): Promise<void> {
    if (this.#isHeadStale || this.#blocks >= BLOCKS_MAX || this.#blockBytes >= BLOCK_BYTES_MAX) {
      this.#chunk.add(counts);
      return this.#pack(reach, true);
    }
    const block = new ChunkBuilder();
    for (const item of [...this.#unwritten.splice(0), counts]) block.add(item);
    this.#blocks++;
    // Without O_CREAT, the write fails if somebody has deleted the file.
    const flag = constants.O_WRONLY | constants.O_APPEND;
    await appendFile(this.#path, await block.encode(reach, false), { flag });
  }

  /** Compresses the items so far into a chunk that never changes again. */
  async seal(reach: Reach): Promise<void> {
    await this.#pack(reach, true);
    this.#sealedBytes = this.packedBytes;
    this.#exemptBytes = { sealed: this.packedBytes - this.allowanceBytes, packed: 0 };
    this.#chunk = new ChunkBuilder();
  }

  async close(reach: Reach, counts: EncodedItem): Promise<void> {
    this.#chunk.add(counts);
    await this.#pack(reach, false);
    await rm(this.#path, { force: true });
  }

  async #pack(reach: Reach, isOpen: boolean): Promise<void> {
    const chunk = await this.#chunk.encode(reach, true);
    const offset = Math.max(HEAD_BYTES, this.#sealedBytes);
    const head = {
      ...this.head,
      amendsFrom: this.#amendsFrom,
      reach,
      bytes: offset + chunk.length,
    };
    const copy = `${this.#path}.tmp`;
    try {
      if (this.#sealedBytes === 0) await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      else await copyFile(this.#path, copy, constants.COPYFILE_FICLONE);
      const handle = await open(copy, constants.O_WRONLY | constants.O_CREAT, 0o600);
      try {
        await handle.truncate(offset);
        await handle.writeFile(encodeHead(head));
        await appendFile(copy, chunk);
        await handle.datasync();
      } finally {
        await handle.close();
      }
      await rename(copy, path.join(this.#folder, fileNameOf(head, isOpen)));
    } catch (error) {
      await rm(copy, { force: true });
      throw error;
    }
    this.packedBytes = head.bytes;
    this.#isHeadStale = false;
    const header = decodeFrame(chunk)?.value as ChunkHeader;
    this.#exemptBytes.packed = header.sections
      .filter(([name]) => !isInDayAllowance(name))
      .reduce((sum, [, bytes]) => sum + bytes, 0);
    [this.#unwritten, this.#blocks, this.#blockBytes] = [[], 0, 0];
  }
}
