/** Watches the data directory of a node at its size limit: how large it gets, and how often the node frees space. */

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { folderBytes } from './usage.ts';

/** A compaction keeps its old and its new files for only about a second, so the size is sampled this often. */
const SAMPLE_MS = 500;

export class DiskWatch {
  /** The largest size that the directory has had. */
  peakBytes = 0;
  /** How often the node has deleted the oldest segments of its log. */
  cuts = 0;
  readonly #dataDir: string;
  readonly #timer = setInterval(() => this.#sample(), SAMPLE_MS);
  #oldestSegment: number;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#oldestSegment = oldestSegmentIn(dataDir);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #sample(): void {
    this.peakBytes = Math.max(this.peakBytes, folderBytes(this.#dataDir));
    const oldest = oldestSegmentIn(this.#dataDir);
    if (oldest > this.#oldestSegment) this.cuts++;
    this.#oldestSegment = oldest;
  }
}

/** Returns the number of the oldest segment. The name of each segment begins with its number. */
function oldestSegmentIn(dataDir: string): number {
  const names = readdirSync(path.join(dataDir, 'log')).filter((name) => /^\d+-/.test(name));
  return Math.min(...names.map((name) => Number.parseInt(name, 10)));
}
