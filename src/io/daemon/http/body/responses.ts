/**
 * Builds the responses that all routes share: errors, statuses for refused proposals, and long lists, which are streamed
 * in slices.
 *
 * A list of any length blocks the event loop for at most one slice. It still shows one consistent state, because states
 * are immutable.
 */

import { ReadableStream } from 'node:stream/web';
import type { Context, Hono, MiddlewareHandler } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { Parsed } from '#base/lib/parsed.ts';
import { worded } from '#base/lib/text/form-messages.ts';
import type { DefinitionsChanged } from '#base/ports/definitions.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { Refusal } from '#service/actions/action.ts';
import { PROBLEM_JSON, problemSchema, type ProblemParts } from '#service/api/problems.ts';
import type { HttpEnv } from '../env.ts';
import type { HistoryAnswer } from '../history-port.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { pieceOfWork, type RequestWork } from '../server/request-work.ts';

/**
 * Returns whether an error is sent as an object, with its parts. Tocsin's own API always does that. On other paths, a
 * client must ask for it in its `Accept` header, because Alertmanager's clients expect a bare JSON string.
 */
export function acceptsParts(c: Context<HttpEnv>): boolean {
  return c.get('isTocsinApi') === true || c.req.header('Accept')?.includes(PROBLEM_JSON) === true;
}

/** Responds with an error. {@link acceptsParts} decides whether it has the `parts`. A request that gets 429 has changed nothing. */
export function problem(
  c: Context<HttpEnv>,
  status: ContentfulStatusCode,
  message: string,
  parts: ProblemParts = status === 429 ? { code: 'not-applied' } : {},
): Response {
  if (!acceptsParts(c)) return c.json(message, status);
  return c.json({ detail: message, ...parts }, status, { 'Content-Type': PROBLEM_JSON });
}

/** Returns the sentence of an error response. Returns null for any other body, such as an error in the form of a vendor. */
export async function problemIn(response: Response): Promise<string | null> {
  const type = response.headers.get('Content-Type') ?? '';
  if (type === PROBLEM_JSON) return problemSchema.parse(await response.clone().json()).detail;
  const body: unknown = type.startsWith('application/json') ? await response.clone().json() : null;
  return typeof body === 'string' ? body : null;
}

/** Responds with an error that the history thread has answered: a sentence as a JSON string, or a sentence with its parts. */
export async function refusedQuery(
  c: Context<HttpEnv>,
  { body, headers, status }: Extract<HistoryAnswer, { readonly ok: true }>,
): Promise<Response> {
  const error = (await new Response(body).json()) as string | (ProblemParts & { detail: string });
  const { detail, ...parts } = typeof error === 'string' ? { detail: error } : error;
  for (const [name, value] of Object.entries(headers))
    if (name.toLowerCase() !== 'content-type') c.header(name, value);
  return problem(c, status as ContentfulStatusCode, detail, parts);
}

/** Responds with 400 to input that could not be parsed, and says how to fix it. */
export function badRequest(
  c: Context<HttpEnv>,
  { hint, inForm, message }: Extract<Parsed<never>, { ok: false }>,
): Response {
  const detail = `${message}; ${hint}`;
  return problem(
    c,
    400,
    detail,
    inForm && { problems: [{ ...worded(message, hint, inForm), detail }] },
  );
}

/** The middleware that forbids caches to store a response. */
export const noStore: MiddlewareHandler<HttpEnv> = (c, next) => {
  c.header('Cache-Control', 'no-store');
  return next();
};

/**
 * Responds with 405, naming the allowed methods, to any other method on these paths. Register it after the routes of
 * the paths.
 */
export function onlyMethods(app: Hono<HttpEnv>, methods: Readonly<Record<string, string>>): void {
  for (const [path, allowed] of Object.entries(methods)) {
    app.all(path, (c) => {
      c.header('Allow', allowed);
      return problem(c, 405, `method ${c.req.method} is not allowed; use ${allowed}`, {
        code: 'unknown-route',
      });
    });
  }
}

/** Returns the allowed methods of each path in a list of routes, for {@link onlyMethods}. */
export function methodsByPath(
  routes: readonly (readonly [method: string, path: string, ...unknown[]])[],
): Readonly<Record<string, string>> {
  const allowed: Record<string, string> = {};
  for (const [method, path] of routes) {
    allowed[path] = path in allowed ? `${allowed[path]}, ${method}` : method;
  }
  return allowed;
}

/**
 * Collects the problems of one request body. All are counted, but only the first few are kept, because a body may have
 * millions.
 */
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

  /** Returns the problems as one message. */
  text(): string {
    const more = this.#count - this.#named.length;
    return [...this.#named, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
  }
}

export type RefusedProposal = Extract<Proposed, { readonly ok: false }>;

/** The status and the message of an error response. */
export interface Failure {
  readonly status: ContentfulStatusCode;
  readonly message: string;
}

/** Returns the error response for a proposal that was not committed, or whose outcome is unknown. */
export function refusalResponse(c: Context<HttpEnv>, refusal: RefusedProposal): Response {
  const { message, status } = failureOfProposal(refusal);
  setRetryAfter(c, status);
  const isUnapplied = refusal.code !== 'indeterminate';
  return problem(c, status, message, isUnapplied ? { code: 'not-applied' } : {});
}

const STATUS_OF_REFUSAL = {
  invalid: 400,
  forbidden: 403,
  'not-found': 404,
  conflict: 409,
  'too-many': 400,
  full: 429,
} as const;

export function refusedAction(c: Context<HttpEnv>, { code, message }: Refusal): Response {
  return problem(c, STATUS_OF_REFUSAL[code], message);
}

export function refusedChange(
  c: Context<HttpEnv>,
  { code, message, problems }: Extract<DefinitionsChanged, { readonly ok: false }>,
): Response {
  switch (code) {
    case 'invalid':
    case 'unknown':
    case 'taken':
      return problem(c, 400, message, { problems });
    case 'forbidden':
      return problem(c, 403, message, { problems });
    case 'not-found':
      return problem(c, 404, message);
    case 'file':
    case 'in-use':
    case 'too-early':
    case 'changed':
      return problem(c, 409, message, { problems });
    case 'limit':
      return refusalResponse(c, { ok: false, code: 'over-limit', message });
    case 'not-ready':
      return refusalResponse(c, { ok: false, code: 'busy', message });
    default:
      return refusalResponse(c, { ok: false, code, message });
  }
}

export function failureOfProposal({ code, message }: RefusedProposal): Failure {
  switch (code) {
    case 'malformed':
      return { status: 400, message };
    case 'busy':
    case 'stopping':
    case 'not-leader':
      return { status: 503, message: `not accepted, retry later: ${message}` };
    case 'over-limit':
    case 'memory':
      return { status: 429, message: `not accepted: ${message}` };
    case 'indeterminate':
      return { status: 503, message: `outcome unknown: ${message}` };
    case 'failed':
      return { status: 500, message: `not accepted: ${message}` };
  }
}

/** Sets the header `Retry-After`, if a client should repeat its request after this status. */
export function setRetryAfter(c: Context<HttpEnv>, status: number): void {
  if (status === 503) c.header('Retry-After', '1');
  if (status === 429) c.header('Retry-After', '60');
}

/**
 * Responds with a JSON list. A null or undefined row adds nothing to the list, and only lets the generator yield during
 * long work.
 */
export function jsonList(
  c: Context<HttpEnv>,
  rows: Iterable<object | null | void>,
): Promise<Response> {
  return jsonText(c, listText(rows));
}

/** The pieces of a JSON document, in order. An undefined piece only lets the generator yield during long work. */
export type TextParts = Iterable<string | void>;

/**
 * Responds with JSON that is already serialized in pieces. A short document is sent whole, because a stream would cost
 * more than the document itself.
 */
export async function jsonText(c: Context<HttpEnv>, parts: TextParts): Promise<Response> {
  const work = c.get('work');
  const iterator = parts[Symbol.iterator]();
  const first = await nextSlice(work, iterator);
  if (!first.isLast) return jsonStream(c, chunksFrom(work, iterator, first));
  c.header('Content-Type', 'application/json');
  return c.body(first.text);
}

export function jsonStream(c: Context<HttpEnv>, chunks: AsyncIterable<Uint8Array>): Response {
  return stream(c, 'application/json', chunks);
}

/** Responds with a text of the media type `type`, which is streamed in slices. */
export function textStream(c: Context<HttpEnv>, type: string, parts: TextParts): Response {
  return stream(c, type, chunksOf(c.get('work'), parts));
}

function stream(c: Context<HttpEnv>, type: string, chunks: AsyncIterable<Uint8Array>): Response {
  c.header('Content-Type', type);
  // Hono is typed for the browser's stream. Node's stream is the same class at run time.
  return c.body(ReadableStream.from(chunks) as globalThis.ReadableStream);
}

/** Yields the pieces of the list that {@link jsonList} sends. */
export function* listText(rows: Iterable<object | null | void>): Generator<string | void> {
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
 * Encodes the pieces as chunks of at most {@link HTTP_LIMITS.writeBytes}. All concurrent responses share the time
 * slices of {@link RequestWork}.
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

/**
 * Joins the pieces that can be generated in one time slice. The last slice has fewer than {@link
 * HTTP_LIMITS.writeBytes} characters.
 */
function nextSlice(work: RequestWork, parts: Iterator<string | void>): Promise<Slice> {
  return work.turn(Infinity, () => {
    // Collecting the pieces and joining them once is faster than appending each to a string.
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

/**
 * Splits a slice into small writes. One row may hold a megabyte, and a client's progress is measured by the writes that
 * it has read.
 */
function* writes(text: string): Generator<Uint8Array> {
  const bytes = utf8.encode(text);
  for (let at = 0; at < bytes.length; at += HTTP_LIMITS.writeBytes) {
    yield bytes.subarray(at, at + HTTP_LIMITS.writeBytes);
  }
}
