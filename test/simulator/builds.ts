/**
 * The builds through which a simulated cluster is upgraded, and which of them may run in one
 * cluster.
 *
 * The last one is the build of this code. Their index in the list identifies them.
 *
 * Promise: exactly the combinations of the documentation are allowed. Any build is upgraded directly
 * to a later one, and a member can go back as far as the build that created the cluster until the
 * upgrade may be finalized.
 */

import type { Command, CommandKind } from '../../src/commands/command.ts';
import { THIS_BUILD as THIS_CODE, type Build } from '../../src/projections/reducers.ts';
import { FRAMES_LEVEL } from '../../src/io/node/consensus/wire.ts';

interface SimulatedBuild extends Build {
  /** The version of the program, as text. */
  readonly version: string;
  /** Which kinds of frames it reads. */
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
  { version: 'simulated-10', ...THIS_CODE, framesLevel: FRAMES_LEVEL },
];

/**
 * The build of this code: scenarios create clusters with it, and schedules of faults end with it.
 */
export const NEWEST_BUILD = BUILDS.length - 1;

/** The `--finalize-after` of simulated members. */
export const FINALIZE_AFTER_MS = 10_000;

/** A run has few upgrades, so the newest rules need clusters that begin with them. */
const NEWEST_SHARE = 0.25;

/** The build that creates the cluster of a run, for a random number from 0 to 1. */
export function founderFor(random: number): number {
  return Math.min(NEWEST_BUILD, Math.floor((random / (1 - NEWEST_SHARE)) * NEWEST_BUILD));
}

export function buildAt(place: number): SimulatedBuild {
  return BUILDS[place] ?? FIRST;
}

/**
 * The reducer version with which builds can read a kind of command; 1 for a kind that is not
 * listed.
 */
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
};

/**
 * Whether a build can read a command: the simulated builds share one code, which can read all, and
 * real ones do not.
 */
export function canRead(place: number, command: Command): boolean {
  const { reducersMax } = buildAt(place);
  if (reducersMax < (READ_SINCE[command.kind] ?? 1)) return false;
  if (command.kind === 'observe' && (command.times ?? command.replaces) !== undefined) {
    return reducersMax >= 9;
  }
  if (command.kind === 'admin' && command.action === 'finalizeUpgrade') return reducersMax >= 8;
  if (command.kind === 'silence' && command.updatedAt !== undefined) return reducersMax >= 8;
  if (command.kind === 'ping' && (command.runId ?? command.outputEnd) !== undefined) {
    return reducersMax >= 9;
  }
  if ('actor' in command && command.actor !== undefined) return reducersMax >= 3;
  const isAnswer = command.kind === 'outcome';
  if (isAnswer && command.result === 'accepted') return reducersMax >= 9;
  if (isAnswer && (command.receipt ?? command.retryAfterMs) !== undefined) return reducersMax >= 4;
  return true;
}

/** Clocks of hosts run at slightly different rates. */
const MARGIN_MS = 1_000;

/** Whether a host that has had the newest build for so long has not agreed to the switch yet. */
export function isBeforeFinalizing(installedMs: number): boolean {
  return installedMs < FINALIZE_AFTER_MS - MARGIN_MS;
}
