/** Decides which silent member another member has replaced, so that the leader removes it without a request. */

import type { Member } from '../../../projections/state.ts';
import { members } from '../../../raft/confchange.ts';
import type { ConfState, NodeId } from '../../../raft/types.ts';

/** What the leader knows about the members. */
export interface Roster {
  readonly config: ConfState;
  /** The table of members, which also has the most recently removed members. */
  readonly rows: ReadonlyMap<NodeId, Member>;
  /** Returns the ticks since this leader last heard from `node`, or since its election if that is shorter. */
  readonly silentTicks: (node: NodeId) => number;
  /** Whether `node` has been silent for long enough that a node with the same name may replace it. */
  readonly isGone: (node: NodeId) => boolean;
  /** Whether a majority of the remaining voters would be reachable without `node`. */
  readonly mayRemove: (node: NodeId) => boolean;
}

/** A member that has sent no frame for this long may be replaced by a node with the same name. */
export const SILENT_TICKS = 50;
/** A voter that has sent no frame for this long is removed once a new voter has made the number of voters even. */
const DEAD_TICKS = 600;

/** Returns a member that should be removed, or null if there is none. */
export function findReplaced(roster: Roster): NodeId | null {
  return replacedByName(roster) ?? replacedByParity(roster);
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

/** Returns a voter that has long been unreachable, if the number of voters is even and all other voters run. */
function replacedByParity({ config: { voters }, silentTicks }: Roster): NodeId | null {
  if (voters.length < 4 || voters.length % 2 !== 0) return null;
  const node = voters.find((voter) => silentTicks(voter) >= DEAD_TICKS);
  if (node === undefined) return null;
  return voters.every((voter) => voter === node || silentTicks(voter) < SILENT_TICKS) ? node : null;
}
