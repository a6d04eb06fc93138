/**
 * Compresses closed segments with Brotli (RFC 7932) on a worker thread.
 *
 * Batches of readings consist of columns that repeat from one batch to the next. On such data, Brotli at this quality
 * compresses twice as well as deflate at its fastest level, and is three times as fast.
 */

import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants } from 'node:zlib';
import type { Compressor } from '../../log/disk.ts';

const compress = promisify(brotliCompress);
const decompress = promisify(brotliDecompress);

const QUALITY = 2;

/** A window of 1 MiB. The log compresses blocks of that size, so a larger window would only cost memory. */
const WINDOW_BITS = 20;

export const brotliCompressor: Compressor = {
  compress: (bytes) => {
    const params = {
      [constants.BROTLI_PARAM_QUALITY]: QUALITY,
      [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS,
      [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
    };
    return compress(bytes, { params, chunkSize: chunkOf(bytes.length / 2) });
  },
  decompress: (bytes, sizeMax) => {
    // Node.js rejects a limit of 0, but an empty result is valid.
    return decompress(bytes, {
      maxOutputLength: Math.max(1, sizeMax),
      chunkSize: chunkOf(sizeMax),
    });
  },
};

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
