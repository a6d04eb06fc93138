/**
 * Works out from which stored list item a plain `<secret>` takes its secret, and notices when that is only a guess.
 */

import { destinationKeysOfType } from '../../../projections/reload/destinations.ts';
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

/**
 * Returns the origin of each item of the list under `listKey`. The origin is the stored item that has the item's tagged
 * masks, or else the most similar stored item. Among equally similar items, the nearest by index wins.
 */
export function originsOf(
  given: readonly unknown[],
  items: readonly Stored[],
  listKey: string,
): readonly Origin[] {
  const stored = items.map(({ shown, tagged }) => ({
    leaves: new Set(leavesOf(shown)),
    tags: new Set(tagsIn(leavesOf(tagged))),
  }));
  const isSmall = items.length * given.length <= PAIRS_MAX;
  const givenLeaves = given.map((item) => leavesOf(item));
  const pairs = givenLeaves.flatMap((written, i) => {
    const [leaves, tags] = [written.map(withoutTags), tagsIn(written)];
    if (!leaves.some(hasPlainMask)) return [];
    return [...(isSmall ? stored.entries() : [[i, stored[i]] as const])].flatMap(([j, theirs]) => {
      if (theirs === undefined || !tags.every((tag) => theirs.tags.has(tag))) return [];
      const shared = leaves.filter((leaf) => theirs.leaves.has(leaf)).length;
      const score = shared / Math.max(1, leaves.length + theirs.leaves.size - shared);
      return { i, j, score, isTagged: tags.length > 0 };
    });
  });
  pairs.sort(
    (a, b) =>
      Number(b.isTagged) - Number(a.isTagged) ||
      b.score - a.score ||
      Math.abs(a.i - a.j) - Math.abs(b.i - b.j),
  );
  const [chosen, taken] = [new Map<number, (typeof pairs)[number]>(), new Set<number>()];
  for (const pair of pairs) {
    if (chosen.has(pair.i) || taken.has(pair.j)) continue;
    chosen.set(pair.i, pair);
    taken.add(pair.j);
  }
  const destinations = items.map(({ shown }) => visibleDestination(shown, listKey));
  const texts = items.map(({ value }) => jsonOf(value));
  const needsGuess = givenLeaves.map((leaves) => leaves.some(hasPlainMask));
  const rivals = new Map<number, Rival>();
  for (const { i, j, score } of pairs) {
    const origin = chosen.get(i);
    if (origin === undefined || !needsGuess[i] || texts[j] === texts[origin.j]) continue;
    const [isDropped, isTie] = [!taken.has(j), score === origin.score];
    const looksAlike = destinations[j] !== undefined && destinations[j] === destinations[origin.j];
    // Two items that look alike have changed places, or else the client has swapped their settings.
    const isSwap = j === i && [...chosen.values()].some((each) => each.j === j && !each.isTagged);
    const isRival = isDropped ? isTie || looksAlike : looksAlike && isSwap && i < origin.j;
    if (isRival && !rivals.has(i)) rivals.set(i, { index: j, isDropped, isTie });
  }
  return given.map((_, i) => ({ index: chosen.get(i)?.j, rival: rivals.get(i) }));
}

/**
 * Returns what a reader of a masked integration sees of its destination. Returns undefined for any other list item, and
 * if no part of the destination is masked.
 */
function visibleDestination(shown: unknown, listKey: string): string | undefined {
  const keys = destinationKeysOfType(listKey.replace(/_configs$/, ''));
  const text = jsonOf(keys.map((key): unknown => Reflect.get(Object(shown), key) ?? null));
  return hasPlainMask(text) ? text : undefined;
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
