/** Requests and answers that create a cluster and change its members. */

import type { Actor } from '../../commands/actor.ts';

/** A node that wants to become a member. */
export interface Candidate {
  readonly nodeId: string;
  readonly name: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
}

/** A request of a candidate to join. */
export interface JoinRequest extends Candidate {
  /** The cluster of its data; empty for a node without data. */
  readonly clusterId: string;
}

/** Rounds are ordered by their number, then by the node that started them. */
export interface BootstrapRound {
  readonly number: number;
  /** The id of the node that started it; empty before the first round. */
  readonly by: string;
}

/**
 * A request from one node without data to another for its vote on which node creates the cluster.
 */
export interface BootstrapRequest {
  readonly round: BootstrapRound;
  /** The id of the proposed creator of the cluster; null requests only a promise. */
  readonly creator: string | null;
}

/** The promise and the accepted value of a node after a request. */
export interface BootstrapVote {
  readonly nodeId: string;
  readonly promised: BootstrapRound;
  readonly accepted: { readonly round: BootstrapRound; readonly creator: string } | null;
}

/** A membership change by an administrator; `node` is a node id. */
export type MembershipChange = {
  /** The user who requests it; absent when unknown. */
  readonly actor?: Actor | undefined;
} & (
  | { readonly op: 'remove'; readonly node: string }
  /** Null: the leader chooses. */
  | { readonly op: 'transfer'; readonly node: string | null }
);

/** The result of a membership change. */
export interface MembershipAnswer {
  /**
   * `retry`: not now. `refused`: not with these arguments. `unknown`: the change may have been
   * made.
   */
  readonly code: 'ok' | 'retry' | 'refused' | 'unknown';
  readonly message: string;
}

export type JoinAnswer =
  | { readonly ok: true; readonly clusterId: string }
  /**
   * `retry`: the candidate is acceptable, but the cluster cannot admit it now. `superseded`: its
   * cluster was recovered elsewhere, and continues without its data.
   */
  | {
      readonly ok: false;
      readonly code: 'retry' | 'refused' | 'superseded';
      readonly message: string;
    };
