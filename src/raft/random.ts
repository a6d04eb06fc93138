/**
 * A small seeded random generator for election timeouts. It is the core's only source of randomness, so a seed
 * reproduces a run exactly.
 */

export interface Random {
  /** Returns an integer in [0, bound). */
  below(bound: number): number;
}

/** Uses a Weyl sequence with a 32-bit finalizer. That is good enough to spread timeouts, but not for secrets. */
export function createRandom(seed: number): Random {
  let state = Math.trunc(seed) >>> 0;
  const next = (): number => {
    state = (state + 0x9e3779b9) >>> 0;
    let mixed = state;
    mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
    mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    return (mixed ^ (mixed >>> 16)) >>> 0;
  };
  return { below: (bound) => Math.floor((next() / 0x1_0000_0000) * bound) };
}
