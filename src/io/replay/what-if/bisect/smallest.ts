/**
 * Finds a minimal subset of changes that still has an effect, by delta debugging (Zeller and Hildebrandt, "Simplifying
 * and Isolating Failure-Inducing Input", 2002).
 */

/** The result of trying some changes. `unresolved` means that they cannot be combined, so their effect is unknown. */
export type Probe = 'effect' | 'none' | 'unresolved';

export interface Smallest<Change> {
  readonly changes: readonly Change[];
  readonly probes: number;
}

/**
 * Returns a minimal subset of `changes` that has the effect: removing any one of its changes loses the effect. The
 * subset may be larger if `probesMax` is reached first. The caller guarantees that all changes together have the
 * effect, and that the empty set does not.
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

/**
 * Splits `changes` into `parts` parts. Returns a single part that has the effect, or else the rest after removing one
 * part, or else null.
 */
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
