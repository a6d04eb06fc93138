/**
 * Long lists that several clients read at once: after a change all open web pages and tools request
 * the same list, and it is made once.
 *
 * Promise: each answer is complete, and of a state that is no older than its request. A client that
 * is slower than the others does not delay them: it continues with its own copy of the list. At
 * most {@link HTTP_LIMITS.sharedChunks} chunks of each list are kept, and none once no client reads
 * it.
 */

import type { Context } from 'hono';
import { chunksOf, jsonStream, type TextParts } from './answers.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { RequestWork } from '../server/request-work.ts';

export class SharedLists {
  /** By the query. Only the readers of a list keep it in memory. */
  readonly #lists = new Map<string, WeakRef<SharedList>>();

  /**
   * Answers with the list that `make` makes, which makes the same text each time. Requests share one if they
   * ask for the same and all of `sources` are the same objects.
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
  /** The last ones that were made. */
  readonly #chunks: Uint8Array[] = [];
  /** How many were made before those. */
  #dropped = 0;
  #isDone = false;
  /**
   * All readers wait for the same next chunk; a failure is kept, so that no answer looks complete.
   */
  #next: Promise<void> | null = null;

  constructor(work: RequestWork, sources: readonly unknown[], make: () => TextParts) {
    this.#work = work;
    this.#sources = sources;
    this.#make = make;
    this.#making = chunksOf(work, make());
  }

  /** Whether a request that comes now may read it from its beginning. */
  isOpenFor(sources: readonly unknown[]): boolean {
    const isWhole = this.#dropped === 0 && !this.#isDone;
    const isFresh = performance.now() < this.#openUntilMs;
    return isWhole && isFresh && sources.every((source, i) => source === this.#sources[i]);
  }

  async *read(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for (let place = 0; place >= this.#dropped;) {
      const chunk = this.#chunks[place - this.#dropped];
      if (chunk !== undefined) {
        place++;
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

  /** Makes the list again, for a client that has already read this many bytes of it. */
  async *#restAfter(bytes: number): AsyncGenerator<Uint8Array> {
    let before = bytes;
    for await (const chunk of chunksOf(this.#work, this.#make())) {
      if (before < chunk.length) yield chunk.subarray(before);
      before = Math.max(0, before - chunk.length);
    }
  }
}
