/** The state before the first entry of a log. */

import { TABLES, type KeptState } from './tables.ts';

export const INITIAL_STATE = Object.fromEntries(
  Object.entries(TABLES).map(([name, { initial }]) => [name, initial]),
) as unknown as KeptState;
