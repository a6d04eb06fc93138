/** Decompresses the body of a response, up to a limit. */

import { createBrotliDecompress, createUnzip } from 'node:zlib';
import type { HttpResponse } from './response-reader.ts';

/**
 * Returns the response with its body decompressed. Decompression stops once the body exceeds `bytesMax`, and `isWhole`
 * is then false. A body that cannot be decompressed is returned unchanged.
 */
export async function decompress(response: HttpResponse, bytesMax: number): Promise<HttpResponse> {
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
