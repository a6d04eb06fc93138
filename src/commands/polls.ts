/**
 * `pollers` and `polls`: who can poll, and which monitors fail.
 *
 * The leader appends `pollers` when the members that it hears have changed, while a monitor has `poll_from`. A member
 * appends `polls` when the result of a monitor differs from the one in the state, not for each poll.
 */

import { LIMITS } from './limits.ts';
import { list, optional, record, text, type TypeOf } from './schema.ts';

/** Far more members than a cluster can have. */
const POLLERS_MAX = 1_024;
export const POLL_RESULTS_MAX = 256;
export const POLL_PROBLEM_LENGTH_MAX = 500;

const name = text(LIMITS.name);

/** Names of members, sorted. */
export const setPollersSchema = record({
  voters: list(name, POLLERS_MAX),
  learners: list(name, POLLERS_MAX),
});

export type Pollers = TypeOf<typeof setPollersSchema>;

export type SetPollers = { readonly kind: 'pollers' } & Pollers;

const pollResultSchema = record({
  monitor: name,
  /** The id of a rule group, the name of the member for `poll_from: all`, and otherwise empty. */
  part: name,
  /** Why the poll failed, without a secret; null if it succeeded. */
  problem: optional(text(POLL_PROBLEM_LENGTH_MAX)),
});

export type ReportedPoll = TypeOf<typeof pollResultSchema>;

export const reportPollsSchema = record({
  /** The name of the member that polled. */
  node: name,
  results: list(pollResultSchema, POLL_RESULTS_MAX),
});

export type ReportPolls = { readonly kind: 'polls' } & TypeOf<typeof reportPollsSchema>;
