/** The table that holds the timestamp of the newest point of each series in breach: see `series/point-order.ts`. */

import { numbered } from './layout.ts';

export interface NewestPoint {
  /** The timestamp that the sender gave the point. */
  readonly time: number;
  /**
   * The estimated step of the series: the shortest time seen between two successive newest points. 0 until there were
   * two points.
   */
  readonly stepMs: number;
  /** The timestamp of the point that last ended a breach of the series. */
  readonly recoveredAt?: number;
  /**
   * Present while only points older than `time` arrive. It holds the listening time at which the first of them arrived,
   * and their number.
   */
  readonly older?: { readonly since: number; readonly count: number };
}

/** The rows are keyed by series id. A row is kept for a short time after the last breach of its series has ended. */
export const NEWEST_POINTS = {
  ...numbered<NewestPoint>(),
  counted: 'never',
  section: null,
} as const;
