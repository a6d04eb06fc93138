/**
 * Handles the reducer version, which selects the fold rules that apply to a log. A command in the log switches the
 * version, so all members switch at the same command.
 *
 * A build refuses to fold a log whose version it does not support. `fold-rules.ts` lists the rules of each version.
 */

import type { SetReducers } from '#commands/cluster/membership.ts';
import type { State } from './state.ts';
import type { Transaction } from './transaction.ts';

/** The highest reducer version that this build supports. New clusters start with this version. */
export const REDUCERS_MAX: number = 14;
/**
 * The lowest reducer version at which a node takes input and decides, which is the version of the previous release. The fold
 * supports all lower versions too, and the first leader raises a lower version to this one.
 */
export const REDUCERS_MIN: number = 13;

/**
 * Describes which reducer versions a build supports. It is a parameter so that the simulator can run several builds in
 * one cluster.
 */
export interface Build {
  readonly reducersMin: number;
  readonly reducersMax: number;
}

/** The reducer versions that this build supports. */
export const THIS_BUILD: Build = { reducersMin: REDUCERS_MIN, reducersMax: REDUCERS_MAX };

/** Thrown when the log switches to a reducer version that this build does not support. */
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

/** Returns the reducer version that applies to the next command. A snapshot's manifest records this version. */
export function reducerVersionOf(state: State): number {
  return state.reducers.version;
}

/**
 * Folds a switch of the reducer version. The version can only rise, because entries that were already folded are never
 * folded again.
 */
export function setReducers(tx: Transaction, { version }: SetReducers, build: Build): void {
  if (version > build.reducersMax) throw new UnsupportedReducerVersion(tx.index, version, build);
  if (version > tx.reducers.version) tx.reducers = { version };
}
