/** How far an alert has come towards one integration, in one episode. */

import type { StageClock } from './stage-clock.ts';
import type { Line } from './story-lines.ts';

export interface Progress {
  readonly receiver: string;
  /** Null where it is not known when the episode began, and once it was notified. */
  clock: StageClock | null;
  isNotified: boolean;
  /** Whether it waited for a step, a deadline or a digest, which are no stages of a latency. */
  hasWaited?: boolean;
  /** The last line about it. */
  open: Line | null;
  /** The notification that is to be delivered. */
  owed: { readonly at: number; readonly index: number; readonly reason: string } | null;
  /** Notifications that failed since the last delivery. */
  readonly failed: Set<string>;
}

export function newProgress(receiver: string, clock: StageClock | null): Progress {
  return { receiver, clock, isNotified: false, open: null, owed: null, failed: new Set() };
}

/** Why what was owed to an integration is not sent any more. */
export const GIVEN_UP = {
  reload: 'by the new configuration it has no such group',
  'group gone': 'its group was gone',
  'alerts dropped': 'all alerts of its group ended over a day ago',
  'escalation ended': 'the escalation has ended',
  'integration gone': 'the receiver no longer has this integration',
} as const;
