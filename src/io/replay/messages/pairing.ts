/**
 * Pairs the messages of two sides, for `replay --against` and for what-if.
 *
 * Every message ends up in exactly one `Pair`. Two messages are paired only if they go to the same integration, share a
 * key, and are either both repeats or both not.
 */

import { addToList } from '#state/store/collections.ts';
import { isRepeat, type Message } from './message.ts';

/** A message with its counterpart on the other side, or with null if it has none. */
export type Pair<M> =
  | { readonly a: M; readonly b: M }
  | { readonly a: M; readonly b: null }
  | { readonly a: null; readonly b: M };

export interface PairingRules<M> {
  /**
   * Each function returns the keys of a message. There is one pass for each function, over the messages that are still
   * unpaired.
   */
  readonly passes: readonly ((message: M) => readonly string[])[];
  readonly timeOf: (message: M) => number;
  /** Returns whether two messages that share a key and are `distanceMs` apart are about the same incident. */
  readonly canPair: (a: M, b: M, distanceMs: number) => boolean;
  /**
   * How to choose between the earlier and the later candidate on the other side. `nearest` takes the nearer candidate.
   * `earlierWithinMs` takes the earlier candidate if it is within that time, so that a side with a constant delay shows
   * no differences; it needs passes with one key for each message.
   */
  readonly prefer: 'nearest' | { readonly earlierWithinMs: number };
}

export function pairMessages<M extends Message>(
  as: readonly M[],
  bs: readonly M[],
  rules: PairingRules<M>,
): readonly Pair<M>[] {
  const { passes, prefer } = rules;
  let pairs: readonly Pair<M>[] = singles(as, bs);
  for (const pass of passes) {
    const keysOf = (message: M): readonly string[] =>
      pass(message).map((key) => `${message.integration} ${isRepeat(message)} ${key}`);
    const restA: M[] = [];
    const restB: M[] = [];
    for (const { a, b } of pairs) {
      if (a !== null && b === null) restA.push(a);
      if (a === null && b !== null) restB.push(b);
    }
    const found =
      prefer === 'nearest'
        ? nearestFirst(restA, restB, keysOf, rules)
        : inOrder(restA, restB, keysOf, { ...rules, ...prefer });
    pairs = [...pairs.filter(({ a, b }) => a !== null && b !== null), ...found];
  }
  return pairs;
}

type KeysOf<M> = (message: M) => readonly string[];

function singles<M>(as: readonly M[], bs: readonly M[]): readonly Pair<M>[] {
  return [...as.map((a) => ({ a, b: null })), ...bs.map((b) => ({ a: null, b }))];
}

/**
 * Pairs the closest messages first. Only direct neighbours in time are candidates, so that a repeat that one side lacks
 * does not shift all later pairs.
 */
function nearestFirst<M>(
  as: readonly M[],
  bs: readonly M[],
  keysOf: KeysOf<M>,
  { canPair, timeOf }: PairingRules<M>,
): readonly Pair<M>[] {
  const inB = byKey(bs, keysOf);
  for (const row of inB.values()) row.sort((one, other) => timeOf(one) - timeOf(other));
  const candidates = as.flatMap((a) =>
    keysOf(a).flatMap((key) => {
      const row = inB.get(key) ?? [];
      const next = firstFrom(row, timeOf(a), timeOf);
      return row
        .slice(Math.max(next - 1, 0), next + 1)
        .map((b) => ({ a, b, distanceMs: Math.abs(timeOf(b) - timeOf(a)) }))
        .filter(({ b, distanceMs }) => canPair(a, b, distanceMs));
    }),
  );
  const pairs: Pair<M>[] = [];
  const taken = new Set<M>();
  for (const { a, b } of candidates.sort((one, other) => one.distanceMs - other.distanceMs)) {
    if (taken.has(a) || taken.has(b)) continue;
    taken.add(a).add(b);
    pairs.push({ a, b });
  }
  const isSingle = (message: M): boolean => !taken.has(message);
  return [...pairs, ...singles(as.filter(isSingle), bs.filter(isSingle))];
}

/**
 * Walks both sides in time order. A message stays unpaired if the next message on its side is closer to the candidate
 * on the other side.
 */
function inOrder<M>(
  as: readonly M[],
  bs: readonly M[],
  keysOf: KeysOf<M>,
  { canPair, earlierWithinMs, timeOf }: PairingRules<M> & { readonly earlierWithinMs: number },
): readonly Pair<M>[] {
  const distance = (one: M, other: M | undefined): number =>
    other === undefined ? Infinity : Math.abs(timeOf(one) - timeOf(other));
  const inA = byKey(as, keysOf);
  const inB = byKey(bs, keysOf);
  return [...new Set([...inA.keys(), ...inB.keys()])].flatMap((key) => {
    const rowA = inA.get(key) ?? [];
    const rowB = inB.get(key) ?? [];
    const pairs: Pair<M>[] = [];
    for (let i = 0, j = 0; ;) {
      const a = rowA[i];
      const b = rowB[j];
      if (a === undefined || b === undefined) {
        return [...pairs, ...singles(rowA.slice(i), rowB.slice(j))];
      }
      const isBFirst = timeOf(b) < timeOf(a);
      const distanceMs = distance(a, b);
      const nextMs = isBFirst ? distance(a, rowB[j + 1]) : distance(b, rowA[i + 1]);
      const isPair = distanceMs <= Math.max(earlierWithinMs, nextMs) && canPair(a, b, distanceMs);
      const pair = isPair ? { a, b } : isBFirst ? { a: null, b } : { a, b: null };
      pairs.push(pair);
      if (pair.a !== null) i++;
      if (pair.b !== null) j++;
    }
  });
}

/** Groups items by key, keeping their order. */
export function byKey<Item>(items: readonly Item[], keysOf: KeysOf<Item>): Map<string, Item[]> {
  const all = new Map<string, Item[]>();
  for (const item of items) {
    for (const key of keysOf(item)) addToList(all, key, item);
  }
  return all;
}

/** Returns the position of the first item whose time is `at` or later. The items must be sorted by time. */
export function firstFrom<Item>(
  items: readonly Item[],
  at: number,
  timeOf: (item: Item) => number,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (timeOf(items[middle] as Item) < at) low = middle + 1;
    else high = middle;
  }
  return low;
}
