/**
 * Pairs the items of two lists so that as many items as possible get a partner. This is a maximum bipartite matching by
 * augmenting paths.
 */

/** Returns for each item of `first` the index of its partner in `second`, or -1 if it has no partner. */
export function pairItems<A, B>(
  first: readonly A[],
  second: readonly B[],
  fits: (a: A, b: B) => boolean,
): readonly number[] {
  const candidates = first.map((a) => second.flatMap((b, j) => (fits(a, b) ? [j] : [])));
  const partnerOf = new Map<number, number>();
  for (const start of first.keys()) extend(start, candidates, partnerOf);
  const partners = first.map(() => -1);
  for (const [j, i] of partnerOf) partners[i] = j;
  return partners;
}

/**
 * Finds a partner for `start`, and reassigns the partners of other items if necessary. It does not recurse, because the
 * lists may be long.
 */
function extend(
  start: number,
  candidates: readonly (readonly number[])[],
  partnerOf: Map<number, number>,
): void {
  /** Maps an index of the second list to the item of the first list from which the search reached it. */
  const requestedBy = new Map<number, number>();
  const waiting = [start];
  for (let i = waiting.shift(); i !== undefined; i = waiting.shift()) {
    for (const j of candidates[i] ?? []) {
      if (requestedBy.has(j)) continue;
      requestedBy.set(j, i);
      const owner = partnerOf.get(j);
      if (owner === undefined) {
        exchange(j, requestedBy, partnerOf);
        return;
      }
      waiting.push(owner);
    }
  }
}

/**
 * Applies an augmenting path. The free partner goes to the item that requested it, that item's former partner goes to
 * the item that requested it in turn, and so on.
 */
function exchange(
  free: number,
  requestedBy: ReadonlyMap<number, number>,
  partnerOf: Map<number, number>,
): void {
  let position: number | undefined = free;
  while (position !== undefined) {
    const taker = requestedBy.get(position) as number;
    const before: number | undefined = positionOf(taker, partnerOf);
    partnerOf.set(position, taker);
    position = before;
  }
}

function positionOf(taker: number, partnerOf: ReadonlyMap<number, number>): number | undefined {
  for (const [j, i] of partnerOf) if (i === taker) return j;
  return undefined;
}
