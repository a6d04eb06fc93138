/**
 * Reads and writes little-endian 64-bit integers as JavaScript numbers.
 *
 * A value that is read is either exact or undefined. No BigInt is created on the append path.
 */

const WORD = 0x1_0000_0000;

/** Writes a whole number from 0 to 2^53 - 1. */
export function putUint64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value % WORD, true);
  view.setUint32(offset + 4, Math.floor(value / WORD), true);
}

/** Reads an integer from bytes that were verified before. Throws if a number cannot hold it exactly. */
export function uint64At(view: DataView, offset: number): number {
  const value = getUint64(view, offset);
  if (value === undefined) throw new RangeError(`the number at byte ${offset} is beyond 2^53`);
  return value;
}

/** Reads an integer. Returns undefined if a number cannot hold it exactly. */
export function getUint64(view: DataView, offset: number): number | undefined {
  const value = view.getUint32(offset + 4, true) * WORD + view.getUint32(offset, true);
  return Number.isSafeInteger(value) ? value : undefined;
}
