/** Decides which silent member another member has replaced, so that the leader removes it without a request. */

import type { Member } from '../../../../projections/fold/state/state.ts';
import { members } from '../../../../raft/confchange.ts';
import type { ConfState, NodeId } from '../../../../raft/types.ts';

/** What the leader knows about the members. */
export interface Roster {
  readonly config: ConfState;
  /** The table of members, which also has the most recently removed members. */
  readonly rows: ReadonlyMap<NodeId, Member>;
  /** Returns the ticks since this leader last heard from `node`, or since its election if that is shorter. */
  readonly silentTicks: (node: NodeId) => number;
  /** Returns for how many milliseconds `node` has been silent, also before the election of this leader. */
  readonly longestSilenceMs: (node: NodeId) => number;
  /** The current log time. */
  readonly now: number;
  /** Whether a list of peers defines the membership. The list then says which members have left. */
  readonly hasList: boolean;
  /** Whether `node` has been silent for long enough that a node with the same name may replace it. */
  readonly isGone: (node: NodeId) => boolean;
  /** Whether a majority of the remaining voters would be reachable without `node`. */
  readonly mayRemove: (node: NodeId) => boolean;
}

/** A member that has sent no frame for this long may be replaced by a node with the same name. */
export const SILENT_TICKS = 50;
/** If the number of voters is even, a voter that has sent no frame for this long is removed. */
const DEAD_TICKS = 600;
/** A member that has been silent for this long is removed once a voter that joined meanwhile has replaced it. */
const DEAD_MS = 60_000;
/**
 * A voter that joined up to `aheadMs` before a member fell silent may be its successor too. But the cluster may also
 * have grown just before a reboot, so the member must then be silent for `deadMs`, which is longer than a reboot.
 */
const EARLY_SUCCESSOR = { aheadMs: 600_000, deadMs: 600_000 } as const;
/** A successor replaces a member only if this many voters remain, because fewer voters survive no failure. */
export const VOTERS_MIN = 3;

/** Returns a member that should be removed, or null if there is none. */
export function findReplaced(roster: Roster): NodeId | null {
  return replacedByName(roster) ?? replacedBySuccessor(roster) ?? replacedByParity(roster);
}

/** Returns an unreachable member whose name a live voter now has, or null. */
function replacedByName({ config, isGone, mayRemove, rows: all }: Roster): NodeId | null {
  const rows = [...all].filter(([id, row]) => !row.removed && members(config).includes(id));
  for (const [id, row] of rows) {
    if (!isGone(id)) continue;
    const hasSuccessor = rows.some(([other, { name }]) => {
      return other !== id && name === row.name && config.voters.includes(other) && !isGone(other);
    });
    if (hasSuccessor && mayRemove(id)) return id;
  }
  return null;
}

/** Returns a member that has long been silent and has a successor, or null. */
function replacedBySuccessor(roster: Roster): NodeId | null {
  const { config, hasList, longestSilenceMs, mayRemove, now, silentTicks } = roster;
  if (hasList) return null;
  const isReplaced = (node: NodeId): boolean => {
    // An election does not restart the wait. But the member gets time to answer a leader that was itself cut off.
    const silentMs = longestSilenceMs(node);
    if (silentMs < DEAD_MS || silentTicks(node) < SILENT_TICKS) return false;
    if (config.voters.filter((voter) => voter !== node).length < VOTERS_MIN) return false;
    const aheadMs = silentMs >= EARLY_SUCCESSOR.deadMs ? EARLY_SUCCESSOR.aheadMs : 0;
    return freeSuccessors(roster, now - silentMs - aheadMs) > 0 && mayRemove(node);
  };
  // Voters come first, because a silent voter counts against the majority, and a silent learner does not.
  return [...config.voters, ...config.learners].find(isReplaced) ?? null;
}

/**
 * Returns how many running voters have joined since the log time `from`, and have replaced nobody yet. Each removal, for
 * whatever reason, uses up one earlier join. These times are in the log, so a successor does not count again for the next leader.
 */
function freeSuccessors({ config, rows, silentTicks }: Roster, from: number): number {
  const changes: { readonly at: number; readonly by: 1 | -1 }[] = [];
  for (const [node, { removed, removedAt, since }] of rows) {
    const isRunningVoter = config.voters.includes(node) && silentTicks(node) < SILENT_TICKS;
    if (isRunningVoter || removed) changes.push({ at: since, by: 1 });
    if (removed) changes.push({ at: removedAt, by: -1 });
  }
  return changes
    .filter(({ at }) => at >= from)
    .sort((a, b) => a.at - b.at || b.by - a.by)
    .reduce((free, { by }) => Math.max(0, free + by), 0);
}

/** Returns a voter that has long been unreachable, if the number of voters is even and all other voters run. */
function replacedByParity({ config: { voters }, silentTicks }: Roster): NodeId | null {
  if (voters.length < 4 || voters.length % 2 !== 0) return null;
  const node = voters.find((voter) => silentTicks(voter) >= DEAD_TICKS);
  if (node === undefined) return null;
  return voters.every((voter) => voter === node || silentTicks(voter) < SILENT_TICKS) ? node : null;
}
