/**
 * The notifications of two logs side by side: which of them are the same, which have no counterpart,
 * and which came at another time.
 *
 * Promise: pure. Notifications are the same when they notify one integration of the same alerts, each
 * firing or resolved, in a group of the same labels, and when both are repeats or neither is. They are
 * paired in order of time, while their alerts fire in both logs. Where one of the logs is not known, no
 * difference is claimed.
 */

import { contentKey, overlaps, type Span } from '../messages/message.ts';
import { pairMessages, type PairingRules } from '../messages/pairing.ts';
import type { Decision, Decisions } from './decisions.ts';

export interface Scope {
  readonly range: Span;
  readonly toleranceMs: number;
  /** The unknown parts of each log. */
  readonly unknown: { readonly a: readonly Span[]; readonly b: readonly Span[] };
}

export interface Difference {
  readonly what: 'only in A' | 'only in B' | 'later in A' | 'later in B';
  /** When it was notified first. */
  readonly at: number;
  readonly a: Decision | null;
  readonly b: Decision | null;
  /** The notification: A's where both have it. */
  readonly notification: Decision;
  readonly laterMs: number;
  /** What the log without the notification decided about its alerts instead; null for nothing. */
  readonly instead: Decision | null;
}

export interface Comparison {
  readonly same: number;
  readonly onlyInA: number;
  readonly onlyInB: number;
  readonly later: number;
  /** Notifications of one log, so near to an unknown part of the other that it may have them. */
  readonly undecided: number;
  /** In the order of time. */
  readonly differences: readonly Difference[];
}

/**
 * Notifications that are further apart belong to two incidents, or are two repeats, and not one
 * delayed notification.
 */
export const LATE_MS_MAX = 3_600_000;

export function compare(a: Decisions, b: Decisions, scope: Scope): Comparison {
  const { range, toleranceMs, unknown } = scope;
  const isIn = ({ decidedAt: at }: Decision): boolean => at >= range.from && at <= range.to;
  let [same, undecided] = [0, 0];
  const differences: Difference[] = [];
  // Paired first and cut after: a notification on the border has its counterpart beyond it.
  for (const pair of pairMessages(a.notifications, b.notifications, pairingRules(toleranceMs))) {
    if (pair.a !== null && pair.b !== null) {
      const laterMs = Math.abs(pair.b.decidedAt - pair.a.decidedAt);
      const earlier = pair.a.decidedAt <= pair.b.decidedAt ? pair.a : pair.b;
      if (laterMs <= toleranceMs) {
        if (isIn(pair.a) || isIn(pair.b)) same++;
      } else if (isIn(earlier)) {
        const what = pair.b === earlier ? 'later in A' : 'later in B';
        const at = earlier.decidedAt;
        // What came between them is not known everywhere, so it may have come sooner.
        if (isKnown(pair.a.decidedAt, pair.b.decidedAt, unknown)) {
          differences.push({ ...pair, what, at, notification: pair.a, laterMs, instead: null });
        } else {
          undecided++;
        }
      }
      continue;
    }
    const notification = pair.a ?? pair.b;
    if (!isIn(notification)) continue;
    const other = pair.a === null ? unknown.a : unknown.b;
    if (
      isOutside(notification.decidedAt - toleranceMs, notification.decidedAt + toleranceMs, other)
    ) {
      const what = pair.a === null ? 'only in B' : 'only in A';
      const instead = (pair.a === null ? a : b).nearest(notification);
      differences.push({
        ...pair,
        what,
        at: notification.decidedAt,
        notification,
        laterMs: 0,
        instead,
      });
    } else {
      undecided++;
    }
  }
  const count = (...whats: readonly Difference['what'][]): number =>
    differences.filter(({ what }) => whats.includes(what)).length;
  return {
    same,
    undecided,
    onlyInA: count('only in A'),
    onlyInB: count('only in B'),
    later: count('later in A', 'later in B'),
    differences: differences.toSorted((one, other) => one.at - other.at),
  };
}

function isKnown(one: number, other: number, { a, b }: Scope['unknown']): boolean {
  const [from, to] = [Math.min(one, other), Math.max(one, other)];
  return isOutside(from, to, a) && isOutside(from, to, b);
}

function isOutside(from: number, to: number, spans: readonly Span[]): boolean {
  return !spans.some((span) => overlaps(span, { from, to }));
}

function pairingRules(toleranceMs: number): PairingRules<Decision> {
  return {
    passes: [(decision) => [`${decision.group} ${contentKey(decision)}`]],
    timeOf: ({ decidedAt }) => decidedAt,
    canPair: (a, b, distanceMs) =>
      distanceMs <= toleranceMs ||
      (distanceMs <= LATE_MS_MAX && overlaps(spanOf(a), spanOf(b), toleranceMs)),
    prefer: { earlierWithinMs: toleranceMs },
  };
}

/** From the first firing to the last end of the alerts in a notification. */
function spanOf({ episodes }: Decision): Span {
  return {
    from: episodes.reduce((least, { from }) => Math.min(least, from), Infinity),
    to: episodes.reduce((most, { to }) => Math.max(most, to), -Infinity),
  };
}
