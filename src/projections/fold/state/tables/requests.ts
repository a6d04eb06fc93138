/**
 * The table that records which requests of each node were folded, keyed by node id. It lets the fold skip a request
 * that was sent twice.
 */

import { keyed } from './layout.ts';

/** The folded requests of a node since its last start. */
export interface Requests {
  readonly incarnation: number;
  /** Every request with a smaller number was either folded or abandoned by its client. */
  readonly settledBelow: number;
  /**
   * The numbers above `settledBelow` that were folded, ascending. The request numbered `settledBelow` itself has not
   * been folded.
   */
  readonly applied: readonly number[];
}

/** A single node that was never part of a cluster has no rows here, so a count of 0 is not printed. */
export const REQUESTS = { ...keyed<Requests>(), counted: 'with rows', section: null } as const;
