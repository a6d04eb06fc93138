/**
 * Answers that all routes share: errors as a bare JSON string, as Alertmanager's clients expect,
 * refused proposals as statuses, and long lists in slices.
 *
 * Promise: a list of any length never blocks the event loop for longer than one slice, and shows
 * one state, because states are immutable.
 */

import { ReadableStream } from 'node:stream/web';
import type { Context, Hono } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { Proposed } from '../../ports/ingest.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpEnv } from '../env.ts';
import { pieceOfWork, type RequestWork } from '../server/request-work.ts';

export function problem(
  c: Context<HttpEnv>,
  status: ContentfulStatusCode,
  message: string,
): Response {
  return c.json(message, status);
}

/**
 * Answers other methods of a path with a 405 that names the allowed ones. Register it after the
 * routes of the path.
 */
export function onlyMethods(app: Hono<HttpEnv>, methods: Readonly<Record<string, string>>): void {
  for (const [path, allowed] of Object.entries(methods)) {
    app.all(path, (c) => {
      c.header('Allow', allowed);
      return problem(c, 405, `method ${c.req.method} is not allowed; use ${allowed}`);
    });
  }
}

/** The problems of one body: all are counted, and some are named, because a body may hold millions. */
export class Problems {
  readonly #named: string[] = [];
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(problem: string): void {
    this.#count++;
    if (this.#named.length < HTTP_LIMITS.problemsNamed) this.#named.push(problem);
  }

  /** All in one text. */
  text(): string {
    const more = this.#count - this.#named.length;
    return [...this.#named, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
  }
}

export type RefusedProposal = Extract<Proposed, { readonly ok: false }>;

/** The answer where a request was not committed, or it is not known whether it was. */
export function refused(c: Context<HttpEnv>, refusal: RefusedProposal): Response {
  switch (refusal.code) {
    case 'malformed':
      return problem(c, 400, refusal.message);
    case 'busy':
    case 'stopping':
    case 'not-leader':
      c.header('Retry-After', '1');
      return problem(c, 503, `not accepted, retry later: ${refusal.message}`);
    case 'over-limit':
    case 'memory':
      c.header('Retry-After', '60');
      return problem(c, 429, `not accepted: ${refusal.message}`);
    case 'indeterminate':
      c.header('Retry-After', '1');
      return problem(c, 503, `outcome unknown: ${refusal.message}`);
    case 'failed':
      return problem(c, 500, `not accepted: ${refusal.message}`);
  }
}

/**
 * A JSON list. Null and undefined are rows that were not selected, or pauses in long work: they add
 * nothing to the list.
 */
export function jsonList(
  c: Context<HttpEnv>,
  rows: Iterable<object | null | void>,
): Promise<Response> {
  return jsonText(c, listText(rows));
}

/** The parts of a JSON text, in order; undefined is a pause in long work. */
export type TextParts = Iterable<string | void>;

/** JSON that comes as text. A short one is sent without a stream, which costs more than the text does. */
export async function jsonText(c: Context<HttpEnv>, parts: TextParts): Promise<Response> {
  const [work, iterator] = [c.get('work'), parts[Symbol.iterator]()];
  const first = await nextSlice(work, iterator);
  if (!first.isLast) return jsonStream(c, chunksFrom(work, iterator, first));
  c.header('Content-Type', 'application/json');
  return c.body(first.text);
}

export function jsonStream(c: Context<HttpEnv>, chunks: AsyncIterable<Uint8Array>): Response {
  c.header('Content-Type', 'application/json');
  // Hono's types know the stream of the browser, Node's is the same at run time.
  return c.body(ReadableStream.from(chunks) as globalThis.ReadableStream);
}

function* listText(rows: Iterable<object | null | void>): Generator<string | void> {
  let before = '[';
  for (const row of rows) {
    if (row === null || row === undefined) {
      yield;
      continue;
    }
    yield before + JSON.stringify(row);
    before = ',';
  }
  yield before === '[' ? '[]' : ']';
}

const utf8 = new TextEncoder();

/**
 * A text as bytes, {@link HTTP_LIMITS.writeBytes} at most in each chunk. All concurrent ones share
 * the turns of {@link RequestWork}.
 */
export function chunksOf(work: RequestWork, parts: TextParts): AsyncGenerator<Uint8Array> {
  return chunksFrom(work, parts[Symbol.iterator](), { text: '', isLast: false });
}

interface Slice {
  readonly text: string;
  readonly isLast: boolean;
}

async function* chunksFrom(
  work: RequestWork,
  rest: Iterator<string | void>,
  first: Slice,
): AsyncGenerator<Uint8Array> {
  for (let slice = first; ; slice = await nextSlice(work, rest)) {
    yield* writes(slice.text);
    if (slice.isLast) return;
  }
}

/** The parts of one turn. The last slice has fewer than {@link HTTP_LIMITS.writeBytes} characters. */
function nextSlice(work: RequestWork, parts: Iterator<string | void>): Promise<Slice> {
  return work.turn(Infinity, () => {
    // Appending each part to a text takes longer than joining them.
    const slice: string[] = [];
    let length = 0;
    const isOver = pieceOfWork();
    do {
      const next = parts.next();
      if (next.done === true) return { text: slice.join(''), isLast: true };
      if (next.value === undefined) continue;
      slice.push(next.value);
      length += next.value.length;
    } while (length < HTTP_LIMITS.writeBytes && !isOver());
    return { text: slice.join(''), isLast: false };
  });
}

/** A row may hold a megabyte, and the progress of a client shows in the writes that it has taken. */
function* writes(text: string): Generator<Uint8Array> {
  const bytes = utf8.encode(text);
  for (let at = 0; at < bytes.length; at += HTTP_LIMITS.writeBytes) {
    yield bytes.subarray(at, at + HTTP_LIMITS.writeBytes);
  }
}
