/**
 * Assigns a series name to one of `count` shards, by Lamping and Veach's jump hash of the name's 64-bit FNV-1a hash.
 *
 * The result is the same as with `jump_fnv1a_ch` in carbon-c-relay on x86-64, which hashes only the path of a tagged
 * series. 64-bit numbers are kept as two 32-bit halves, because BigInt would allocate for each byte.
 */

const TWO_32 = 0x1_0000_0000;
/** The FNV prime is 2^40 plus this. */
const PRIME_LOW = 0x1b3;
/** The high and low halves of the jump hash's multiplier, 2862933555777941757. */
const JUMP_HIGH = 0x27bb2ee6;
const JUMP_LOW = 0x87b0b0fd;
const SEMICOLON = 0x3b;

export function jumpPosition(name: string, count: number): number {
  const bytes = utf8Of(name);
  let high = 0xcbf29ce4;
  let low = 0x84222325;
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes.charCodeAt(i);
    if (byte === SEMICOLON) break;
    // The relay reads each byte as a signed char, so bytes from 0x80 up are sign-extended.
    const signed = (byte << 24) >> 24;
    const mixed = (low ^ signed) >>> 0;
    const product = mixed * PRIME_LOW;
    high =
      Math.imul(high ^ (signed >> 31), PRIME_LOW) + (mixed << 8) + Math.floor(product / TWO_32);
    low = product >>> 0;
  }
  let position = 0;
  for (let next = 0; next < count;) {
    position = next;
    const carry = Math.floor(
      ((low >>> 16) * JUMP_LOW + Math.floor(((low & 0xffff) * JUMP_LOW + 1) / 0x10000)) / 0x10000,
    );
    high = Math.imul(high, JUMP_LOW) + Math.imul(low, JUMP_HIGH) + carry;
    low = (Math.imul(low, JUMP_LOW) + 1) >>> 0;
    next = Math.floor((position + 1) * (0x8000_0000 / ((high >>> 1) + 1)));
  }
  return position;
}

/** Encodes a name as UTF-8, and returns a string with one character for each byte. */
function utf8Of(name: string): string {
  if (!/[^ -~]/.test(name)) return name;
  return encodeURIComponent(name.toWellFormed()).replaceAll(/%(..)/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
