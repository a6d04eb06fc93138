/**
 * The files in `logs/COMMIT`. Each file has the logs that a release decided for the scenarios of one test file, and the
 * root hashes to which that release folded them.
 */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { pack, unpack } from 'msgpackr/pack';
import { PageHashes, rootOf } from '../../src/io/snapshots/root.ts';
import { decodeBatch } from '../../src/log/codec.ts';
import { INITIAL_STATE } from '../../src/projections/initial.ts';
import { Projection } from '../../src/projections/projection.ts';
import type { State } from '../../src/projections/state.ts';
import { reloaded } from '../support/scenario-fold.ts';

export const LOGS = path.join(import.meta.dirname, 'logs');

export interface Roots {
  /** The root hash after the last entry. */
  readonly last: string;
  /** A hash over the root hashes after all entries. It also shows a difference that a later entry removes again. */
  readonly all: string;
}

export interface PinnedLog {
  /** The title of the test that played the scenario. */
  readonly title: string;
  /** The bytes of each entry. The first entry has index 1. */
  readonly entries: readonly Uint8Array[];
  readonly roots: Roots;
}

export function readLogs(file: string): readonly PinnedLog[] {
  return unpack(brotliDecompressSync(readFileSync(file))) as PinnedLog[];
}

export function writeLogs(file: string, logs: readonly PinnedLog[]): void {
  mkdirSync(path.dirname(file), { recursive: true });
  // The flag refuses a file that exists, because the logs of a release never change.
  writeFileSync(file, brotliCompressSync(pack(logs)), { flag: 'wx' });
}

/**
 * Folds a log, and yields the state after each entry. After the entry with the index `restartAfter`, the fold goes on
 * from the pages that a snapshot would store.
 */
export function* statesOf(entries: readonly Uint8Array[], restartAfter = 0): Generator<State> {
  let projection = new Projection(INITIAL_STATE);
  for (const [i, bytes] of entries.entries()) {
    projection.apply(i + 1, decodeBatch(bytes));
    if (i + 1 === restartAfter) projection = new Projection(reloaded(projection.state));
    yield projection.state;
  }
}

export function rootsOf(states: Iterable<State>): Roots {
  const [pageHashes, all] = [new PageHashes(), createHash('sha256')];
  let last = '';
  for (const state of states) {
    last = rootOf(state, pageHashes);
    all.update(last);
  }
  return { last, all: all.digest('hex') };
}
