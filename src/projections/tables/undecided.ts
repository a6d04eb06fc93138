/** The new series of a shard that may still have an alert on their former shard: see `series/undecided.ts`. */

import { numbered } from './layout.ts';

/** By series id: the ids of plain checks. A row is never empty. */
export const UNDECIDED = {
  ...numbered<readonly number[]>(),
  counted: 'never',
  section: null,
} as const;
