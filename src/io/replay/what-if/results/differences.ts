/**
 * The messages of both sides in pairs: those that both have, those of one side only, and those at
 * another time.
 *
 * Promise: pure. Two messages are the same when one integration gets the same content about the
 * same alerts, while these fire in both; repeats are paired with repeats. Then messages with other
 * content about the same alerts are paired, so that a message with one more alert is not two
 * differences.
 */

import type { Span } from '../../against/compare.ts';
import { isSameEpisode, type Episode } from './episodes.ts';
import { isTo, type Message } from './messages.ts';
import type { OtherSide } from '../../why-not/first-blocker.ts';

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
  readonly stage: OtherSide['stage'];
  /** What each side has there; null where it says the message. */
  readonly a: string | null;
  readonly b: string | null;
}

export interface MessageDifference {
  readonly what: DifferenceKind;
  /** When the first of both came, in epoch milliseconds. */
  readonly at: number;
  readonly a: Message | null;
  readonly b: Message | null;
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
  readonly lost: readonly Message[];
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

type Pair = readonly [a: Message | null, b: Message | null];

export function differencesOf(
  a: readonly Message[],
  b: readonly Message[],
  scope: DifferenceScope,
): Differences {
  const counts = new Map<string, ReceiverCounts>();
  const [inA, inB] = [byIntegration(a), byIntegration(b)];
  const differences: MessageDifference[] = [];
  const overdue: MessageDifference[] = [];
  let [same, undecided] = [0, 0];
  for (const name of [...new Set([...inA.keys(), ...inB.keys()])].sort()) {
    const count = { name, a: 0, b: 0, onlyA: 0, onlyB: 0, earlierB: 0, laterB: 0 };
    for (const pair of paired(inA.get(name) ?? [], inB.get(name) ?? [], scope.toleranceMs)) {
      if (!isIn(pair, scope.range) || !pair.some((each) => isSelected(each, scope))) continue;
      if (pair[0]?.end === 'delivered') count.a++;
      if (pair[1]?.end === 'delivered') count.b++;
      const difference = differenceOf(pair, scope.toleranceMs);
      if (difference === null) {
        if (pair[0]?.end === 'delivered') same++;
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
    same,
    undecided,
    overdue,
    mayLose: lostOf(overdue, b, scope).length > 0,
    differences: differences.sort((one, other) => one.at - other.at),
    lost: lostOf(differences, b, scope),
  };
}

function isSelected(message: Message | null, { alerts, receiver }: DifferenceScope): boolean {
  if (message === null) return false;
  if (receiver !== undefined && !isTo(message, receiver)) return false;
  return (
    alerts === undefined || [...message.firing, ...message.resolved].some((key) => alerts.has(key))
  );
}

/** Whether the log ends before one side has said what the other one has. */
function mayFollow([a, b]: Pair, endsAt: number): boolean {
  if (a !== null && b !== null) return isUnderWay(a) || isUnderWay(b);
  const { because, firingEpisodes } = (a ?? b) as Message;
  // A wait leads to no notification of alerts that have ended meanwhile.
  const haveEnded = firingEpisodes.length > 0 && firingEpisodes.every(({ to }) => to <= endsAt);
  return !haveEnded && (because?.waitsUntil ?? 0) >= endsAt;
}

function isOverdue({ a, at, b }: MessageDifference, toleranceMs: number): boolean {
  if (a !== null && b !== null) return false;
  return ((a ?? b)?.because?.waitsUntil ?? 0) - at > toleranceMs;
}

/** One that failed until the end was not delivered; of the others nobody knows. */
function isUnderWay({ end, failedAt }: Message): boolean {
  return end === 'waiting' && failedAt.length === 0;
}

function countIn(count: ReceiverCounts, { what }: MessageDifference): void {
  if (what === 'only A' || what === 'never sent B') count.onlyA++;
  if (what === 'only B' || what === 'never sent A') count.onlyB++;
  if (what === 'earlier B') count.earlierB++;
  if (what === 'later B') count.laterB++;
}

function byIntegration(messages: readonly Message[]): ReadonlyMap<string, readonly Message[]> {
  const all = new Map<string, Message[]>();
  for (const message of messages) {
    const known = all.get(message.integration);
    if (known === undefined) all.set(message.integration, [message]);
    else known.push(message);
  }
  return all;
}

/**
 * A pair belongs to the range when the earlier of both does: the other may lie behind its border. So does one that was
 * decided before the range, and first delivered in it.
 */
function isIn(pair: Pair, { from, to }: Span): boolean {
  const delivered = pair.flatMap((each) => (each?.end === 'delivered' ? [each.endedAt] : []));
  const times = delivered.length === 0 ? [] : [Math.min(...delivered)];
  return [timeOf(pair), ...times].some((at) => at >= from && at <= to);
}

function timeOf(pair: Pair): number {
  return Math.min(...pair.flatMap((message) => (message === null ? [] : [gotAt(message)])));
}

/** When the receiver got it, or the first time at which it was due. */
function gotAt({ decidedAt, end, endedAt }: Message): number {
  return end === 'delivered' ? endedAt : decidedAt;
}

function differenceOf([a, b]: Pair, toleranceMs: number): MessageDifference | null {
  const [isInA, isInB] = [a?.end === 'delivered', b?.end === 'delivered'];
  // Messages that are delivered on neither side are not a difference, for any number of decisions.
  if (!isInA && !isInB) return null;
  const at = timeOf([a, b]);
  if (a === null) return { what: 'only B', at, a, b, deltaMs: null, because: becauseOf(a, b) };
  if (b === null) return { what: 'only A', at, a, b, deltaMs: null, because: becauseOf(a, b) };
  const because = becauseOf(a, b);
  if (!isInA || !isInB) {
    const end: Because = { stage: 'receiver', a: failureOf(a), b: failureOf(b) };
    const what = isInA ? 'never sent B' : 'never sent A';
    return { what, at, a, b, deltaMs: null, because: [...because, end] };
  }
  const deltaMs = b.endedAt - a.endedAt;
  if (Math.abs(deltaMs) > toleranceMs) {
    return { what: deltaMs < 0 ? 'earlier B' : 'later B', at, a, b, deltaMs, because };
  }
  return contentOf(a) === contentOf(b)
    ? null
    : { what: 'other alerts', at, a, b, deltaMs, because };
}

const FAILURES = {
  rejected: 'refused by the receiver',
  'given up': 'given up',
  waiting: 'not delivered by the end',
} as const;

/** Why a message was not delivered; null where it was. */
function failureOf({ end, tries }: Message): string | null {
  if (end === 'delivered') return null;
  return `${FAILURES[end]}, after ${tries} ${tries === 1 ? 'try' : 'tries'}`;
}

function becauseOf(a: Message | null, b: Message | null): readonly Because[] {
  const because: Because[] = [];
  // Each was asked of the other side at its own time.
  if (a !== null && a.because !== null)
    because.push({ stage: a.because.stage, a: null, b: a.because.text });
  if (b !== null && b.because !== null)
    because.push({ stage: b.because.stage, a: b.because.text, b: null });
  return because;
}

/** Messages of A about a firing of an alert that has no notification in B. */
function lostOf(
  differences: readonly MessageDifference[],
  b: readonly Message[],
  { alerts }: DifferenceScope,
): readonly Message[] {
  // A message with a counterpart counts too: the counterpart may lack one of its alerts.
  const delivered = differences.flatMap(({ a }) => (a?.end === 'delivered' ? [a] : []));
  if (delivered.length === 0) return [];
  const notified = notifiedEpisodes(b);
  return delivered.filter(({ firing, firingEpisodes }) =>
    firing.some((fingerprint, i) => {
      if (alerts?.has(fingerprint) === false) return false;
      const episode = firingEpisodes[i] as Episode;
      const others = notified.get(fingerprint) ?? [];
      const other = others[firstFrom(others, episode.from, ({ to }) => to)];
      return other === undefined || !isSameEpisode(episode, other, 0);
    }),
  );
}

/** The episodes of which a receiver was notified, by fingerprint and in the order of time. */
function notifiedEpisodes(messages: readonly Message[]): ReadonlyMap<string, readonly Episode[]> {
  const all = new Map<string, Episode[]>();
  for (const { end, firing, firingEpisodes } of messages) {
    if (end !== 'delivered') continue;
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

/** A repeat is not paired with a notification of something new, however near it is. */
function isRepeat({ reason }: Message): boolean {
  return reason === 'repeat interval elapsed';
}

const contents = new WeakMap<Message, string>();

function contentOf(message: Message): string {
  const known = contents.get(message);
  if (known !== undefined) return known;
  const { firing, resolved } = message;
  const content = JSON.stringify([firing.toSorted(), resolved.toSorted(), isRepeat(message)]);
  contents.set(message, content);
  return content;
}

/** Pairs the messages of one integration: first those that say the same, then those about the same alerts. */
function paired(
  as: readonly Message[],
  bs: readonly Message[],
  toleranceMs: number,
): readonly Pair[] {
  const same = new Aligned(as, bs, { namesOf: (message) => [contentOf(message)], toleranceMs });
  const alike = new Aligned(same.restA, same.restB, {
    namesOf: (message) =>
      [...message.firing, ...message.resolved]
        .slice(0, ALERTS_PAIRED)
        .map((fingerprint) => `${isRepeat(message)} ${fingerprint}`),
    toleranceMs,
  });
  return [
    ...same.pairs,
    ...alike.pairs,
    ...alike.restA.map((a): Pair => [a, null]),
    ...alike.restB.map((b): Pair => [null, b]),
  ];
}

/** Of a message about thousands of alerts some are enough to find its counterpart. */
const ALERTS_PAIRED = 64;

interface How {
  /** Messages that have one of these in common may be a pair. */
  readonly namesOf: (message: Message) => readonly string[];
  readonly toleranceMs: number;
}

/**
 * Pairs messages that have a name in common and are of the same episode, the nearest first. Each is compared with those
 * next to it only, so that a repeat that one side lacks does not shift all behind it.
 */
class Aligned {
  readonly pairs: readonly Pair[];
  readonly restA: readonly Message[];
  readonly restB: readonly Message[];

  constructor(as: readonly Message[], bs: readonly Message[], how: How) {
    const named = byName(bs, how);
    const candidates = as.flatMap((a) => neighboursOf(a, named, how));
    const taken = new Set<Message>();
    this.pairs = candidates
      .sort((one, other) => one.awayMs - other.awayMs)
      .flatMap(({ a, b }): Pair[] => {
        if (taken.has(a) || taken.has(b)) return [];
        taken.add(a).add(b);
        return [[a, b]];
      });
    this.restA = as.filter((a) => !taken.has(a));
    this.restB = bs.filter((b) => !taken.has(b));
  }
}

interface Candidate {
  readonly a: Message;
  readonly b: Message;
  readonly awayMs: number;
}

function byName(
  messages: readonly Message[],
  { namesOf }: How,
): ReadonlyMap<string, readonly Message[]> {
  const all = new Map<string, Message[]>();
  for (const message of messages) {
    for (const name of namesOf(message)) {
      const known = all.get(name);
      if (known === undefined) all.set(name, [message]);
      else known.push(message);
    }
  }
  for (const list of all.values()) list.sort((one, other) => gotAt(one) - gotAt(other));
  return all;
}

/** The messages of B next to one of A, before it and behind it. */
function neighboursOf(
  a: Message,
  named: ReadonlyMap<string, readonly Message[]>,
  { namesOf, toleranceMs }: How,
): readonly Candidate[] {
  return namesOf(a).flatMap((name) => {
    const list = named.get(name) ?? [];
    const behind = firstFrom(list, gotAt(a), gotAt);
    return [list[behind - 1], list[behind]].flatMap((b) => {
      if (b === undefined || !isOfSameEpisode(a, b, toleranceMs)) return [];
      return [{ a, b, awayMs: Math.abs(gotAt(b) - gotAt(a)) }];
    });
  });
}

/** The place of the first item whose time is `at` or later, by halves. */
function firstFrom<Item>(items: readonly Item[], at: number, time: (item: Item) => number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (time(items[middle] as Item) < at) low = middle + 1;
    else high = middle;
  }
  return low;
}

function isOfSameEpisode(a: Message, b: Message, toleranceMs: number): boolean {
  return a.episodes.some((episode) =>
    b.episodes.some((other) => isSameEpisode(episode, other, toleranceMs)),
  );
}
