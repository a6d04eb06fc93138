/**
 * The builds through which a simulated cluster is upgraded, and which of them may run in one
 * cluster.
 *
 * A build that introduces reducers does not want them yet, except in a cluster that it creates; the
 * next build wants them. The last one is the build of this code. Their index in the list identifies
 * them.
 *
 * Promise: exactly the combinations of the documentation are allowed. Neighbouring builds run in
 * one cluster, for every order of upgrades; a downgrade by one build is possible as long
 * as no member ever ran a build after the next one, and never to a build before the one that
 * created the cluster.
 */

import type { Command, CommandKind } from '../../commands/command.ts';
import { THIS_BUILD as THIS_CODE, type Build } from '../../projections/reducers.ts';

interface SimulatedBuild extends Build {
  /** The version of the program, as text. */
  readonly version: string;
  /** Which kinds of frames it reads. */
  readonly framesLevel: number;
}

const FIRST: SimulatedBuild = {
  version: 'simulated',
  reducersMax: 1,
  reducersWanted: 1,
  framesLevel: 1,
};

const BUILDS: readonly SimulatedBuild[] = [
  FIRST,
  { version: 'simulated-2', reducersMax: 2, reducersWanted: 1, framesLevel: 1 },
  { version: 'simulated-3', reducersMax: 3, reducersWanted: 2, framesLevel: 2 },
  { version: 'simulated-4', reducersMax: 3, reducersWanted: 3, framesLevel: 2 },
  { version: 'simulated-5', reducersMax: 4, reducersWanted: 3, framesLevel: 2 },
  { version: 'simulated-6', reducersMax: 5, reducersWanted: 4, framesLevel: 2 },
  { version: 'simulated-7', reducersMax: 6, reducersWanted: 5, framesLevel: 2 },
  { version: 'simulated-8', reducersMax: 7, reducersWanted: 6, framesLevel: 2 },
  { version: 'simulated-9', ...THIS_CODE, framesLevel: 2 },
];

/**
 * The build of this code: scenarios create clusters with it, and schedules of faults end with it.
 */
export const NEWEST_BUILD = BUILDS.length - 1;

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
};

/**
 * Whether a build can read a command: the simulated builds share one code, which can read all, and
 * real ones do not.
 */
export function canRead(place: number, command: Command): boolean {
  const { reducersMax } = buildAt(place);
  if (reducersMax < (READ_SINCE[command.kind] ?? 1)) return false;
  if (command.kind === 'silence' && command.updatedAt !== undefined) return reducersMax >= 8;
  if ('actor' in command && command.actor !== undefined) return reducersMax >= 3;
  const isAnswer = command.kind === 'outcome';
  if (isAnswer && (command.receipt ?? command.retryAfterMs) !== undefined) return reducersMax >= 4;
  return true;
}

export interface Neighbourhood {
  /** The builds of the other members, at present or after their next start. */
  readonly others: readonly number[];
  /** The newest build that any member ever ran. */
  readonly newestEver: number;
  /** The build that created the cluster: the log begins with its reducers. */
  readonly founder: number;
}

export function mayRun(place: number, { founder, newestEver, others }: Neighbourhood): boolean {
  if (place < founder || place > NEWEST_BUILD || place < newestEver - 1) return false;
  return others.every((other) => Math.abs(other - place) <= 1);
}
