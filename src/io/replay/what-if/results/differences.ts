/**
 * The messages of both sides in pairs: those that both have, those of one side only, and those at
 * another time.
 *
 * Promise: pure. Two messages are the same when one integration gets the same content about the
 * same alerts, while these fire in both; repeats are paired with repeats. Then messages with other
 * content about the same alerts are paired, so that a message with one more alert is not two
 * differences.
 */

import { contentKey, overlaps, type Span } from '../../messages/message.ts';
import {
  byKey,
  firstFrom,
  pairMessages,
  type Pair,
  type PairingRules,
} from '../../messages/pairing.ts';
import { blockerText, STAGES, waitsUntil, type Blocker } from '../../../queries/why-not/blocker.ts';
import type { Episode } from './episodes.ts';
import { isTo, nameOf, type WhatIfMessage } from './messages.ts';
import { isPage, type Sides } from './people.ts';
import { counted } from '../../../lib/text/counted.ts';

export type DifferenceKind =
  | 'only A'
  | 'only B'
  | 'earlier B'
  | 'later B'
  /** At the same time, about other alerts. */
  | 'other alerts'
  /** Both have decided it, and one side's receiver never took it. */
  | 'never sent A'
  | 'never sent B';

export interface Because {
  readonly stage: (typeof STAGES)[Blocker['kind']]['whatIf'];
  /** What each side has there; null where it says the message. */
  readonly a: string | null;
  readonly b: string | null;
}

export interface MessageDifference {
  readonly what: DifferenceKind;
  /** When the first of both came, in epoch milliseconds. */
  readonly at: number;
  readonly a: WhatIfMessage | null;
  readonly b: WhatIfMessage | null;
  /** By how much B's came later; negative for earlier; null where one has none. */
  readonly deltaMs: number | null;
  readonly because: readonly Because[];
}

export interface ReceiverCounts {
  /** The key of its integration. */
  readonly name: string;
  /** Messages that were delivered. */
  a: number;
  b: number;
  onlyA: number;
  onlyB: number;
  earlierB: number;
  laterB: number;
}

export interface Differences {
  readonly receivers: readonly ReceiverCounts[];
  /** The messages that paged a person. */
  readonly paged: Sides<readonly WhatIfMessage[]>;
  readonly same: number;
  /** Messages near the end of the log of which one side has not decided yet. */
  readonly undecided: number;
  /** Those of them for which the other side waits longer than the tolerance: they come later there, or never. */
  readonly overdue: readonly MessageDifference[];
  /** Whether one of these is about an alert without any notification in B so far. */
  readonly mayLose: boolean;
  /** In the order of time. */
  readonly differences: readonly MessageDifference[];
  /** Messages of A about alerts without any notification in B. */
  readonly lost: readonly WhatIfMessage[];
}

export interface DifferenceScope {
  /** The time of the last entry: what one side has not said by then it may say later. */
  readonly endsAt: number;
  readonly range: Span;
  /** What is no further apart came at the same time. */
  readonly toleranceMs: number;
  /** Only the messages to this receiver or integration count. */
  readonly receiver?: string | undefined;
  /** Only the messages about these alerts count; by fingerprint. */
  readonly alerts?: ReadonlyMap<string, unknown> | undefined;
}

type MessagePair = Pair<WhatIfMessage>;

/** Of a message about thousands of alerts some are enough to find its counterpart. */
const ALERTS_PAIRED = 64;

/** Pairs messages with the same content first, and then those that have an alert in common. */
function pairingRules(toleranceMs: number): PairingRules<WhatIfMessage> {
  return {
    passes: [
      (message) => [contentKey(message)],
      ({ firing, resolved }) => [...firing, ...resolved].slice(0, ALERTS_PAIRED),
    ],
    timeOf: gotAt,
    canPair: (a, b) =>
      a.episodes.some((one) => b.episodes.some((other) => overlaps(one, other, toleranceMs))),
    prefer: 'nearest',
  };
}

export function differencesOf(
  a: readonly WhatIfMessage[],
  b: readonly WhatIfMessage[],
  scope: DifferenceScope,
): Differences {
  const counts = new Map<string, ReceiverCounts>();
  const integrationOf = ({ integration }: WhatIfMessage): readonly string[] => [integration];
  const [inA, inB] = [byKey(a, integrationOf), byKey(b, integrationOf)];
  const rules = pairingRules(scope.toleranceMs);
  const differences: MessageDifference[] = [];
  const overdue: MessageDifference[] = [];
  const paged: Sides<WhatIfMessage[]> = { a: [], b: [] };
  let [same, undecided] = [0, 0];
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
  return {
    receivers: [...counts.values()],
    paged,
    same,
    undecided,
    overdue,
    mayLose: lostOf(overdue, b, scope).length > 0,
    differences: differences.sort((one, other) => one.at - other.at),
    lost: lostOf(differences, b, scope),
  };
}

function isSelected(message: WhatIfMessage, { alerts, receiver }: DifferenceScope): boolean {
  if (receiver !== undefined && !isTo(message, receiver)) return false;
  return (
    alerts === undefined || [...message.firing, ...message.resolved].some((key) => alerts.has(key))
  );
}

/** Whether the log ends before one side has said what the other one has. */
function mayFollow({ a, b }: MessagePair, endsAt: number): boolean {
  if (a !== null && b !== null) return isUnderWay(a) || isUnderWay(b);
  const { because, firingEpisodes } = a ?? b;
  // A wait leads to no notification of alerts that have ended meanwhile.
  const haveEnded = firingEpisodes.length > 0 && firingEpisodes.every(({ to }) => to <= endsAt);
  return !haveEnded && (waitsUntil(because?.blocker) ?? 0) >= endsAt;
}

function isOverdue({ a, at, b }: MessageDifference, toleranceMs: number): boolean {
  if (a !== null && b !== null) return false;
  return (waitsUntil((a ?? b)?.because?.blocker) ?? 0) - at > toleranceMs;
}

/** One that failed until the end was not delivered; the result of the others is unknown. */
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
 * A pair belongs to the range when the earlier of both does: the other may lie behind its border. So does one that was
 * decided before the range, and first delivered in it.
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

/** When the receiver got it, or the first time at which it was due. */
function gotAt({ decidedAt, result, endedAt }: WhatIfMessage): number {
  return result === 'delivered' ? endedAt : decidedAt;
}

/** Whether a message was delivered, or was accepted by a service that has not reported its end. */
function wasSent(message: WhatIfMessage | null): boolean {
  return message?.result === 'delivered' || message?.result === 'unconfirmed';
}

function differenceOf(pair: MessagePair, toleranceMs: number): MessageDifference | null {
  const { a, b } = pair;
  const [isInA, isInB] = [wasSent(a), wasSent(b)];
  // Messages that are sent on neither side are not a difference, for any number of decisions.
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

/** Why a message was not delivered; null where it was. */
function failureOf({ result, tries }: WhatIfMessage): string | null {
  if (result === 'delivered') return null;
  return `${FAILURES[result]}, after ${counted(tries, 'attempt')}`;
}

function becauseOf(a: WhatIfMessage | null, b: WhatIfMessage | null): readonly Because[] {
  return [a, b].flatMap((message) => {
    if (message === null || message.because === null) return [];
    const { blocker, labels } = message.because;
    const text = blockerText(blocker, { alert: nameOf(labels) });
    // What blocks the message of one side is in the state of the other one.
    const sides = message === a ? { a: null, b: text } : { a: text, b: null };
    return [{ stage: STAGES[blocker.kind].whatIf, ...sides }];
  });
}

/** Messages of A about a firing of an alert that has no notification in B. */
function lostOf(
  differences: readonly MessageDifference[],
  b: readonly WhatIfMessage[],
  { alerts }: DifferenceScope,
): readonly WhatIfMessage[] {
  // A message with a counterpart counts too: the counterpart may lack one of its alerts.
  const delivered = differences.flatMap(({ a }) => (a?.result === 'delivered' ? [a] : []));
  if (delivered.length === 0) return [];
  const notified = notifiedEpisodes(b);
  return delivered.filter(({ firing, firingEpisodes }) =>
    firing.some((fingerprint, i) => {
      if (alerts?.has(fingerprint) === false) return false;
      const episode = firingEpisodes[i] as Episode;
      const others = notified.get(fingerprint) ?? [];
      const other = others[firstFrom(others, episode.from, ({ to }) => to)];
      return other === undefined || !overlaps(episode, other);
    }),
  );
}

/** The episodes of which a receiver was notified, by fingerprint and in the order of time. */
function notifiedEpisodes(
  messages: readonly WhatIfMessage[],
): ReadonlyMap<string, readonly Episode[]> {
  const all = new Map<string, Episode[]>();
  for (const { result, firing, firingEpisodes } of messages) {
    if (result !== 'delivered') continue;
    for (const [i, fingerprint] of firing.entries()) {
      const episode = firingEpisodes[i] as Episode;
      const known = all.get(fingerprint);
      if (known === undefined) all.set(fingerprint, [episode]);
      else if (known.at(-1) !== episode) known.push(episode);
    }
  }
  for (const episodes of all.values()) episodes.sort((one, other) => one.from - other.from);
  return all;
}
