/** How far an alert has come towards one integration, in one episode. */

import type { StageClock } from './stage-clock.ts';
import type { Line } from './story-lines.ts';

export interface Progress {
  readonly receiver: string;
  /** Null where it is not known when the episode began, and once it was notified. */
  clock: StageClock | null;
  isNotified: boolean;
  /** The last line about it. */
  open: Line | null;
  /** The notification that is to be delivered. */
  owed: { readonly at: number; readonly index: number; readonly reason: string } | null;
  /** Notifications that failed since the last delivery. */
  readonly failed: Set<string>;
}
