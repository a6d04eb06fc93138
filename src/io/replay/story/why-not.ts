/** Why a receiver was not notified of an alert in a range: the first blocker that its history shows. */

import type { Story } from '../../api/stories.ts';
import { blockerText, STAGES, type Blocker } from '../why-not/blocker.ts';
import type { EscalationTrail } from './escalation-trail.ts';
import type { Line } from './story-lines.ts';
import { breachText } from './waiting.ts';

interface AlertHistory {
  readonly isFiring: boolean;
  readonly breach: Story['breach'];
  readonly receivers: readonly string[];
  readonly trail: EscalationTrail;
  readonly resolvedAt: number | null;
  /** When the receiver was notified before the range. */
  readonly notifiedAt: number | undefined;
}

export function whyNot(
  receiver: string,
  lines: readonly Line[],
  history: AlertHistory,
): Omit<NonNullable<Story['whyNot']>, 'receiver'> {
  const blocker = blockerIn(receiver, lines, history);
  return { stage: STAGES[blocker.kind].explain, text: blockerText(blocker) };
}

function blockerIn(
  receiver: string,
  lines: readonly Line[],
  { breach, isFiring, notifiedAt, receivers, resolvedAt, trail }: AlertHistory,
): Blocker {
  const own = lines.filter(
    (line) => line.receiver === receiver || line.receiver.startsWith(`${receiver}/`),
  );
  const notified = own.find(({ what }) => what === 'notified')?.blocker;
  if (notified !== undefined) return notified;
  const unknown = lines.find(({ what }) => what === 'not known');
  if (unknown !== undefined)
    return { kind: 'not known', text: `it may have been: ${unknown.text}` };
  if (notifiedAt !== undefined)
    return { kind: 'notified', at: notifiedAt, detail: 'before the range' };
  if (!isFiring) return breachBlocker(breach);
  const isRouted = receivers.some((name) => receiver === name || receiver.startsWith(`${name}/`));
  const unreached = isRouted ? null : trail.blocker(receiver, resolvedAt !== null);
  for (const { at, blocker } of own) {
    // A reload also routes an alert that has ended; the missing route stopped it before that.
    if (blocker !== undefined && (isRouted || at <= (resolvedAt ?? Infinity))) return blocker;
  }
  if (!isRouted && unreached === null) return { kind: 'no route', receivers };
  // What mutes an alert, or leaves its policy without people, is recorded for its group and not for each person.
  const held =
    unreached !== null && trail.isIdle ? lines.findLast(stopsEscalation)?.blocker : undefined;
  if (held !== undefined) return held;
  if (unreached !== null && unreached.kind !== 'group wait') return unreached;
  const leaderless = lines.findLast(({ what }) => what === 'no leader');
  return leaderless === undefined
    ? { kind: 'group wait' }
    : { kind: 'no leader', text: leaderless.text };
}

function stopsEscalation({ blocker }: Line): boolean {
  return (
    blocker?.kind === 'muted' ||
    (blocker?.kind === 'withheld' && blocker.reason === 'nobody is on call')
  );
}

function breachBlocker(breach: Story['breach']): Blocker {
  if (breach === null) return { kind: 'not firing' };
  if (breach.state === 'ended') return { kind: 'breach ended', text: breachText(breach) };
  const { firesAt, limit, state, waitsFor } = breach;
  if (state === 'deferred') return { kind: 'deferred', limit };
  return { kind: 'pending', firesAt: firesAt === null ? null : Date.parse(firesAt), waitsFor };
}
