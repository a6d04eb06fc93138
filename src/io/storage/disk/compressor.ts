/**
 * Compresses closed segments with Brotli (RFC 7932) on a worker thread.
 *
 * Batches of readings consist of columns that repeat from one batch to the next. On such data, Brotli at quality 2
 * compresses twice as well as deflate at its fastest level, and is three times as fast.
 */

import { promisify } from 'node:util';
import {
  brotliCompress,
  brotliCompressSync,
  brotliDecompress,
  brotliDecompressSync,
  constants,
  type BrotliOptions,
} from 'node:zlib';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Compressor } from '#log/disk.ts';

const compress = promisify(brotliCompress);
const decompress = promisify(brotliDecompress);

/** Brotli's parameters, by their numbers. */
type Settings = Readonly<Record<number, number>>;

const FAST: Settings = { [constants.BROTLI_PARAM_QUALITY]: 2 };
/**
 * These settings save an eighth of the space of readings, and take twice as long. `NPOSTFIX` tells Brotli that data
 * repeats at multiples of 8 bytes, as a column of values does. Brotli ignores it below quality 4.
 */
const THOROUGH: Settings = {
  [constants.BROTLI_PARAM_QUALITY]: 4,
  [constants.BROTLI_PARAM_NPOSTFIX]: 3,
};
/** A node compresses this many bytes a minute thoroughly, which is one segment. A flood needs the processor more. */
const THOROUGH_BYTES_MAX = 16 * 1024 * 1024;

/**
 * A result up to this size is decompressed on the calling thread, in under a millisecond. Handing it to the thread pool
 * would cost more than the work, and a query of a hundred series decompresses thousands of such parts.
 */
const BLOCKING_BYTES_MAX = 128 * 1024;

/** A window of 1 MiB. The log compresses blocks of that size, so a larger window would only cost memory. */
const WINDOW_BITS = 20;

/** Returns the compressor for the log of a running node. It compresses better unless there is much to compress. */
export function createNodeCompressor(clock: Pick<Clock, 'monotonicMs'>): Compressor {
  let minuteBeganMs = -Infinity;
  let bytesInMinute = 0;
  return {
    ...brotliCompressor,
    compress: (bytes) => {
      const nowMs = clock.monotonicMs();
      if (nowMs - minuteBeganMs >= MINUTE_MS) [minuteBeganMs, bytesInMinute] = [nowMs, 0];
      bytesInMinute += bytes.length;
      return compress(
        bytes,
        optionsFor(bytesInMinute <= THOROUGH_BYTES_MAX ? THOROUGH : FAST, bytes),
      );
    },
  };
}

export const brotliCompressor: Compressor = {
  compress: (bytes) => compress(bytes, optionsFor(FAST, bytes)),
  decompress: (bytes, sizeMax) =>
    sizeMax <= BLOCKING_BYTES_MAX
      ? blockingCompressor.decompress(bytes, sizeMax)
      : decompress(bytes, limitedTo(sizeMax)),
};

/**
 * Compresses thoroughly, and blocks the calling thread. It is for the thread that packs segments by series. That thread
 * has a low priority, and must not occupy the thread pool, in which the node's writes wait for their turn.
 */
export const blockingCompressor: Compressor = {
  compress: async (bytes) => brotliCompressSync(bytes, optionsFor(THOROUGH, bytes)),
  decompress: async (bytes, sizeMax) => brotliDecompressSync(bytes, limitedTo(sizeMax)),
};

function limitedTo(sizeMax: number): BrotliOptions {
  // Node.js rejects a limit of 0, but an empty result is valid.
  return { maxOutputLength: Math.max(1, sizeMax), chunkSize: chunkOf(sizeMax) };
}

function optionsFor(settings: Settings, bytes: Uint8Array): BrotliOptions {
  const params = {
    ...settings,
    [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS,
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  };
  return { params, chunkSize: chunkOf(bytes.length / 2) };
}

/**
 * Returns a buffer size for the whole result plus one byte, which shows that no output is left. With the default of 16
 * KiB, each chunk costs a round trip between the worker thread and the event loop, which doubles the processor time for
 * unpacking a segment.
 */
function chunkOf(bytes: number): number {
  return Math.max(CHUNK_BYTES_MIN, Math.floor(bytes) + 1);
}

/** The smallest chunk size that Node.js accepts. */
const CHUNK_BYTES_MIN = 64;
