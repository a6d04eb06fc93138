/**
 * Stores rollups of readings as files in the data directory. A rollup is built once for each closed log segment that a
 * query has needed.
 *
 * A file is either complete or absent, and a damaged file is rebuilt. Together the files stay within their share of
 * `--retention`. The oldest are removed first, and a file is also removed when its segment is dropped.
 */

import { mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { unlessMissing } from '../../../base/lib/missing-files.ts';
import type { Rollups } from '../../../replay/readings/readings.ts';
import { encodeRollup, Rollup, type SegmentMinutes } from '../../../replay/readings/rollup.ts';
import type { SegmentRange } from '../../../replay/readings/segment-readings.ts';

/** How many rollups keep their directory cached in memory. That takes at most half a megabyte. */
const OPEN_MAX = 1_024;
/** The most segments that may wait for their rollup. Queries over further segments are answered without rollups. */
const WANTED_MAX = 4_096;

interface File {
  readonly name: string;
  readonly firstIndex: number;
  readonly bytes: number;
}

export class RollupFiles implements Rollups {
  readonly #folder: string;
  readonly #bytesMax: number;
  readonly #known = new Map<string, Rollup>();
  /** The cached list of all files, because asking for the size of each takes longer than writing a file. */
  #files: Map<string, File> | null = null;
  readonly #wanted = new Map<number, SegmentRange>();
  /** Settles when the current file is written. The next segment is read meanwhile. */
  #saving: Promise<void> = Promise.resolve();

  constructor(folder: string, bytesMax: number) {
    this.#folder = folder;
    this.#bytesMax = bytesMax;
  }

  async load(segment: SegmentRange): Promise<Rollup | null> {
    await this.#saving;
    const name = nameOf(segment);
    const known = this.#known.get(name);
    if (known !== undefined) return known;
    const file = path.join(this.#folder, name);
    const rollup = await Rollup.open((offset, length) => readPart(file, offset, length));
    if (rollup === null) return null;
    if (this.#known.size >= OPEN_MAX) this.#known.clear();
    this.#known.set(name, rollup);
    return rollup;
  }

  want(segment: SegmentRange): void {
    if (this.#wanted.size < WANTED_MAX) this.#wanted.set(segment.firstIndex, segment);
  }

  /** Removes and returns the segment that has waited longest for its rollup, or null if none waits. */
  takeWanted(): SegmentRange | null {
    const [next] = this.#wanted.values();
    if (next === undefined) return null;
    this.#wanted.delete(next.firstIndex);
    return next;
  }

  /** Writes a rollup in the background. If that fails, it is rebuilt the next time it is needed. */
  async save(segment: SegmentRange, minutes: SegmentMinutes): Promise<void> {
    await this.#saving;
    this.#saving = this.#saving.then(() => this.#write(segment, minutes)).catch(() => undefined);
  }

  async #write(segment: SegmentRange, minutes: SegmentMinutes): Promise<void> {
    const name = nameOf(segment);
    const bytes = await encodeRollup(minutes);
    this.#known.delete(name);
    if (bytes.length > this.#bytesMax) return;
    const files = await this.#freeSpace(bytes.length);
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const file = path.join(this.#folder, name);
    await writeFile(`${file}.tmp`, bytes, { mode: 0o600 });
    await rename(`${file}.tmp`, file);
    files.set(name, { name, firstIndex: segment.firstIndex, bytes: bytes.length });
  }

  /** Removes the rollups of segments before `firstIndex`. */
  forgetBefore(firstIndex: number): Promise<void> {
    // Queries run at the same time, so changes of the folder are chained.
    this.#saving = this.#saving.then(() => this.#removeBefore(firstIndex)).catch(() => undefined);
    return this.#saving;
  }

  async #removeBefore(firstIndex: number): Promise<void> {
    for (const file of (await this.#listed()).values()) {
      if (file.firstIndex < firstIndex) await this.#remove(file);
    }
  }

  async #freeSpace(bytes: number): Promise<Map<string, File>> {
    const files = await this.#listed();
    let excess = bytes - this.#bytesMax;
    for (const file of files.values()) excess += file.bytes;
    if (excess <= 0) return files;
    for (const file of [...files.values()].sort((a, b) => a.firstIndex - b.firstIndex)) {
      if (excess <= 0) break;
      await this.#remove(file);
      excess -= file.bytes;
    }
    return files;
  }

  async #remove({ name }: File): Promise<void> {
    this.#known.delete(name);
    this.#files?.delete(name);
    await rm(path.join(this.#folder, name), { force: true });
  }

  async #listed(): Promise<Map<string, File>> {
    if (this.#files !== null) return this.#files;
    const files = new Map<string, File>();
    for (const name of await readdir(this.#folder).catch(() => [])) {
      const { size } = await stat(path.join(this.#folder, name));
      files.set(name, { name, firstIndex: Number.parseInt(name, 10), bytes: size });
    }
    this.#files = files;
    return files;
  }
}

function nameOf({ firstIndex, lastIndex }: SegmentRange): string {
  return `${firstIndex}-${lastIndex}.rollup`;
}

/** Reads a part of a file. Returns fewer bytes at the end of the file, and none if the file is missing. */
async function readPart(file: string, offset: number, length: number): Promise<Uint8Array> {
  const handle = await open(file, 'r').catch(unlessMissing);
  if (handle === null) return new Uint8Array(0);
  try {
    const { buffer, bytesRead } = await handle.read(new Uint8Array(length), 0, length, offset);
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
}
