/**
 * Pairs the items of two lists so that as many as possible of the first have their own partner
 * (augmenting paths).
 */

/** For each item of the first list the index of its partner in the second one, or -1. */
export function paired<A, B>(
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
 * Finds a partner for `start`, if necessary by changing the partners of others. Without recursion,
 * because a list may be long.
 */
function extend(
  start: number,
  candidates: readonly (readonly number[])[],
  partnerOf: Map<number, number>,
): void {
  /** By the index in the second list: the item that requested it first. */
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

/** Assigns a free partner to the item that requested it, and so on back to the first one. */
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
