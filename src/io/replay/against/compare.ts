/**
 * Compares the notifications of two logs, A and B: which are the same, which have no counterpart, and which came at a
 * different time.
 *
 * Two notifications are the same if they have the same integration, group labels, firing alerts and resolved alerts,
 * and either both are repeats or neither is. They are paired in time order, as long as their alerts fire in both logs.
 * No difference is reported for a time in which either log is unknown.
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
  /** The time of the earlier of the two notifications, or of the only one. */
  readonly at: number;
  readonly a: Decision | null;
  readonly b: Decision | null;
  /** The notification to show. If both logs have it, this is the notification from A. */
  readonly notification: Decision;
  readonly laterMs: number;
  /** What the log without the notification decided about the same alerts instead; null if it decided nothing. */
  readonly instead: Decision | null;
}

export interface Comparison {
  readonly same: number;
  readonly onlyInA: number;
  readonly onlyInB: number;
  readonly later: number;
  /** The number of notifications that cannot be compared, because the other log has an unknown part near that time. */
  readonly undecided: number;
  /** The differences in time order. */
  readonly differences: readonly Difference[];
}

/**
 * Notifications that are further apart than this are never paired. They belong to two incidents or are two repeats, and
 * are not one delayed notification.
 */
export const LATE_MS_MAX = 3_600_000;

export function compare(a: Decisions, b: Decisions, scope: Scope): Comparison {
  const { range, toleranceMs, unknown } = scope;
  const isIn = ({ decidedAt: at }: Decision): boolean => at >= range.from && at <= range.to;
  let same = 0;
  let undecided = 0;
  const differences: Difference[] = [];
  // Pair first and apply the range afterwards, because a notification near the edge of the range may have its
  // counterpart outside.
  for (const pair of pairMessages(a.notifications, b.notifications, pairingRules(toleranceMs))) {
    if (pair.a !== null && pair.b !== null) {
      const laterMs = Math.abs(pair.b.decidedAt - pair.a.decidedAt);
      const earlier = pair.a.decidedAt <= pair.b.decidedAt ? pair.a : pair.b;
      if (laterMs <= toleranceMs) {
        if (isIn(pair.a) || isIn(pair.b)) same++;
      } else if (isIn(earlier)) {
        const what = pair.b === earlier ? 'later in A' : 'later in B';
        const at = earlier.decidedAt;
        // If a part of the time between the two is unknown, the later log may have notified earlier than it appears.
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
  const from = Math.min(one, other);
  const to = Math.max(one, other);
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

/** Returns the time from when the first of a notification's alerts fired until the last resolved. */
function spanOf({ episodes }: Decision): Span {
  return {
    from: episodes.reduce((least, { from }) => Math.min(least, from), Infinity),
    to: episodes.reduce((most, { to }) => Math.max(most, to), -Infinity),
  };
}
