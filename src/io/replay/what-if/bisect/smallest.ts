/**
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002): the smallest part
 * of a list of changes that still has an effect.
 */

/** `unresolved`: these changes cannot be combined, so the effect is unknown. */
export type Probe = 'effect' | 'none' | 'unresolved';

export interface Smallest<Change> {
  readonly changes: readonly Change[];
  readonly probes: number;
}

/**
 * All `changes` together have the effect, none of them has not. Removing any single one of the
 * returned changes loses it, unless `probesMax` was reached before.
 */
export async function smallestWithEffect<Change>(
  changes: readonly Change[],
  probe: (changes: readonly Change[]) => Promise<Probe>,
  probesMax: number,
): Promise<Smallest<Change>> {
  let found = changes;
  let parts = 2;
  let probes = 0;
  const hasEffect = async (some: readonly Change[]): Promise<boolean> => {
    probes++;
    return (await probe(some)) === 'effect';
  };
  while (found.length > 1 && probes < probesMax) {
    const smaller = await smallerOf(
      found,
      parts,
      async (some) => probes < probesMax && hasEffect(some),
    );
    if (smaller !== null) {
      parts = smaller.isPart ? 2 : Math.max(parts - 1, 2);
      found = smaller.changes;
    } else if (parts >= found.length) break;
    else parts = Math.min(found.length, 2 * parts);
  }
  return { changes: found, probes };
}

/** One of so many parts, or all but one of them, that has the effect alone. */
async function smallerOf<Change>(
  changes: readonly Change[],
  parts: number,
  hasEffect: (changes: readonly Change[]) => Promise<boolean>,
): Promise<{ readonly changes: readonly Change[]; readonly isPart: boolean } | null> {
  const size = Math.ceil(changes.length / parts);
  const starts = Array.from({ length: Math.ceil(changes.length / size) }, (_, i) => i * size);
  for (const start of starts) {
    const part = changes.slice(start, start + size);
    if (await hasEffect(part)) return { changes: part, isPart: true };
  }
  if (starts.length <= 2) return null;
  for (const start of starts) {
    const rest = changes.toSpliced(start, size);
    if (await hasEffect(rest)) return { changes: rest, isPart: false };
  }
  return null;
}
