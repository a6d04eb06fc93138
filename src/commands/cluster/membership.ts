/**
 * The commands about the cluster itself:
 * - `member` records the name, addresses and versions of a node when they have changed.
 * - `forgetMember` records that a node was removed.
 * - `request` precedes the commands that a node forwards to the leader. It lets the node send them again after a lost
 *   response, without their taking effect twice.
 * - `reducers` switches all members to another reducer version at the same log index.
 *
 * These commands do not say which nodes are voters. Raft keeps the voters itself, by node id.
 */

import { LIMITS } from '../limits.ts';
import { hexText, mark, mintedId, record, text, whole, type TypeOf } from '../schema.ts';

/** A counter has 48 bits, like a time. */
const counter = whole(0, 281_474_976_710_655);

const foldVersion = whole(1, 1_000_000);

export const setMemberSchema = record(
  {
    node: mintedId,
    /** The name that people see. Two members may have the same name. */
    name: text(LIMITS.name),
    /** The addresses for peers and for HTTP clients, as HOST:PORT. */
    peer: text(LIMITS.address),
    http: text(LIMITS.address),
    /** The version of the program. */
    version: text(LIMITS.name),
    /** The highest reducer version that the node supports. */
    reducersMax: foldVersion,
    /** The hash of the node's configuration file; empty if the node has no such file. */
    configHash: hexText(LIMITS.hash),
  },
  {
    /** Says that the node runs with `--accounts`. A node sends this only while the state does not remember that flag yet. */
    hasAccounts: mark,
  },
);

export type SetMember = { readonly kind: 'member' } & TypeOf<typeof setMemberSchema>;

export const forgetMemberSchema = record({ node: mintedId });

export type ForgetMember = { readonly kind: 'forgetMember' } & TypeOf<typeof forgetMemberSchema>;

/**
 * Starts a request. The request consists of the following commands, up to the next `request` or the end of the batch.
 */
export const beginRequestSchema = record({
  node: mintedId,
  /** How often the node has started. */
  incarnation: counter,
  /** The number of the request within this incarnation. A request that is sent again keeps its number. */
  sequence: counter,
  /** No client is still waiting for a request whose `sequence` is below this number. */
  settledBelow: counter,
});

export type BeginRequest = { readonly kind: 'request' } & TypeOf<typeof beginRequestSchema>;

export const setReducersSchema = record({
  /** The reducer version that applies from the next command on. */
  version: foldVersion,
});

export type SetReducers = { readonly kind: 'reducers' } & TypeOf<typeof setReducersSchema>;
