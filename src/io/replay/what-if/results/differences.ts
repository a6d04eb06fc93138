/**
 * Pairs the messages of the record (A) and the second fold (B), and finds the messages that only one side has or that
 * come at a different time.
 *
 * Two messages are the same if one integration gets the same content while the alerts fire on both sides. Repeats are
 * paired only with repeats. A second pass pairs messages that merely share an alert, so that a message with one more
 * alert counts as one difference and not two. A quiet message is never the same as a page.
 */

import { counted } from '#base/lib/text/counted.ts';
import { isQuiet } from '#fold/alerting/on-call/urgency.ts';
import { blockerText, STAGES, waitsUntil, type Blocker } from '#service/queries/why-not/blocker.ts';
import { noticeText } from '#views/shift-notice-text.ts';
import { contentKey, overlaps, type Span } from '../../messages/message.ts';
import { byKey, pairMessages, type Pair, type PairingRules } from '../../messages/pairing.ts';
import { lossesOf, type Losses, type LossScope } from './losses.ts';
import { isTo, nameOf, wasSent, type WhatIfMessage } from './messages.ts';
import { isPage, type Sides } from './people.ts';

export type DifferenceKind =
  | 'only A'
  | 'only B'
  | 'earlier B'
  | 'later B'
  /** Both sides send a message at the same time, but its alerts differ. */
  | 'other alerts'
  /** Both sides decided to send the message, but on the named side the receiver never accepted it. */
  | 'never sent A'
  | 'never sent B';

export interface Because {
  readonly stage: (typeof STAGES)[Blocker['kind']]['whatIf'];
  /** What blocks the message on each side; null for a side on which nothing blocks it. */
  readonly a: string | null;
  readonly b: string | null;
}

export interface MessageDifference {
  readonly what: DifferenceKind;
  /** The time of the earlier of the two messages, in epoch milliseconds. */
  readonly at: number;
  readonly a: WhatIfMessage | null;
  readonly b: WhatIfMessage | null;
  /** How much later B's message came; negative if it came earlier. Null if only one side sent the message. */
  readonly deltaMs: number | null;
  readonly because: readonly Because[];
}

export interface ReceiverCounts {
  /** The key of the integration. */
  readonly name: string;
  /** The number of messages that were delivered in A; `b` is the same for B. */
  a: number;
  b: number;
  onlyA: number;
  onlyB: number;
  earlierB: number;
  laterB: number;
}

export interface Differences extends Losses {
  readonly receivers: readonly ReceiverCounts[];
  /** The messages that notified a person of a firing alert. */
  readonly paged: Sides<readonly WhatIfMessage[]>;
  /** The incidents that wake somebody only in B. */
  readonly newIncidents: Losses['lostIncidents'];
  readonly same: number;
  /** The number of messages near the end of the log that one side may still send. */
  readonly undecided: number;
  /**
   * The undecided messages for which the other side waits longer than the tolerance. That side sends them later, or
   * never.
   */
  readonly overdue: readonly MessageDifference[];
  /** Whether an overdue message is about an alert that is lost unless B still sends that message. */
  readonly mayLose: boolean;
  /** The differences in time order. */
  readonly differences: readonly MessageDifference[];
}

export interface DifferenceScope extends LossScope {
  /** The time of the last entry. A message that one side has not sent by then may still follow. */
  readonly endsAt: number;
  readonly range: Span;
  /** Messages that are no further apart than this count as simultaneous. */
  readonly toleranceMs: number;
  /** If set, only the messages to this receiver or integration count. */
  readonly receiver?: string | undefined;
}

type MessagePair = Pair<WhatIfMessage>;

/**
 * The most alerts of a message that are used to find its counterpart. A few are enough, even if the message has
 * thousands.
 */
const ALERTS_PAIRED = 64;

/** Pairs messages with the same content first, and then messages that have an alert in common. */
function pairingRules(toleranceMs: number): PairingRules<WhatIfMessage> {
  return {
    passes: [
      (message) => [message.episodes.length === 0 ? noticeKey(message) : contentKey(message)],
      ({ firing, resolved }) => [...firing, ...resolved].slice(0, ALERTS_PAIRED),
    ],
    timeOf: gotAt,
    canPair: (a, b) =>
      isQuiet(a) === isQuiet(b) &&
      (a.episodes.length + b.episodes.length === 0 ||
        a.episodes.some((one) => b.episodes.some((other) => overlaps(one, other, toleranceMs)))),
    prefer: 'nearest',
  };
}

/** A shift notice lists no alerts, so it is paired by what it says. */
function noticeKey({ group, onCall }: WhatIfMessage): string {
  return `${group} ${onCall?.shift ? noticeText(onCall.shift, onCall.person, onCall.schedule) : ''}`;
}

export function differencesOf(
  a: readonly WhatIfMessage[],
  b: readonly WhatIfMessage[],
  scope: DifferenceScope,
): Differences {
  const counts = new Map<string, ReceiverCounts>();
  const integrationOf = ({ integration }: WhatIfMessage): readonly string[] => [integration];
  const inA = byKey(a, integrationOf);
  const inB = byKey(b, integrationOf);
  const rules = pairingRules(scope.toleranceMs);
  const differences: MessageDifference[] = [];
  const overdue: MessageDifference[] = [];
  const paged: Sides<WhatIfMessage[]> = { a: [], b: [] };
  let same = 0;
  let undecided = 0;
  for (const name of [...new Set([...inA.keys(), ...inB.keys()])].sort()) {
    const count = { name, a: 0, b: 0, onlyA: 0, onlyB: 0, earlierB: 0, laterB: 0 };
    for (const pair of pairMessages(inA.get(name) ?? [], inB.get(name) ?? [], rules)) {
      if (!isIn(pair, scope.range) || !messagesIn(pair).some((each) => isSelected(each, scope)))
        continue;
      if (pair.a?.result === 'delivered') count.a++;
      if (pair.b?.result === 'delivered') count.b++;
      if (isPage(pair.a)) paged.a.push(pair.a);
      if (isPage(pair.b)) paged.b.push(pair.b);
      const difference = differenceOf(pair, scope.toleranceMs);
      if (difference === null) {
        if (pair.a?.result === 'delivered') same++;
        continue;
      }
      if (mayFollow(pair, scope.endsAt)) {
        undecided++;
        if (isOverdue(difference, scope.toleranceMs)) overdue.push(difference);
        continue;
      }
      differences.push(difference);
      countIn(count, difference);
    }
    if (count.a + count.b + count.onlyA + count.onlyB > 0) counts.set(name, count);
  }
  differences.sort((one, other) => one.at - other.at);
  // Also check messages that have a counterpart, because the counterpart may lack one of the alerts.
  const lossesAmong = (some: readonly MessageDifference[]): Losses =>
    lossesOf(
      some.flatMap((each) => each.a ?? []),
      { a, b },
      scope,
    );
  // What wakes somebody only in B is what would be lost by going from B to A.
  const relabelled = new Map(scope.relabelled?.entries().map(([key, keyInB]) => [keyInB, key]));
  const ofB = differences.flatMap((each) => each.b ?? []);
  return {
    receivers: [...counts.values()],
    paged,
    newIncidents: lossesOf(ofB, { a: b, b: a }, { relabelled }).lostIncidents.filter(
      ({ hasWoken }) => hasWoken,
    ),
    same,
    undecided,
    overdue,
    mayLose: lossesAmong(overdue).lost.length > 0,
    differences,
    ...lossesAmong(differences),
  };
}

function isSelected(message: WhatIfMessage, { alerts, receiver }: DifferenceScope): boolean {
  if (receiver !== undefined && !isTo(message, receiver)) return false;
  return (
    alerts === undefined || [...message.firing, ...message.resolved].some((key) => alerts.has(key))
  );
}

/** Returns whether the missing message may still follow after the end of the log. */
function mayFollow({ a, b }: MessagePair, endsAt: number): boolean {
  if (a !== null && b !== null) return isUnderWay(a) || isUnderWay(b);
  const { because, firingEpisodes } = a ?? b;
  // Waiting leads to no notification if all the alerts have resolved in the meantime.
  const haveEnded = firingEpisodes.length > 0 && firingEpisodes.every(({ to }) => to <= endsAt);
  return !haveEnded && (waitsUntil(because?.blocker) ?? 0) >= endsAt;
}

function isOverdue({ a, at, b }: MessageDifference, toleranceMs: number): boolean {
  if (a !== null && b !== null) return false;
  return (waitsUntil((a ?? b)?.because?.blocker) ?? 0) - at > toleranceMs;
}

/**
 * Returns whether a message's result is still open. A message that has failed and is still waiting counts as not
 * delivered.
 */
function isUnderWay({ result, failedAt }: WhatIfMessage): boolean {
  return result === 'waiting' && failedAt.length === 0;
}

function countIn(count: ReceiverCounts, { what }: MessageDifference): void {
  if (what === 'only A' || what === 'never sent B') count.onlyA++;
  if (what === 'only B' || what === 'never sent A') count.onlyB++;
  if (what === 'earlier B') count.earlierB++;
  if (what === 'later B') count.laterB++;
}

function messagesIn({ a, b }: MessagePair): readonly WhatIfMessage[] {
  return [a, b].filter((message) => message !== null);
}

/**
 * Returns whether a pair belongs to the range. It does if its earlier message is in the range, even if the other is
 * outside. It also does if it was decided before the range and first delivered inside it.
 */
function isIn(pair: MessagePair, { from, to }: Span): boolean {
  const delivered = messagesIn(pair).flatMap((each) =>
    each.result === 'delivered' ? [each.endedAt] : [],
  );
  const times = delivered.length === 0 ? [] : [Math.min(...delivered)];
  return [timeOf(pair), ...times].some((at) => at >= from && at <= to);
}

function timeOf(pair: MessagePair): number {
  return Math.min(...messagesIn(pair).map(gotAt));
}

/** Returns when a message was delivered, or else when it was first decided. */
function gotAt({ decidedAt, result, endedAt }: WhatIfMessage): number {
  return result === 'delivered' ? endedAt : decidedAt;
}

function differenceOf(pair: MessagePair, toleranceMs: number): MessageDifference | null {
  const { a, b } = pair;
  const isInA = wasSent(a);
  const isInB = wasSent(b);
  // A message that neither side sent is not a difference, however often it was decided.
  if (!isInA && !isInB) return null;
  const at = timeOf(pair);
  if (a === null) return { what: 'only B', at, a, b, deltaMs: null, because: becauseOf(a, b) };
  if (b === null) return { what: 'only A', at, a, b, deltaMs: null, because: becauseOf(a, b) };
  const because = becauseOf(a, b);
  if (!isInA || !isInB) {
    const failure: Because = { stage: 'receiver', a: failureOf(a), b: failureOf(b) };
    const what = isInA ? 'never sent B' : 'never sent A';
    return { what, at, a, b, deltaMs: null, because: [...because, failure] };
  }
  const deltaMs = b.endedAt - a.endedAt;
  if (Math.abs(deltaMs) > toleranceMs) {
    return { what: deltaMs < 0 ? 'earlier B' : 'later B', at, a, b, deltaMs, because };
  }
  return contentKey(a) === contentKey(b)
    ? null
    : { what: 'other alerts', at, a, b, deltaMs, because };
}

const FAILURES = {
  refused: 'refused by the receiver',
  'given up': 'given up',
  waiting: 'not delivered by the end',
  unconfirmed: 'accepted and not confirmed',
} as const;

/** Returns why a message was not delivered, or null if it was. */
function failureOf({ result, tries }: WhatIfMessage): string | null {
  if (result === 'delivered') return null;
  return `${FAILURES[result]}, after ${counted(tries, 'attempt')}`;
}

function becauseOf(a: WhatIfMessage | null, b: WhatIfMessage | null): readonly Because[] {
  return [a, b].flatMap((message) => {
    if (message === null || message.because === null) return [];
    const { blocker, labels } = message.because;
    const text = blockerText(blocker, { alert: nameOf(labels) });
    // A message's blocker was found in the state of the other side, so show it for that side.
    const sides = message === a ? { a: null, b: text } : { a: text, b: null };
    return [{ stage: STAGES[blocker.kind].whatIf, ...sides }];
  });
}
