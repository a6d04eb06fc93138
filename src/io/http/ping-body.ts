/**
 * Reads the output that a job sends with a ping.
 *
 * Promise: no body prevents a ping, and only the beginning and the end of a body are held in memory.
 */

import { createUnzip, constants } from 'node:zlib';
import type { Context } from 'hono';
import { toUtf8Stream } from '../lib/text/text.ts';
import type { HttpEnv } from './env.ts';

/** Bytes that are kept of each end: more than the characters of an output take in UTF-8. */
const EDGE_BYTES = 8_192;

/**
 * The text of the body, of which a long one lacks its middle. Reading stops at the limit of bodies, before and after decompression.
 * Bytes that are not UTF-8 become U+FFFD.
 */
export async function bodyText(c: Context<HttpEnv>): Promise<string> {
  const { bodyBytesMax } = c.get('work');
  const edges = new Edges();
  const isPacked = (c.req.header('content-encoding') ?? 'identity') !== 'identity';
  const unpacker = isPacked ? new Unpacker(edges, bodyBytesMax) : null;
  let length = 0;
  try {
    // A body that cannot be decompressed is read to its end too, because a client that is still sending misses the answer.
    for await (const chunk of c.env.incoming.iterator({ destroyOnReturn: false })) {
      const bytes = chunk as Buffer;
      if (unpacker === null) edges.add(bytes);
      else await unpacker.add(bytes);
      length += bytes.length;
      if (length > bodyBytesMax) break;
    }
  } catch {
    // The path has the signal, so the ping counts although its body broke off.
  }
  unpacker?.close();
  return edges.text();
}

/** The first and the last bytes of a text that comes in chunks. */
class Edges {
  readonly #toUtf8 = toUtf8Stream();
  #kept: Buffer = Buffer.alloc(0);
  /** The converter holds a first byte back until it has a second one. */
  #onlyByte: Buffer | null = null;
  length = 0;

  add(chunk: Buffer): void {
    this.length += chunk.length;
    if (chunk.length > 0) this.#onlyByte = this.length === 1 ? chunk : null;
    const all = Buffer.concat([this.#kept, this.#toUtf8(chunk)]);
    this.#kept =
      all.length <= 2 * EDGE_BYTES
        ? all
        : Buffer.concat([all.subarray(0, EDGE_BYTES), all.subarray(-EDGE_BYTES)]);
  }

  text(): string {
    return new TextDecoder().decode(this.#onlyByte ?? this.#kept);
  }
}

/** Decompresses gzip or deflate into `edges`, until the data is broken or its result passes `bytesMax`. */
class Unpacker {
  readonly #unzip = createUnzip({ flush: constants.Z_SYNC_FLUSH });
  /** Ends the wait for the chunk that is being decompressed. */
  #done: () => void = () => undefined;

  constructor(edges: Edges, bytesMax: number) {
    this.#unzip.on('data', (bytes: Buffer) => {
      edges.add(bytes);
      if (edges.length > bytesMax) this.close();
    });
    this.#unzip.on('error', () => this.#done());
    this.#unzip.on('close', () => this.#done());
  }

  add(chunk: Buffer): Promise<void> {
    return new Promise((resolve) => {
      this.#done = resolve;
      if (this.#unzip.destroyed) resolve();
      else this.#unzip.write(chunk, () => resolve());
    });
  }

  close(): void {
    this.#unzip.destroy();
  }
}
