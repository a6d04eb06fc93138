/**
 * Works out from which stored list item a plain `<secret>` takes its secret, and notices when that is only a guess.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import { jsonOf } from '../files/json.ts';
import { SECRET } from '../redact.ts';
import { taggedMaskIn, withoutTags } from './tags.ts';

/** A stored value, and the same value as the API shows it: with plain masks, and with tagged masks. */
export interface Stored {
  readonly value: unknown;
  readonly shown: unknown;
  readonly tagged: unknown;
}

export interface Origin {
  /** The index of the stored item from which the secrets come. Undefined if the item needs or has no origin. */
  readonly index: number | undefined;
  /** Another stored item that the client may have meant, and that has other secrets. */
  readonly rival: Rival | undefined;
}

interface Rival {
  readonly index: number;
  /** True if no given item keeps the secrets of the rival. */
  readonly isDropped: boolean;
  /** True if the given item is as similar to the rival as to its origin. */
  readonly isTie: boolean;
}

/** The maximum number of pairs of list items that are compared. In longer lists, items are paired by index only. */
const PAIRS_MAX = 10_000;

/** A given item `i` that may come from the stored item `j`. */
interface Pair {
  readonly i: number;
  readonly j: number;
  /** How similar the items look, from 0 to 1. */
  readonly score: number;
  /** True if the given item names the stored item: by its tags, or by spelling out its secret destination. */
  readonly isCertain: boolean;
}

/**
 * Returns the origin of each item of the list under `listKey`. An item that names no stored item comes from the most
 * similar stored item. Among equally similar items, the nearest by position wins.
 */
export function originsOf(
  given: readonly unknown[],
  items: readonly Stored[],
  listKey: string,
): readonly Origin[] {
  const keys = channelTraits(listKey.replace(/_configs$/, ''))?.destinationKeys ?? [];
  const pairs = rankedPairs(given, items, keys);
  const byGiven = new Map<number, Pair>();
  const byStored = new Map<number, Pair>();
  for (const pair of pairs) {
    if (byGiven.has(pair.i) || byStored.has(pair.j)) continue;
    byGiven.set(pair.i, pair);
    byStored.set(pair.j, pair);
  }
  const destinations = items.map(({ shown }) => destinationLeaves(shown, keys).join('\n'));
  const texts = items.map(({ value }) => jsonOf(value));
  const rivals = new Map<number, Rival>();
  for (const { i, j, score } of pairs) {
    const origin = byGiven.get(i);
    const taker = byStored.get(j);
    if (origin === undefined || origin.isCertain || taker?.isCertain === true) continue;
    if (rivals.has(i) || texts[j] === texts[origin.j]) continue;
    const isTie = score === origin.score;
    const looksAlike =
      hasPlainMask(destinations[j] ?? '') && destinations[j] === destinations[origin.j];
    // Either two items that look alike have changed places, or the client has swapped their settings.
    const isSwap = looksAlike && j === i && i < origin.j;
    const isShiftedEdit = isTie && score < 1 && i !== origin.j;
    const isRival = taker === undefined ? isTie || looksAlike : isSwap || isShiftedEdit;
    if (isRival) rivals.set(i, { index: j, isDropped: taker === undefined, isTie });
  }
  return given.map((_, i) => ({ index: byGiven.get(i)?.j, rival: rivals.get(i) }));
}

/** Returns the possible pairs, the most likely first. `keys` are the settings that make up a destination. */
function rankedPairs(
  given: readonly unknown[],
  items: readonly Stored[],
  keys: readonly string[],
): readonly Pair[] {
  const stored = items.map(({ shown, tagged, value }) => {
    const leaves = new Set(leavesOf(shown));
    const destination = destinationLeaves(value, keys);
    const isSecret = destination.some((leaf) => !leaves.has(leaf));
    return { leaves, tags: tagsIn(leavesOf(tagged)), destination: isSecret ? destination : null };
  });
  const isSmall = items.length * given.length <= PAIRS_MAX;
  const pairs = given.flatMap((item, i) => {
    const written = leavesOf(item);
    const leaves = written.map(withoutTags);
    const tags = tagsIn(written);
    const isMasked = leaves.some(hasPlainMask);
    return [...(isSmall ? stored.entries() : [[i, stored[i]] as const])].flatMap(([j, theirs]) => {
      if (theirs === undefined || !tags.every((tag) => theirs.tags.includes(tag))) return [];
      const isSpelledOut = theirs.destination?.every((leaf) => leaves.includes(leaf)) === true;
      if (!isMasked && !isSpelledOut) return [];
      const shared = leaves.filter((leaf) => theirs.leaves.has(leaf)).length;
      const score = shared / Math.max(1, leaves.length + theirs.leaves.size - shared);
      return { i, j, score, isCertain: tags.length > 0 || isSpelledOut };
    });
  });
  // If items were only inserted, the new items do not count for the positions of the others.
  const kept = [...new Set(pairs.map(({ i }) => i))];
  const places = new Map(kept.length < items.length ? [] : kept.map((i, place) => [i, place]));
  const distance = ({ i, j }: Pair): number => Math.abs((places.get(i) ?? i) - j);
  return pairs.sort(
    (a, b) =>
      Number(b.isCertain) - Number(a.isCertain) || b.score - a.score || distance(a) - distance(b),
  );
}

function destinationLeaves(item: unknown, keys: readonly string[]): readonly string[] {
  return leavesOf(item)
    .filter((leaf) => keys.includes(leaf.split(/[/=]/, 2)[1] ?? ''))
    .sort();
}

function hasPlainMask(text: string): boolean {
  return text.includes(SECRET);
}

function tagsIn(leaves: readonly string[]): readonly string[] {
  return leaves.flatMap((leaf) => taggedMaskIn(leaf) ?? []);
}

function leavesOf(value: unknown, path = ''): readonly string[] {
  if (typeof value !== 'object' || value === null) return [`${path}=${String(value)}`];
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, `${path}/${key}`));
}
