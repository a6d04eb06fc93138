/** Why a receiver was not notified of an alert: the first stage that stopped it. */

import type { Story } from '../../api/stories.ts';
import { timeText } from '../../lib/time/time-text.ts';
import type { StageClock } from './stage-clock.ts';
import type { Line } from './story-lines.ts';
import { breachText } from './waiting.ts';

/** How far an alert has come on its way to one integration. */
export interface Way {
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

type Answer = Omit<NonNullable<Story['whyNot']>, 'receiver'>;

const STAGES = {
  'held back': 'muted',
  'given up': 'given up',
  'not reached': 'receiver',
  'no answer': 'receiver',
  refused: 'receiver',
  owed: 'waiting',
} as const satisfies Partial<Record<Line['what'], Answer['stage']>>;

interface About {
  readonly isFiring: boolean;
  readonly breach: Story['breach'];
  readonly receivers: readonly string[];
  readonly resolvedAt: number | null;
  /** When the receiver was notified before the range. */
  readonly notifiedAt: number | undefined;
}

export function whyNot(
  receiver: string,
  lines: readonly Line[],
  { breach, isFiring, notifiedAt, receivers, resolvedAt }: About,
): Answer {
  const own = lines.filter(
    (line) => line.receiver === receiver || line.receiver.startsWith(`${receiver}/`),
  );
  const notified = own.find(({ what }) => what === 'notified');
  if (notified !== undefined) {
    const why = notified.text.replace(/^notified: /, '');
    return { stage: 'notified', text: `it was notified, with entry ${notified.index} (${why})` };
  }
  if (notifiedAt !== undefined && !lines.some(({ what }) => what === 'not known')) {
    return {
      stage: 'notified',
      text: `it was notified before the range, at ${timeText(notifiedAt)}`,
    };
  }
  const unknown = lines.find(({ what }) => what === 'not known');
  if (unknown !== undefined) {
    return { stage: 'not known', text: `it may have been: ${unknown.text}` };
  }
  if (!isFiring) {
    return { stage: 'not firing', text: breach === null ? 'it did not fire' : breachText(breach) };
  }
  const isRouted = receivers.some((name) => receiver === name || receiver.startsWith(`${name}/`));
  for (const line of own) {
    // A reload also routes an alert that has ended; the missing route stopped it before that.
    if (!isRouted && line.at > (resolvedAt ?? Infinity)) continue;
    const stage = Object.hasOwn(STAGES, line.what)
      ? STAGES[line.what as keyof typeof STAGES]
      : null;
    if (stage !== null) return { stage, text: line.text.replace(/^not notified: /, '') };
  }
  if (!isRouted) {
    return {
      stage: 'no route',
      text: `no route leads there: the alert goes to ${receivers.join(', ')}`,
    };
  }
  const leaderless = lines.findLast(({ what }) => what === 'no leader');
  return leaderless === undefined
    ? { stage: 'waiting', text: 'its group was not decided yet: group_wait, or the next tick' }
    : { stage: 'no leader', text: leaderless.text };
}
