/**
 * Lists the builds through which a simulated cluster is upgraded. A build is identified by its index in the list, and
 * the last build is this code.
 *
 * The simulator allows exactly the combinations that the manual allows. Any build can be upgraded directly to a later
 * build. Until the upgrade may be finalized, a member can be downgraded as far as the build that created the cluster.
 */

import type { Command, CommandKind } from '../../../src/commands/command.ts';
import { FRAMES_LEVEL } from '../../../src/io/daemon/node/consensus/wire.ts';
import {
  THIS_BUILD as THIS_CODE,
  type Build,
} from '../../../src/projections/fold/state/reducers.ts';

interface SimulatedBuild extends Build {
  /** The version string of the program. */
  readonly version: string;
  /** Determines which kinds of peer frames the build can read. */
  readonly framesLevel: number;
}

const FIRST: SimulatedBuild = {
  version: 'simulated',
  reducersMax: 1,
  framesLevel: 1,
};

const BUILDS: readonly SimulatedBuild[] = [
  FIRST,
  { version: 'simulated-2', reducersMax: 2, framesLevel: 1 },
  { version: 'simulated-3', reducersMax: 3, framesLevel: 2 },
  { version: 'simulated-4', reducersMax: 3, framesLevel: 2 },
  { version: 'simulated-5', reducersMax: 4, framesLevel: 2 },
  { version: 'simulated-6', reducersMax: 5, framesLevel: 2 },
  { version: 'simulated-7', reducersMax: 6, framesLevel: 2 },
  { version: 'simulated-8', reducersMax: 7, framesLevel: 2 },
  { version: 'simulated-9', reducersMax: 8, framesLevel: 4 },
  { version: 'simulated-10', reducersMax: 9, framesLevel: 4 },
  { version: 'simulated-11', reducersMax: 10, framesLevel: 4 },
  { version: 'simulated-12', reducersMax: 11, framesLevel: 5 },
  { version: 'simulated-13', reducersMax: 12, framesLevel: 7 },
  { version: 'simulated-14', ...THIS_CODE, framesLevel: FRAMES_LEVEL },
];

/** The index of this code's build. Scenarios create clusters with it, and every schedule of faults ends with it. */
export const NEWEST_BUILD = BUILDS.length - 1;

/** Returns the index of the first build that supports a reducer version. */
export function firstBuildWith(reducers: number): number {
  return BUILDS.findIndex(({ reducersMax }) => reducersMax >= reducers);
}

/** The `--finalize-after` of simulated members. */
export const FINALIZE_AFTER_MS = 10_000;

/**
 * The share of runs that begin with the newest build. A run has few upgrades, so the newest fold rules would otherwise
 * rarely be tested.
 */
const NEWEST_SHARE = 0.25;

/** Returns the index of the build that creates a run's cluster. `random` is a number from 0 to 1. */
export function founderFor(random: number): number {
  return Math.min(NEWEST_BUILD, Math.floor((random / (1 - NEWEST_SHARE)) * NEWEST_BUILD));
}

export function buildAt(index: number): SimulatedBuild {
  return BUILDS[index] ?? FIRST;
}

/** For each kind of command, the lowest `reducersMax` of a build that can read it. The default is 1. */
const READ_SINCE: Partial<Record<CommandKind, number>> = {
  admin: 3,
  imported: 4,
  forgetSeries: 4,
  lost: 5,
  room: 7,
  pollers: 8,
  polls: 8,
  evaluation: 8,
  ping: 8,
  schedule: 8,
  digest: 8,
  define: 8,
  refresh: 8,
  sender: 8,
  escalate: 9,
  scheduleReview: 9,
  page: 9,
  closePage: 9,
  signIn: 9,
  signOut: 9,
  obstacle: 10,
  intake: 10,
  note: 11,
  reassign: 11,
  issueCode: 11,
  tryCode: 11,
  lateNote: 12,
  withdrawNote: 12,
  invite: 12,
  password: 12,
  role: 12,
  token: 12,
  revokeToken: 12,
};

/**
 * Whether a real build could read a command. All simulated builds share this code, which can read every command, so the
 * restriction has to be modelled here.
 */
export function canRead(index: number, command: Command): boolean {
  const { reducersMax } = buildAt(index);
  if (reducersMax < (READ_SINCE[command.kind] ?? 1)) return false;
  if (command.kind === 'intake' && command.events.some(({ mayBeFall }) => mayBeFall)) {
    return reducersMax >= 12;
  }
  if (command.kind === 'observe' && (command.times ?? command.replaces) !== undefined) {
    return reducersMax >= 9;
  }
  if (command.kind === 'flush' && (command.toCatchAll ?? command.fromCatchAll) !== undefined) {
    return reducersMax >= 12;
  }
  if (command.kind === 'member' && command.hasAccounts !== undefined) return reducersMax >= 13;
  if (command.kind === 'ack' && command.take !== undefined) return reducersMax >= 10;
  if (command.kind === 'closePage' && command.closedBy !== undefined) return reducersMax >= 10;
  if (command.kind === 'forgetSeries' && command.byHand !== undefined) return reducersMax >= 10;
  if (command.kind === 'admin' && command.action === 'finalizeUpgrade') return reducersMax >= 8;
  if (command.kind === 'silence' && command.updatedAt !== undefined) return reducersMax >= 8;
  if (command.kind === 'ping' && (command.runId ?? command.outputEnd) !== undefined) {
    return reducersMax >= 9;
  }
  if (command.kind === 'override' && command.coveredShifts !== undefined) return reducersMax >= 12;
  if ('actor' in command && command.actor !== undefined) return reducersMax >= 3;
  const isAnswer = command.kind === 'outcome';
  if (isAnswer && command.obstacle !== undefined) return reducersMax >= 10;
  if (isAnswer && command.result === 'accepted') return reducersMax >= 9;
  if (isAnswer && (command.receipt ?? command.retryAfterMs) !== undefined) return reducersMax >= 4;
  return true;
}

/** A safety margin, because the clocks of hosts run at slightly different rates. */
const MARGIN_MS = 1_000;

/**
 * Whether a host that has had the newest build for `installedMs` has certainly not yet agreed to finalize the upgrade.
 */
export function isBeforeFinalizing(installedMs: number): boolean {
  return installedMs < FINALIZE_AFTER_MS - MARGIN_MS;
}
