/**
 * Encodes and decodes the first compressed form of a closed segment: the unchanged header, then compressed blocks, then
 * an end block. The folder `by-series` has the second form.
 *
 * Blocks are small, so that packing needs little memory and never occupies a worker thread for long. Each block has
 * checksums of its header and its packed bytes. They are verified first, because a decompressor must not be fed damaged
 * bytes.
 *
 * Unpacking returns either the plain segment, byte for byte, or a fault.
 */

import type { Digest, ReadModules } from './disk.ts';
import { HEADER_BYTES } from './segment-header.ts';
import { viewOf } from './segment.ts';
import { getUint64, putUint64 } from './uint64.ts';

/** The uncompressed bytes in one block. Packing them takes a worker thread about ten milliseconds. */
const BLOCK_BYTES = 1024 * 1024;

/**
 * The size limit of an unpacked segment. It exceeds the largest segment plus the largest append, and a file that claims
 * more is refused.
 */
export const IMAGE_BYTES_MAX = 128 * 1024 * 1024;

const BLOCK_HEADER_BYTES = 32;
const BLOCK_MAGIC = 0x4b4c4254; // "TBLK"
const AT = {
  magic: 0,
  crc: 4,
  plainOffset: 8,
  plainBytes: 16,
  packedBytes: 20,
  packedCrc: 24,
} as const;

export interface Codec extends Pick<ReadModules, 'compressor' | 'digest' | 'yieldToEventLoop'> {
  /** Returns a new buffer of at least this many zeros, for an array that may be as large as a segment. */
  readonly allocate?: (bytes: number) => ArrayBuffer;
}

/** Returns a typed array of zeros, in a buffer from `codec.allocate` if there is that function. */
export function largeArray<Items>(
  type: { new (buffer: ArrayBuffer, offset: 0, length: number): Items; BYTES_PER_ELEMENT: number },
  length: number,
  { allocate = (bytes) => new ArrayBuffer(bytes) }: Pick<Codec, 'allocate'> = {},
): Items {
  return new type(allocate(length * type.BYTES_PER_ELEMENT), 0, length);
}

export interface Unpacked {
  /** The bytes that could be unpacked. After a fault, they may be shorter than the original segment. */
  readonly image: Uint8Array;
  readonly fault: { readonly offset: number; readonly what: string } | undefined;
}

/** Compresses a segment's image, and yields the file one piece at a time. */
export async function* pack(image: Uint8Array, codec: Codec): AsyncGenerator<Uint8Array> {
  yield image.subarray(0, HEADER_BYTES);
  for (let offset = HEADER_BYTES; offset < image.length; offset += BLOCK_BYTES) {
    const plain = image.subarray(offset, offset + BLOCK_BYTES);
    const packed = await codec.compressor.compress(plain);
    yield encodeBlockHeader(
      { plainOffset: offset, plainBytes: plain.length, packed },
      codec.digest,
    );
    yield packed;
    await codec.yieldToEventLoop?.();
  }
  const end = { plainOffset: image.length, plainBytes: 0, packed: new Uint8Array(0) };
  yield encodeBlockHeader(end, codec.digest);
}

/** Whether the bytes of a file are a segment in this form. A plain segment has the masked start of a group here. */
export function isPacked(bytes: Uint8Array): boolean {
  const hasBlock = bytes.length >= HEADER_BYTES + BLOCK_HEADER_BYTES;
  return hasBlock && viewOf(bytes).getUint32(HEADER_BYTES + AT.magic, true) === BLOCK_MAGIC;
}

/** Unpacks the bytes of a whole file. A block whose range of the plain segment `isWanted` rejects stays zero. */
export async function unpack(
  bytes: Uint8Array,
  codec: Codec,
  isWanted: (from: number, to: number) => boolean = () => true,
): Promise<Unpacked> {
  const layout = readLayout(bytes, codec.digest);
  const wanted = layout.blocks.filter((it) =>
    isWanted(it.plainOffset, it.plainOffset + it.plainBytes),
  );
  const image = largeArray(Uint8Array, layout.plainBytes, codec);
  image.set(bytes.subarray(0, HEADER_BYTES));
  let { fault } = layout;
  for (let first = 0; first < wanted.length; first += BLOCKS_AT_ONCE) {
    const blocks = wanted.slice(first, first + BLOCKS_AT_ONCE);
    const plains = await Promise.all(blocks.map((block) => unpackBlock(bytes, block, codec)));
    for (const [i, { at, plainOffset }] of blocks.entries()) {
      const plain = plains[i];
      if (plain !== undefined) image.set(plain, plainOffset);
      else fault ??= { offset: at, what: 'a compressed block does not match its checksum' };
    }
  }
  return { image, fault };
}

/** Returns the size of the plain segment that {@link unpack} would return, without unpacking anything. */
export function plainBytesOf(bytes: Uint8Array, digest: Digest): number {
  return readLayout(bytes, digest).plainBytes;
}

/** Whether {@link unpack} would return `image`. It keeps only one block in memory at a time. */
export async function unpacksTo(
  bytes: Uint8Array,
  image: Uint8Array,
  codec: Codec,
): Promise<boolean> {
  const { digest } = codec;
  const isAt = (offset: number, part: Uint8Array): boolean =>
    digest.crc32(part) === digest.crc32(image.subarray(offset, offset + part.length));
  const { blocks, fault, plainBytes } = readLayout(bytes, digest);
  if (fault !== undefined || plainBytes !== image.length) return false;
  for (const block of blocks) {
    const plain = await unpackBlock(bytes, block, codec);
    if (plain === undefined || !isAt(block.plainOffset, plain)) return false;
    await codec.yieldToEventLoop?.();
  }
  return isAt(0, bytes.subarray(0, HEADER_BYTES));
}

/** How many blocks are unpacked in parallel: half of the Node.js thread pool, which leaves the rest for disk I/O. */
const BLOCKS_AT_ONCE = 2;

interface Block {
  readonly plainOffset: number;
  readonly plainBytes: number;
  readonly packedBytes: number;
  readonly packedCrc: number;
  /** The offset of the block's packed bytes in the file. */
  readonly at: number;
}

interface Layout {
  readonly blocks: readonly Block[];
  readonly plainBytes: number;
  readonly fault: Unpacked['fault'];
}

/** Follows the block headers up to the end block. */
function readLayout(bytes: Uint8Array, digest: Digest): Layout {
  const blocks: Block[] = [];
  let at = HEADER_BYTES;
  let plainBytes = HEADER_BYTES;
  const stop = (what: string): Layout => ({ blocks, plainBytes, fault: { offset: at, what } });
  for (;;) {
    const block = decodeBlockHeader(bytes, at, digest);
    if (typeof block === 'string') return stop(block);
    if (block.plainOffset !== plainBytes)
      return stop('a compressed block is at the wrong position');
    if (block.plainBytes === 0) {
      if (block.at !== bytes.length) return stop('bytes follow the end of the compressed segment');
      return { blocks, plainBytes, fault: undefined };
    }
    blocks.push(block);
    plainBytes += block.plainBytes;
    if (plainBytes > IMAGE_BYTES_MAX) return stop('the blocks claim more than any segment holds');
    at = block.at + block.packedBytes;
  }
}

async function unpackBlock(
  bytes: Uint8Array,
  block: Block,
  codec: Codec,
): Promise<Uint8Array | undefined> {
  const packed = bytes.subarray(block.at, block.at + block.packedBytes);
  if (codec.digest.crc32(packed) !== block.packedCrc) return undefined;
  const plain = await codec.compressor
    .decompress(packed, block.plainBytes)
    // Bytes that match their checksum but do not unpack can only come from another program.
    .catch(() => undefined);
  return plain?.length === block.plainBytes ? plain : undefined;
}

function encodeBlockHeader(
  block: { readonly plainOffset: number; readonly plainBytes: number; readonly packed: Uint8Array },
  digest: Digest,
): Uint8Array {
  const bytes = new Uint8Array(BLOCK_HEADER_BYTES);
  const view = viewOf(bytes);
  view.setUint32(AT.magic, BLOCK_MAGIC, true);
  putUint64(view, AT.plainOffset, block.plainOffset);
  view.setUint32(AT.plainBytes, block.plainBytes, true);
  view.setUint32(AT.packedBytes, block.packed.length, true);
  view.setUint32(AT.packedCrc, digest.crc32(block.packed), true);
  view.setUint32(AT.crc, digest.crc32(bytes.subarray(AT.plainOffset)), true);
  return bytes;
}

function decodeBlockHeader(bytes: Uint8Array, at: number, digest: Digest): Block | string {
  const head = bytes.subarray(at, at + BLOCK_HEADER_BYTES);
  if (head.length < BLOCK_HEADER_BYTES) return 'the file ends before its last block';
  const view = viewOf(head);
  const isIntact =
    view.getUint32(AT.magic, true) === BLOCK_MAGIC &&
    view.getUint32(AT.crc, true) === digest.crc32(head.subarray(AT.plainOffset));
  if (!isIntact) return 'the checksum of a block header does not match';
  const plainOffset = getUint64(view, AT.plainOffset);
  const plainBytes = view.getUint32(AT.plainBytes, true);
  const packedBytes = view.getUint32(AT.packedBytes, true);
  const start = at + BLOCK_HEADER_BYTES;
  if (plainOffset === undefined || plainBytes > BLOCK_BYTES || start + packedBytes > bytes.length) {
    return 'a block header claims more than the file holds';
  }
  return {
    plainOffset,
    plainBytes,
    packedBytes,
    packedCrc: view.getUint32(AT.packedCrc, true),
    at: start,
  };
}
