/** The table that records when each series id was last freed: see `series/series-ids.ts`. */

import { numbered } from './layout.ts';

/**
 * For each series id, the generation in which the id was last freed. The row is kept when the id is reused for a new
 * series.
 */
export const GENERATIONS = { ...numbered<number>(), counted: 'never', section: null } as const;
