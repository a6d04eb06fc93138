/**
 * The command `pollers` records which members can poll, and the command `polls` records which monitors fail.
 *
 * While any monitor has `poll_from`, the leader appends `pollers` whenever the set of reachable members changes. A
 * member appends `polls` only when the result of a monitor differs from the result in the state, and not for every
 * poll.
 */

import { LIMITS } from '../limits.ts';
import { list, optional, record, text, type TypeOf } from '../schema.ts';

/** This limit is far above the number of members that a cluster can have. */
const POLLERS_MAX = 1_024;
export const POLL_RESULTS_MAX = 256;
export const POLL_PROBLEM_LENGTH_MAX = 500;

const name = text(LIMITS.name);

/** The sorted names of the members that the leader can reach. */
export const setPollersSchema = record({
  voters: list(name, POLLERS_MAX),
  learners: list(name, POLLERS_MAX),
});

export type Pollers = TypeOf<typeof setPollersSchema>;

export type SetPollers = { readonly kind: 'pollers' } & Pollers;

const pollResultSchema = record({
  monitor: name,
  /**
   * The part of the monitor that the result is for: the id of a rule group, or the member's name with `poll_from: all`.
   * Otherwise empty.
   */
  part: name,
  /** Why the poll failed, or null if it succeeded. The message never contains a secret. */
  problem: optional(text(POLL_PROBLEM_LENGTH_MAX)),
});

export type ReportedPoll = TypeOf<typeof pollResultSchema>;

export const reportPollsSchema = record({
  /** The name of the member that polled. */
  node: name,
  results: list(pollResultSchema, POLL_RESULTS_MAX),
});

export type ReportPolls = { readonly kind: 'polls' } & TypeOf<typeof reportPollsSchema>;
