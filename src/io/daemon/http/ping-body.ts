/**
 * Reads the output that a job sends as the body of a ping.
 *
 * An invalid body never makes the ping fail. Only the start and the end of a body are kept in memory.
 */

import { createUnzip, constants } from 'node:zlib';
import type { Context } from 'hono';
import { toUtf8Stream } from '#base/lib/text/text.ts';
import type { HttpEnv } from './env.ts';

/**
 * How many bytes are kept from each end of a body. In UTF-8, that is more than the output that is stored for a ping.
 */
const EDGE_BYTES = 8_192;

/**
 * Returns the body as a string, without the middle if it is long. Reading stops at the size limit for bodies, which
 * applies both before and after decompression. Bytes that are not UTF-8 become U+FFFD.
 */
export async function bodyText(c: Context<HttpEnv>): Promise<string> {
  const { bodyBytesMax } = c.get('work');
  const edges = new Edges();
  const isPacked = (c.req.header('content-encoding') ?? 'identity') !== 'identity';
  const unpacker = isPacked ? new Unpacker(edges, bodyBytesMax) : null;
  let length = 0;
  try {
    // Read to the end even if the body cannot be decompressed, because a client that is still sending would miss the
    // response.
    for await (const chunk of c.env.incoming.iterator({ destroyOnReturn: false })) {
      const bytes = chunk as Buffer;
      if (unpacker === null) edges.add(bytes);
      else await unpacker.add(bytes);
      length += bytes.length;
      if (length > bodyBytesMax) break;
    }
  } catch {
    // The ping still counts if its body breaks off, because the path says whether the job succeeded.
  }
  unpacker?.close();
  return edges.text();
}

/** Keeps the first and the last bytes of a body that arrives in chunks. */
class Edges {
  readonly #toUtf8 = toUtf8Stream();
  #kept: Buffer = Buffer.alloc(0);
  /** The body, if it has exactly one byte. The UTF-8 converter holds back the first byte until it gets a second. */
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

/** Decompresses gzip or deflate into `edges`. Stops if the data is invalid or the output exceeds `bytesMax`. */
class Unpacker {
  readonly #unzip = createUnzip({ flush: constants.Z_SYNC_FLUSH });
  /** Resolves the pending call of `add`. */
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
