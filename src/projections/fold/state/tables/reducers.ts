/** The table that holds the reducer version, which selects the rules of the fold. */

import type { WholeLayout } from './layout.ts';

/**
 * The reducer version with which every log starts, until a command switches it. Never change this: old logs depend on
 * it.
 */
export const REDUCER_VERSION = 1;

const LAYOUT: WholeLayout<{ readonly version: number }> = {
  layout: 'whole',
  initial: { version: REDUCER_VERSION },
  hasPage: ({ version }) => version > REDUCER_VERSION,
  rows: 'fields',
};

/** This table has no text section, because the snapshot's manifest already shows the version. */
export const REDUCERS = { ...LAYOUT, counted: 'never', section: null } as const;
