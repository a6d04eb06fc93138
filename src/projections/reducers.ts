/**
 * The reducer version: the rules by which the commands of a log are folded. A command of the log
 * switches it, so that all members change their rules at the same command.
 *
 * Promise: a log is never folded by rules that this build does not have. rules.ts lists those of each
 * version.
 */

import type { SetReducers } from '../commands/membership.ts';
import type { State } from './state.ts';
import type { Transaction } from './transaction.ts';

/** The highest version that this build can run, and the one at which it creates a cluster. */
export const REDUCERS_MAX: number = 9;

/** The versions that a build supports. The simulator runs several builds in one cluster. */
export interface Build {
  readonly reducersMax: number;
}

/** The build that this code is. */
export const THIS_BUILD: Build = { reducersMax: REDUCERS_MAX };

/** The log continues with rules that this build does not have. */
export class UnsupportedReducerVersion extends Error {
  readonly code = 'newer-fold';
  readonly version: number;

  constructor(index: number, version: number, { reducersMax }: Build) {
    super(
      `entry ${index} of the log switches to version ${version} of the fold, and this build has ` +
        `version ${reducersMax}: start a newer build of tocsin on this data`,
    );
    this.name = 'NewerFold';
    this.version = version;
  }
}

/** The version by which the next command is folded; the one that a manifest names. */
export function reducerVersionOf(state: State): number {
  return state.reducers.version;
}

/**
 * Folds the switch to another version. It only rises, because folded entries are not folded again.
 */
export function setReducers(tx: Transaction, { version }: SetReducers, build: Build): void {
  if (version > build.reducersMax) throw new UnsupportedReducerVersion(tx.index, version, build);
  if (version > tx.reducers.version) tx.reducers = { version };
}
