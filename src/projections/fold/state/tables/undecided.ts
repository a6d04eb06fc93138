/**
 * The table of series that are new on this shard and may still have an alert on their former shard: see
 * `series/undecided.ts`.
 */

import { numbered } from './layout.ts';

/** For each series id, the ids of the plain checks that have not yet ruled out such an alert. A row is never empty. */
export const UNDECIDED = {
  ...numbered<readonly number[]>(),
  counted: 'never',
  section: null,
} as const;
