/**
 * Keeps a file of random bytes in the data directory, and gives its space to the log if another program fills the disk.
 * So the node can still record alerts, and page.
 *
 * The file shrinks only by what a write needs, because the other program would take all further space too.
 */

import { randomBytes } from 'node:crypto';
import { appendFile, stat, statfs, truncate } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '#base/ports/system.ts';

/** The size of the file: this many bytes, or this part of the disk, whichever is less. */
const BYTES_MAX = 16e6;
const PART_MAX = 0.01;
/** The file grows only while this many times its size is free, which is more than a node needs to take readings. */
const FREE_FACTOR = 16;
const REFILL_EVERY_MS = 10_000;
/** A start may take this part of the file, because LevelDB and `node.json` write without asking for room. */
const START_PART = 0.25;
/** The unit in which common file systems allocate space. */
const BLOCK_BYTES = 4_096;

export class Ballast {
  readonly #directory: string;
  readonly #file: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.#file = path.join(directory, 'ballast');
  }

  /** Keeps the file at its size while the disk has room. Returns a function that stops that. */
  keep(clock: Pick<Clock, 'after'>): () => Promise<void> {
    let refilling = Promise.resolve();
    const refill = (): void => {
      cancel = clock.after(REFILL_EVERY_MS, refill);
      // A node works without the file, and the next round tries again.
      refilling = refilling.then(() => this.#refill()).catch(() => undefined);
    };
    let cancel = clock.after(REFILL_EVERY_MS, refill);
    return () => {
      cancel();
      return refilling;
    };
  }

  /** Frees `bytes`, or as much as is left. Resolves to false if nothing was left. */
  async release(bytes: number): Promise<boolean> {
    const size = await this.#size();
    if (size > 0) await truncate(this.#file, Math.max(0, size - bytes - BLOCK_BYTES));
    return size > 0;
  }

  async releaseForStart(): Promise<void> {
    if ((await this.#size()) === 0) return;
    const { freeBytes, wantedBytes } = await this.#space();
    const lackingBytes = Math.ceil(START_PART * wantedBytes - freeBytes);
    if (lackingBytes > 0) await this.release(lackingBytes);
  }

  async #refill(): Promise<void> {
    const { freeBytes, wantedBytes } = await this.#space();
    const lackingBytes = wantedBytes - (await this.#size());
    if (lackingBytes <= 0 || freeBytes < FREE_FACTOR * wantedBytes) return;
    // Zeros would take no space on a file system that compresses.
    await appendFile(this.#file, Buffer.alloc(lackingBytes, randomBytes(2 ** 20)), { mode: 0o600 });
  }

  async #space(): Promise<{ freeBytes: number; wantedBytes: number }> {
    const { bavail, blocks, bsize } = await statfs(this.#directory);
    const wantedBytes = Math.floor(Math.min(BYTES_MAX, PART_MAX * blocks * bsize));
    return { freeBytes: bavail * bsize, wantedBytes };
  }

  async #size(): Promise<number> {
    return (await stat(this.#file).catch(() => null))?.size ?? 0;
  }
}
