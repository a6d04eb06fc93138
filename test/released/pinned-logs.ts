/**
 * The files in `logs/COMMIT`. Each file has the logs of some scenarios of one test file, and the root hashes to which the
 * build of that release folded them.
 */

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { pack, unpack } from 'msgpackr/pack';
import { PageHashes, rootOf } from '../../src/io/storage/snapshots/root.ts';
import { decodeBatch } from '../../src/log/codec.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { reloaded } from '../support/scenario-fold.ts';
import { importFromBuild } from './from-git.ts';

export const LOGS = path.join(import.meta.dirname, 'logs');

/** What it takes to fold a log and to hash its states. The last release has these names too. */
const TODAY = { decodeBatch, INITIAL_STATE, PageHashes, Projection, rootOf };
export type Fold = typeof TODAY;

/** The modules that export the names of a `Fold`, as paths below `dist` without their extension. */
export const FOLD_MODULES = [
  'io/storage/snapshots/root',
  'log/codec',
  'projections/fold/state/initial',
  'projections/fold/projection',
];

/** Loads the fold of another build from its folder `dist`. */
export function loadFold(dist: string): Promise<Fold> {
  return importFromBuild(dist, FOLD_MODULES);
}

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

/** Returns every file of logs as `COMMIT/NAME`, which is its path below `LOGS`. */
export function pinnedFiles(): readonly string[] {
  return readdirSync(LOGS).flatMap((release) =>
    readdirSync(path.join(LOGS, release)).map((file) => `${release}/${file}`),
  );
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
export function* statesOf(
  entries: readonly Uint8Array[],
  restartAfter = 0,
  fold = TODAY,
): Generator<State> {
  let projection = new fold.Projection(fold.INITIAL_STATE);
  for (const [i, bytes] of entries.entries()) {
    projection.apply(i + 1, fold.decodeBatch(bytes));
    if (i + 1 === restartAfter) projection = new fold.Projection(reloaded(projection.state));
    yield projection.state;
  }
}

export function rootsOf(states: Iterable<State>, fold = TODAY): Roots {
  const pageHashes = new fold.PageHashes();
  const all = createHash('sha256');
  let last = '';
  let hashed: State | undefined;
  for (const state of states) {
    // An entry that changes nothing leaves the same object.
    if (state !== hashed) last = fold.rootOf((hashed = state), pageHashes);
    all.update(last);
  }
  return { last, all: all.digest('hex') };
}
