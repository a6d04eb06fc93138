/** Declares the requests and answers that create a cluster and change its members. */

import type { Actor } from '#commands/actor.ts';

/** A node that wants to become a member. */
export interface Candidate {
  readonly nodeId: string;
  readonly name: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
}

/** A node's request to join a cluster. */
export interface JoinRequest extends Candidate {
  /** The id of the cluster that the node's data belongs to. Empty for a node without data. */
  readonly clusterId: string;
}

/** A Paxos round for choosing the node that creates a cluster. Rounds are ordered by `number`, then by `by`. */
export interface BootstrapRound {
  readonly number: number;
  /** The id of the node that started the round. Empty before the first round. */
  readonly by: string;
}

/**
 * A request from one node without data to another for its vote on which node creates the cluster.
 */
export interface BootstrapRequest {
  readonly round: BootstrapRound;
  /** The id of the node proposed to create the cluster. Null asks only for a promise. */
  readonly creator: string | null;
}

/** A node's Paxos promise and accepted value after it has handled a request. */
export interface BootstrapVote {
  readonly nodeId: string;
  readonly promised: BootstrapRound;
  readonly accepted: { readonly round: BootstrapRound; readonly creator: string } | null;
}

/** A membership change that an administrator requests. `node` is a node id. */
export type MembershipChange = {
  /** The user who requests the change, if known. */
  readonly actor?: Actor | undefined;
} & (
  | { readonly op: 'remove'; readonly node: string }
  /** If `node` is null, the leader chooses its successor. */
  | { readonly op: 'transfer'; readonly node: string | null }
);

/** The result of a membership change. */
export interface MembershipAnswer {
  /**
   * `retry`: try again later. `refused`: the same request will never succeed. `unknown`: the change may have been made.
   */
  readonly code: 'ok' | 'retry' | 'refused' | 'unknown';
  readonly message: string;
}

export type JoinAnswer =
  | { readonly ok: true; readonly clusterId: string }
  /**
   * `retry`: the candidate is acceptable, but the cluster cannot admit it now. `superseded`: the candidate's cluster
   * was recovered elsewhere, and continues without the candidate's data.
   */
  | {
      readonly ok: false;
      readonly code: 'retry' | 'refused' | 'superseded';
      readonly message: string;
    };
