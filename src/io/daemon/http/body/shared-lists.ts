/**
 * Lets concurrent requests for the same long list share the work of generating it. After a change, all open web pages
 * and tools request the same list at once.
 *
 * Each response is complete, and shows a state that is no older than its request. A slow client does not delay the
 * others: it falls back to generating its own copy. At most {@link HTTP_LIMITS.sharedChunks} chunks of a list are kept,
 * and none once no client reads it.
 */

import type { Context } from 'hono';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { RequestWork } from '../server/request-work.ts';
import { chunksOf, jsonStream, type TextParts } from './responses.ts';

export class SharedLists {
  /** The lists by request URL. The references are weak, so only its readers keep a list in memory. */
  readonly #lists = new Map<string, WeakRef<SharedList>>();

  /**
   * Responds with the list that `make` generates. `make` must generate the same text on every call. Two requests share
   * a list if they have the same URL and their `sources` are the same objects.
   */
  answer(c: Context<HttpEnv>, sources: readonly unknown[], make: () => TextParts): Response {
    const asked = c.req.url;
    const known = this.#lists.get(asked)?.deref();
    if (known?.isOpenFor(sources) === true) return jsonStream(c, known.read());
    const list = new SharedList(c.get('work'), sources, make);
    this.#lists.delete(asked);
    const [oldest] = this.#lists.keys();
    if (this.#lists.size >= HTTP_LIMITS.concurrentGets && oldest !== undefined) {
      this.#lists.delete(oldest);
    }
    this.#lists.set(asked, new WeakRef(list));
    return jsonStream(c, list.read());
  }
}

class SharedList {
  readonly #work: RequestWork;
  readonly #sources: readonly unknown[];
  readonly #make: () => TextParts;
  readonly #making: AsyncGenerator<Uint8Array>;
  readonly #openUntilMs = performance.now() + HTTP_LIMITS.sharedMs;
  /** The most recently generated chunks. */
  readonly #chunks: Uint8Array[] = [];
  /** The number of earlier chunks that have been dropped from `#chunks`. */
  #dropped = 0;
  #isDone = false;
  /**
   * The generation of the next chunk, which all readers await. A rejected promise stays here, so that no response ends
   * as if it were complete.
   */
  #next: Promise<void> | null = null;

  constructor(work: RequestWork, sources: readonly unknown[], make: () => TextParts) {
    this.#work = work;
    this.#sources = sources;
    this.#make = make;
    this.#making = chunksOf(work, make());
  }

  /** Whether a new request can share this list: it is recent, has the same sources, and still has its first chunk. */
  isOpenFor(sources: readonly unknown[]): boolean {
    const isWhole = this.#dropped === 0 && !this.#isDone;
    const isFresh = performance.now() < this.#openUntilMs;
    return isWhole && isFresh && sources.every((source, i) => source === this.#sources[i]);
  }

  async *read(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for (let position = 0; position >= this.#dropped;) {
      const chunk = this.#chunks[position - this.#dropped];
      if (chunk !== undefined) {
        position++;
        bytes += chunk.length;
        yield chunk;
      } else if (this.#isDone) {
        return;
      } else {
        await (this.#next ??= this.#makeNext());
      }
    }
    yield* this.#restAfter(bytes);
  }

  async #makeNext(): Promise<void> {
    const next = await this.#making.next();
    if (next.done === true) this.#isDone = true;
    else this.#chunks.push(next.value);
    if (this.#chunks.length > this.#work.sharedChunksMax) {
      this.#chunks.shift();
      this.#dropped++;
    }
    this.#next = null;
  }

  /**
   * Generates the list again for a client that has fallen behind, and skips the `bytes` that the client has already
   * read.
   */
  async *#restAfter(bytes: number): AsyncGenerator<Uint8Array> {
    let before = bytes;
    for await (const chunk of chunksOf(this.#work, this.#make())) {
      if (before < chunk.length) yield chunk.subarray(before);
      before = Math.max(0, before - chunk.length);
    }
  }
}
