/** Decompresses the body of a response, up to a limit. */

import { createBrotliDecompress, createUnzip } from 'node:zlib';
import type { HttpResponse } from './response-reader.ts';

/**
 * A body that is longer than `bytesMax` when decompressed is cut behind that, and is not whole. One
 * that cannot be decompressed stays as it came.
 */
export async function decompressed(
  response: HttpResponse,
  bytesMax: number,
): Promise<HttpResponse> {
  const coding = response.headers.get('content-encoding')?.join().toLowerCase() ?? '';
  if (!response.isWhole || !/^(?:(?:x-)?gzip|deflate|br)$/.test(coding)) return response;
  const stream = coding === 'br' ? createBrotliDecompress() : createUnzip();
  const pieces: Buffer[] = [];
  let length = 0;
  try {
    for await (const piece of stream.end(response.body) as AsyncIterable<Buffer>) {
      pieces.push(piece);
      length += piece.length;
      if (length > bytesMax) break;
    }
  } catch {
    return response;
  }
  return { ...response, body: Buffer.concat(pieces), isWhole: length <= bytesMax };
}
