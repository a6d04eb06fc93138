/** The members of the cluster at a glance, as one of them sees the others. */

import type { State } from '../../../projections/state.ts';
import { compareStrings } from '../../../projections/store/compare-strings.ts';
import { get } from '../../../projections/store/table.ts';
import { isVoter, members } from '../../../raft/confchange.ts';
import type { NodeId, RaftStatus } from '../../../raft/types.ts';
import type { FitnessReport, MemberStatus, Role } from '../../ports/status.ts';
import type { Contact } from './member-health.ts';

/** The data of a node that is not in the log yet. */
export interface Self {
  readonly nodeId: NodeId;
  readonly name: string;
  readonly http: string;
  readonly peer: string;
  readonly contactOf: (node: NodeId) => Contact;
  readonly clockOffsetMs: (node: NodeId) => number | null;
  /** The fitness of this node, and the reports of the others. */
  readonly fitness: FitnessReport;
  readonly fitnessOf: (node: NodeId) => FitnessReport | null;
}

/** Sorted by name. A node that belongs to no cluster yet shows itself alone. */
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
    return {
      nodeId,
      name: isSelf ? self.name : (row?.name ?? nodeId),
      peerAddress: isSelf ? self.peer : (row?.peer ?? ''),
      httpAddress: isSelf ? self.http : (row?.http ?? ''),
      role: roleIn(raft, nodeId),
      ...self.contactOf(nodeId),
      clockOffsetMs: isSelf ? 0 : self.clockOffsetMs(nodeId),
      fitness: isSelf ? self.fitness : self.fitnessOf(nodeId),
    };
  });
  return statuses.toSorted(
    (a, b) => compareStrings(a.name, b.name) || compareStrings(a.nodeId, b.nodeId),
  );
}

/** The role of a node, as this core sees it. */
export function roleIn({ config, id, leader, role }: RaftStatus, nodeId: NodeId): Role {
  if (nodeId === leader) return 'leader';
  if (!isVoter(config.confState, nodeId)) return 'learner';
  if (nodeId !== id) return 'follower';
  return role === 'preCandidate' || role === 'candidate' ? 'candidate' : 'follower';
}
