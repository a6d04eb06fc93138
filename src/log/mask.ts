/**
 * Masks the groups in a segment file with a fixed pattern, so that "never written" differs from "written as zeros".
 *
 * After a power loss, a sector that was never written reads as 512 zeros. Columns of readings contain long runs of
 * zeros too. Without the mask, one flipped bit next to such a run would look like a torn write, and recovery would cut
 * off an acknowledged entry. With the mask, no written sector is zero or one bit away from zero, unless it was crafted
 * to be.
 *
 * Applying the mask twice restores the bytes. It is not encryption, and protects against nothing else.
 */

/** The size of a sector, which a disk writes completely or not at all. */
export const SECTOR_BYTES = 512;

const MASK = xorshift32(0x746f6373, SECTOR_BYTES);
const SECTOR_WORDS = SECTOR_BYTES / 4;
/**
 * The mask repeated twice, so that it can be read starting at any word. The words are signed, because V8 allocates for
 * each number over 31 bits until it has compiled the loop.
 */
const MASK_WORDS = new Int32Array(Uint8Array.of(...MASK, ...MASK).buffer);

/** Masks or unmasks `bytes` in place. They begin at `fileOffset`, which must be a multiple of 4. */
export function applyMask(bytes: Uint8Array, fileOffset: number): void {
  const aligned = bytes.byteOffset % 4 === 0 ? bytes.length - (bytes.length % 16) : 0;
  const words = new Int32Array(bytes.buffer, aligned === 0 ? 0 : bytes.byteOffset, aligned / 4);
  maskWords(words, MASK_WORDS.subarray((fileOffset % SECTOR_BYTES) / 4));
  for (let i = aligned; i < bytes.length; i++) {
    bytes[i] = (bytes[i] as number) ^ maskAt(fileOffset + i);
  }
}

/** Every byte of the log passes through this loop. Handling four words per iteration halves its time. */
function maskWords(words: Int32Array, mask: Int32Array): void {
  const { length } = words;
  const last = SECTOR_WORDS - 1;
  for (let i = 0; i < length; i += 4) {
    const k = i & last;
    words[i] = (words[i] as number) ^ (mask[k] as number);
    words[i + 1] = (words[i + 1] as number) ^ (mask[k + 1] as number);
    words[i + 2] = (words[i + 2] as number) ^ (mask[k + 2] as number);
    words[i + 3] = (words[i + 3] as number) ^ (mask[k + 3] as number);
  }
}

/** Whether the bytes [from, to) of an unmasked file are all zeros on disk. */
export function isUnwritten(unmasked: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (unmasked[at] !== maskAt(at)) return false;
  return true;
}

function maskAt(fileOffset: number): number {
  return MASK[fileOffset % SECTOR_BYTES] as number;
}

/** Marsaglia's 32-bit xorshift, its words laid out little-endian. */
function xorshift32(seed: number, length: number): Uint8Array<ArrayBuffer> {
  const view = new DataView(new ArrayBuffer(length));
  let word = seed;
  for (let offset = 0; offset < length; offset += 4) {
    word ^= word << 13;
    word ^= word >>> 17;
    word ^= word << 5;
    view.setUint32(offset, word, true);
  }
  return new Uint8Array(view.buffer);
}
