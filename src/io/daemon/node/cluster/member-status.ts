/** Builds the status of each member of the cluster, as this node sees it. */

import type { Absence, FitnessReport, MemberStatus, Role } from '#base/ports/status.ts';
import { isVoter, members } from '#raft/confchange.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { get } from '#state/store/table.ts';
import type { Contact } from './member-health.ts';

/** What this node knows about itself and its peers apart from the log. */
export interface Self {
  readonly nodeId: NodeId;
  readonly name: string;
  readonly http: string;
  readonly peer: string;
  /** Whether this node was removed from the cluster. The members then refuse it, so their silence means nothing. */
  readonly isRemoved: boolean;
  readonly contactOf: (node: NodeId) => Contact;
  readonly absenceOf: (node: NodeId) => Absence | null;
  readonly clockOffsetMs: (node: NodeId) => number | null;
  /** The fitness of this node. `fitnessOf` returns the reports of the other members. */
  readonly fitness: FitnessReport;
  readonly fitnessOf: (node: NodeId) => FitnessReport | null;
  readonly hasAccounts: (node: NodeId) => boolean;
}

const NO_CONTACT: Contact = { health: 'unknown', lag: null, silentMs: null };

/** Returns the members' statuses, sorted by name. A node that has not joined a cluster yet lists only itself. */
export function memberStatuses(
  raft: RaftStatus,
  state: State,
  self: Self,
): readonly MemberStatus[] {
  const { confState } = raft.config;
  const ids = new Set([...members(confState), self.nodeId]);
  const statuses = [...ids].map((nodeId): MemberStatus => {
    const row = get(state.members, nodeId);
    const isSelf = nodeId === self.nodeId;
    const away = self.absenceOf(nodeId);
    return {
      nodeId,
      name: isSelf ? self.name : (row?.name ?? nodeId),
      peerAddress: isSelf ? self.peer : (row?.peer ?? ''),
      httpAddress: isSelf ? self.http : (row?.http ?? ''),
      role: roleIn(raft, nodeId),
      ...(self.isRemoved && !isSelf ? NO_CONTACT : self.contactOf(nodeId)),
      // During an election, no leader reports on the health of the member.
      ...(away !== null && { away, health: 'down' }),
      clockOffsetMs: isSelf ? 0 : self.clockOffsetMs(nodeId),
      fitness: isSelf ? self.fitness : self.fitnessOf(nodeId),
      ...(self.hasAccounts(nodeId) && { hasAccounts: true }),
    };
  });
  return statuses.toSorted(
    (a, b) => compareStrings(a.name, b.name) || compareStrings(a.nodeId, b.nodeId),
  );
}

/** Returns the role of `nodeId` according to this node's Raft status. */
export function roleIn({ config, id, leader, role }: RaftStatus, nodeId: NodeId): Role {
  if (nodeId === leader) return 'leader';
  if (!isVoter(config.confState, nodeId)) return 'learner';
  if (nodeId !== id) return 'follower';
  return role === 'preCandidate' || role === 'candidate' ? 'candidate' : 'follower';
}
