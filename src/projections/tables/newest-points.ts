/** The time of the newest point of each series in breach: see `series/point-order.ts`. */

import { numbered } from './layout.ts';

export interface NewestPoint {
  /** The time that its sender gave the point. */
  readonly time: number;
  /** The shortest distance between two successive newest points; 0 while there was only one. */
  readonly stepMs: number;
  /** The time of the point that last ended a breach of the series. */
  readonly recoveredAt?: number;
  /** Present while only older points come: the listening time at which the first came, and how many have come. */
  readonly older?: { readonly since: number; readonly count: number };
}

/** By series id. A row stays for a short time after the last breach of its series has ended. */
export const NEWEST_POINTS = {
  ...numbered<NewestPoint>(),
  counted: 'never',
  section: null,
} as const;
