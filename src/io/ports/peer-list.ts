/** The list of peers: what its nodes answer to a survey, and what a node concludes from that. */

import type { BootstrapRequest, BootstrapVote, JoinAnswer, JoinRequest } from './membership.ts';

/** The longest `--cluster.label`, as in Alertmanager. */
export const LABEL_LENGTH_MAX = 255;

/** The most names of a list that a survey tells; more than any cluster has members. */
export const LIST_NAMES_MAX = 64;

/** What a node tells about its list of peers, or about its `--join`. */
export interface ListSummary {
  /** A hash of each entry as it is written, not of the address to which it resolves. */
  readonly names: readonly string[];
  /** Whether it is a list of peers that names the node itself. */
  readonly namesSelf: boolean;
}

/** What a node says about itself in a survey. */
export interface SurveyAnswer {
  /** Empty for a member whose release does not know the survey. */
  readonly nodeId: string;
  /** Whether it belongs to a cluster, also as a learner or while it opens its log. */
  readonly hasData: boolean;
  /** Empty without data, or when its release does not tell. */
  readonly clusterId: string;
  /** A member whose release does not tell counts as having one. */
  readonly hasLeader: boolean;
  /** Whether its cluster has removed the node that asks. */
  readonly hasRemovedAsker: boolean;
  /** Whether it votes on which node creates a cluster. */
  readonly votes: boolean;
  /** Its `--cluster.label`; empty for none. */
  readonly label: string;
  /** Null for a node whose release does not tell. */
  readonly list: ListSummary | null;
}

export type SurveyResult =
  | { readonly ok: true; readonly answer: SurveyAnswer }
  /** `isRefused`: the peer port has rejected the connection, for example because of its secret. */
  | { readonly ok: false; readonly problem: string; readonly isRefused?: boolean };

/** A node as the other nodes of its list see it. */
export interface Respondent {
  answer(askerId: string): SurveyAnswer;
  /** Null from a node that has no vote. Resolves once the vote is durable. */
  vote(request: BootstrapRequest): Promise<BootstrapVote | null>;
  /** Why the applicant belongs to another installation, or null. Never rejects. */
  refusalOf(applicant: JoinRequest): Promise<string | null>;
}

/** How a node reaches the addresses of its list. No function rejects, and each ends within seconds. */
export interface PeerListNetwork {
  /** The addresses behind a listed name; null for a listed IP address, empty for an unknown name. */
  resolve(address: string): Promise<readonly string[] | null>;
  survey(address: string, asker: JoinRequest): Promise<SurveyResult>;
  askToJoin(address: string, applicant: JoinRequest): Promise<JoinAnswer>;
  /** Null without a vote. */
  askToBootstrap(address: string, request: BootstrapRequest): Promise<BootstrapVote | null>;
}

/** What the last survey says about the list. */
export interface PeerListView {
  /** Whether the list names this node and others: it is then the wanted membership. */
  readonly isWanted: boolean;
  /** How many nodes it names, this one included. An address that does not answer counts as one. */
  readonly size: number;
  /** The nodes that answered, with or without data, this one included. */
  readonly nodeIds: readonly string[];
  /** Whether `nodeIds` has the node of every address. */
  readonly allAnswered: boolean;
  /** How many listed nodes answered with data of this cluster, this one included. */
  readonly inCluster: number;
  /** Whether a name stands for several nodes: it may then leave out a node that only restarts. */
  readonly isElastic: boolean;
  /** Whether the list has a cluster that outranks this one. */
  readonly isOutranked: boolean;
  /** The listed addresses with data of another cluster that may not have noticed this one yet. */
  readonly contenders: readonly string[];
}

/** The node must set its data aside and join `clusterId` as a new node. */
export interface MergeVerdict {
  readonly kind: 'merge';
  readonly clusterId: string;
  readonly reason: 'later-epoch' | 'removed' | 'outranked';
  /** The reason as a sentence, for the log and the audit. */
  readonly because: string;
}

/** Why a node cannot go on in its cluster. `recover`: the list orders it to continue alone. */
export type Verdict = MergeVerdict | { readonly kind: 'recover' };
