/**
 * The table of obstacles. A row is keyed by its obstacle and a hash of the settings that the obstacle is about. So one
 * row covers all integrations that share a revoked token, and a rename does not affect it.
 */

import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';

export interface ObstacleRow {
  /** When the cluster learned of the obstacle. */
  readonly since: number;
}

export const OBSTACLE_ROWS = {
  ...keyed<ObstacleRow>(),
  counted: 'with rows',
  section: section(
    'OBSTACLES TO DELIVERY',
    ({ obstacles }: { readonly obstacles: Table<ObstacleRow> }) => entries(obstacles),
    [
      { title: 'OBSTACLE', cell: ([key]) => key },
      { title: 'SINCE', cell: ([, { since }], timeText) => timeText(since) },
    ],
  ),
} as const;
