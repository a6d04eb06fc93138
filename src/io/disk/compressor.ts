/**
 * Compression of closed segments: Brotli (RFC 7932), on a worker thread.
 *
 * Batches of readings are columns that repeat from one to the next. On them Brotli at this quality
 * packs twice as well as deflate at its fastest, and three times as fast.
 */

import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants } from 'node:zlib';
import type { Compressor } from '../../log/disk.ts';

const compress = promisify(brotliCompress);
const decompress = promisify(brotliDecompress);

const QUALITY = 2;

/** 1 MiB: the log packs blocks of that size, and a larger window would only cost memory. */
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
    // Node takes no limit of 0, and an empty result is legal.
    return decompress(bytes, {
      maxOutputLength: Math.max(1, sizeMax),
      chunkSize: chunkOf(sizeMax),
    });
  },
};

/**
 * Space for the whole result and one byte more, which shows that nothing is left. Node's own 16 KiB take a turn of the
 * worker thread and of the event loop each: with them, to unpack a segment takes twice the processor time.
 */
function chunkOf(bytes: number): number {
  return Math.max(CHUNK_BYTES_MIN, Math.floor(bytes) + 1);
}

/** The least that Node takes. */
const CHUNK_BYTES_MIN = 64;
