/**
 * Declares what the proposer remembers of an entry while it awaits its commit, and how many such entries there may be.
 */

import type { EntryPushes } from './copies.ts';
import type { ForwardedRequest } from './forwarded-requests.ts';
import type { Proposal } from './proposals.ts';
import type { Request } from './requests.ts';

/**
 * The most entries that may await their commit, not counting entries with new series names. Inputs get fewer, which
 * leaves a slot for decisions.
 */
export const IN_FLIGHT_MAX = { input: 1, own: 2 } as const;

/** An entry that this node has proposed but not yet applied. */
export interface Pending {
  readonly own: readonly Proposal[];
  readonly request: Request | null;
  /**
   * Whether the entry has a `request` command that identifies `request`. Only then is it safe to propose the request
   * again.
   */
  readonly isNamed: boolean;
  readonly forwarded: readonly ForwardedRequest[];
  readonly at: number;
  readonly pushes?: EntryPushes;
}
