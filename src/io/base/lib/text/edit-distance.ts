/** Measures how similar two names are, to suggest the right name after a typing error. */

/** Longer names are not compared: they are rarely typed by hand, and the cost is quadratic. */
export const EDITED_LENGTH_MAX = 64;

/**
 * Returns the name in `known` that is most similar to `wrong`, or null if every name differs in more than a third of
 * its characters.
 */
export function nearestName(wrong: string, known: readonly string[]): string | null {
  if (wrong.length > EDITED_LENGTH_MAX) return null;
  let best: string | null = null;
  let bestDistance = Infinity;
  for (const name of known) {
    if (name.length > EDITED_LENGTH_MAX) continue;
    const distance = editDistance(wrong.toLowerCase(), name.toLowerCase());
    if (distance <= Math.max(1, name.length / 3) && distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns how many insertions, deletions, replacements and swaps of adjacent characters turn `a` into `b`. */
export function editDistance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      let cost = Math.min(
        (last[j] ?? 0) + 1,
        (row[j - 1] ?? 0) + 1,
        (last[j - 1] ?? 0) + (same ? 0 : 1),
      );
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        cost = Math.min(cost, (beforeLast[j - 2] ?? 0) + 1);
      }
      row.push(cost);
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length] ?? 0;
}
