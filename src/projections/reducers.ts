/**
 * The reducer version: the rules by which the commands of a log are folded. A command of the log
 * switches it, so that all members change their rules at the same command.
 *
 * Promise: a log is never folded by rules that this build does not have. Reducers whose rules
 * depend on the version read it from the transaction.
 *
 * Version 2 (docs/adr/0018): gaps do not count towards `for` and `missing`, and commands may have
 * the clock offset of their sender.
 *
 * Version 3 (docs/adr/0025): the table of audit events records actions with their actors;
 * commands may name an actor, and there is the command `admin`.
 *
 * docs/UPGRADING.md lists the rules of each version.
 */

import type { SetReducers } from '../commands/membership.ts';
import type { State } from './state.ts';
import type { Transaction } from './transaction.ts';

/** The highest version that this build can run. */
export const REDUCERS_MAX: number = 8;

/**
 * The version to which a leader of this build switches once all members support it. A build that
 * introduces new rules supports them and does not want them yet; the next build wants them. So a
 * downgrade to the previous build is always possible. A cluster that this build creates starts at
 * the highest version that it supports, because no earlier build was part of it.
 */
export const REDUCERS_WANTED: number = 7;

/**
 * The version that a build supports, and the one that it wants. The simulator runs several builds
 * in one cluster.
 */
export interface Build {
  readonly reducersMax: number;
  readonly reducersWanted: number;
}

/** The build that this code is. */
export const THIS_BUILD: Build = { reducersMax: REDUCERS_MAX, reducersWanted: REDUCERS_WANTED };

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

/** Whether every member reads annotations whose value is empty. Those of version 1 refuse them. */
export function readsEmptyAnnotations(state: State): boolean {
  return state.reducers.version >= 2;
}

/** Whether every member reads imported notifications. */
export function readsImported(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 4;
}

/**
 * Whether every member forgets series that have no readings, and limits what the state holds. Builds of
 * versions 1 to 3 do not.
 */
export function limitsState(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 4;
}

/** Whether every member reads actors and `admin` commands. Builds of versions 1 and 2 refuse them. */
export function recordsActors(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 3;
}

/** Whether every member reads outcomes with a receipt or a delay. Builds before version 4 refuse them. */
export function readsReceipts(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 4;
}

/**
 * Whether the state says which integrations fail, and the pauses between two attempts differ by
 * notification. With earlier versions all notifications that failed at the same time are sent again
 * at the same time.
 */
export function tracksFailures(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 4;
}

/** Whether every member reads notifications that name their attempts. Builds before version 5 refuse them. */
export function recordsAttempts(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 5;
}

/** Whether every member reads how many readings were lost (`lost`). Builds before version 5 refuse it. */
export function recordsLosses(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 5;
}

/** Whether every member has the table of what silences have withheld. Builds before version 5 refuse its pages. */
export function countsWithheld(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 5;
}

/**
 * Whether resolved alerts that a receiver does not accept, large notifications and imports have an
 * end of their own (docs/adr/0038). With earlier versions they can fill the state.
 */
export function endsAllRows(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 6;
}

/**
 * Whether a reload that changes no `missing` check leaves their timers as they are. Earlier versions set the timer of each
 * watched series again, and all later entries wait for that.
 */
export function keepsMissingTimers(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 6;
}

/**
 * Whether alerts of checks wait for room, and every member reads `room` commands (docs/adr/0041). With earlier
 * versions they fire however full the state is.
 */
export function defersAlerts(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 7;
}

/** Whether very many deadlines at one time are spread over several entries. Earlier versions fold all in the first. */
export function limitsDeadlines(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 7;
}

/**
 * Whether the fold of a decision allows for outcomes, alerts and reloads that were folded after the decision was made. With
 * earlier versions the end of an alert can then remain unnotified, or the receiver from before the reload be notified.
 */
export function allowsLateDecisions(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 7;
}

/** Whether the state has the newest reading of each series in breach. Earlier versions keep the first one only. */
export function tracksValues(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}

/**
 * Whether a tick that fell into an attempt is decided when the attempt ends. Earlier versions wait for the next tick, and
 * keep resolved alerts until a tick finds no attempt running.
 */
export function catchesUpTicks(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}

/** Whether retries have Alertmanager's pace. Earlier versions double the pause, and count it from the end of an attempt. */
export function retriesAsAlertmanager(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}

/** Whether every member reads silences with the times that another alerter gave them. With earlier versions they start anew. */
export function keepsImportedTimes(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}

/** Whether every member reads configurations with the texts of template files. */
export function appliesTemplates(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 4;
}

/** Whether every member reads configurations with the labels of routes. */
export function appliesRouteLabels(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}

/** Whether a silence also counts the notifications that it has withheld. */
export function countsWithheldNotifications(state: Pick<State, 'reducers'>): boolean {
  return state.reducers.version >= 8;
}
