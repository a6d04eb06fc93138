/**
 * Reads request bodies, enforcing limits as the bytes arrive, and parses them in slices.
 *
 * No body takes more than {@link HTTP_LIMITS.bodyBytes} of memory, even after decompression, and request-work.ts limits
 * all bodies together. An unreadable body results in an error response, not an exception.
 *
 * The Content-Type is ignored, because common clients send JSON without one. A body is UTF-8, or else UTF-16
 * with a byte order mark.
 */

import { isUtf8 } from 'node:buffer';
import { pipeline, type Readable } from 'node:stream';
import { createUnzip } from 'node:zlib';
import type { Context } from 'hono';
import { JSON_HINT, jsonProblem } from '#base/lib/text/json-syntax.ts';
import { decodeText, toUtf8, type TextProblem } from '#base/lib/text/text.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { Holding } from '../server/request-work.ts';
import {
  BodyFault,
  jsonSlices,
  NotJson,
  Oversized,
  type ListShape,
  type Slice,
} from './json-slices.ts';
import { problem, setRetryAfter } from './responses.ts';
import { smallList } from './small-list.ts';

export type Body<T> = { readonly ok: true; readonly value: T } | RefusedBody;

export interface RefusedBody {
  readonly ok: false;
  readonly status: 400 | 413 | 415 | 429 | 503;
  readonly message: string;
}

/** Returns the error response for a rejected body. */
export function refusedBody(c: Context<HttpEnv>, { status, message }: RefusedBody): Response {
  setRetryAfter(c, status);
  return problem(c, status, message);
}

/**
 * Throws a {@link BodyFault} if the node is rejecting all input for lack of memory. Call it while parsing a list, whose
 * items could otherwise fill the rest of the heap.
 */
export function requireMemory(node: Pick<NodeHandle, 'shed'>, count: number): void {
  const why = node.shed(count);
  if (why !== null) throw new BodyFault(429, `not accepted: ${why}`);
}

/** Reads a body that is one JSON value of moderate size, such as a silence. */
export async function jsonBody(
  c: Context<HttpEnv>,
  valuesMax: number = HTTP_LIMITS.itemValues,
): Promise<Body<unknown>> {
  const { documentBytes, sliceBytes } = HTTP_LIMITS;
  const read = await textBody(c, documentBytes);
  if (!read.ok) return read;
  const { bytes } = read.value;
  // Parse the value as a list with one item, so that the same limits apply.
  const list = Buffer.concat([bytes, Buffer.from(']')]);
  let value: unknown;
  const shape = { itemsMax: Infinity, valuesPerItemMax: valuesMax, sliceBytes };
  const done = await inTurns(c, read.value, jsonSlices(list, 0, shape), {
    use: ({ items }) => {
      const [item, second] = items;
      if (item === undefined) return;
      if (value !== undefined || second !== undefined) throw new NotJson();
      value = item;
    },
    end: (end) => {
      if (end < list.length) throw new NotJson();
      if (value === undefined) throw new NotJson();
      if (value instanceof Oversized)
        throw new BodyFault(413, `the body ${value.message}`, value.limit);
    },
  });
  return done.ok ? { ok: true, value } : done;
}

/** Reads a small JSON body, which may have a password. So no error quotes the body. An empty body counts as `{}`. */
export async function smallJsonBody(c: Context<HttpEnv>): Promise<Body<unknown>> {
  const read = await textBody(c, HTTP_LIMITS.smallBodyBytes);
  if (!read.ok) return read;
  try {
    return { ok: true, value: JSON.parse(read.value.bytes.toString() || '{}') };
  } catch {
    return { ok: false, status: 400, message: 'the body is not JSON' };
  }
}

/**
 * Reads a URL-encoded or multipart form. The result is a function that returns a field's value, or the empty string if
 * it is absent.
 */
export async function formBody(
  c: Context<HttpEnv>,
  bytesMax: number,
): Promise<Body<(name: string) => string>> {
  const read = await textBody(c, bytesMax);
  if (!read.ok) return read;
  const [text, type = ''] = [read.value.bytes.toString(), c.req.header('content-type')];
  const form = /^multipart\//i.test(type)
    ? await new Response(text, { headers: { 'content-type': type } }).formData().catch(() => null)
    : new URLSearchParams(text);
  if (form === null) return { ok: false, status: 400, message: 'the body is not a form' };
  const value = (name: string): string => {
    const field = form.get(name);
    return typeof field === 'string' ? field : '';
  };
  return { ok: true, value };
}

/** Reads a URL-encoded form with all its fields, as the check of a signature needs them. */
export async function wholeFormBody(
  c: Context<HttpEnv>,
  bytesMax: number,
): Promise<Body<URLSearchParams>> {
  const read = await textBody(c, bytesMax);
  return read.ok ? { ok: true, value: new URLSearchParams(read.value.bytes.toString()) } : read;
}

export interface ListUse {
  readonly itemsMax: number;
  /** The memory that is charged for each item, in addition to the bytes of its JSON. */
  readonly bytesPerItem: number;
  /** Called with each slice of items, and the index of the first of them. It may throw a {@link BodyFault}. */
  readonly use: (items: readonly unknown[], first: number) => void;
}

/**
 * Reads a body that is a JSON list, and passes its items to `use`. The result is false if the body is other JSON. As in
 * Go, `null` counts as an empty list.
 *
 * Bytes that are not UTF-8 become U+FFFD, as in Alertmanager, because rejecting the body would lose alerts.
 */
export async function listBody(c: Context<HttpEnv>, use: ListUse): Promise<Body<boolean>> {
  const read = await bytesBody(c, c.get('work').bodyBytesMax);
  if (!read.ok) return read;
  const { bytes } = read.value;
  const head = bytes.toString('latin1', 0, 4_096);
  if (/^\s*null\s*$/.test(head)) return { ok: true, value: true };
  const [open] = /^[ \t\r\n]*\[/.exec(head) ?? [];
  if (open !== undefined) return listFrom(c, read.value, open.length, '', use);
  const other = await wholeJson(c, read.value);
  return other.ok ? { ok: true, value: false } : other;
}

/** The callbacks for a body of readings, which is either JSON or carbon lines. */
export interface ReadingsUse {
  readonly json: ListUse;
  /** Called with each slice of lines, and the index of the first of them. */
  readonly lines: (lines: readonly string[], first: number) => void;
}

/**
 * Reads readings as `{"readings": […]}`, as a bare JSON list, or as carbon lines. The result is false for JSON of any
 * other form.
 *
 * The form is detected from the content, because the default Content-Type is misleading: curl claims a form, and fetch
 * claims plain text.
 */
export async function readingsBody(
  c: Context<HttpEnv>,
  { json, lines }: ReadingsUse,
): Promise<Body<boolean>> {
  const read = await textBody(c, c.get('work').bodyBytesMax);
  if (!read.ok) return read;
  const { bytes, holding } = read.value;
  const head = bytes.toString('latin1', 0, 4_096);
  const [open] = /^\s*(?:\{\s*"readings"\s*:\s*)?\[/.exec(head) ?? [];
  const close = open?.includes('{') === true ? '}' : '';
  const isWhole = close === '' || /\]\s*\}\s*$/.test(bytes.toString('latin1', bytes.length - 256));
  if (open !== undefined && isWhole) return listFrom(c, read.value, open.length, close, json);
  if (/^\s*[[{]/.test(head)) {
    const whole = await wholeJson(c, read.value);
    if (!whole.ok) return whole;
    const { readings } = Object(whole.value) as { readonly readings?: unknown };
    if (!Array.isArray(readings)) return { ok: true, value: false };
    return tryUse(c, () => json.use(readings as readonly unknown[], 0));
  }
  const done = await inTurns(c, read.value, lineSlices(bytes), {
    use: ({ first, items }) => {
      if (!holding.take(items.length * json.bytesPerItem)) throw tooMuchInFlight(c);
      lines(items, first);
    },
    end: () => undefined,
  });
  return done.ok ? { ok: true, value: true } : done;
}

async function listFrom(
  c: Context<HttpEnv>,
  read: Read,
  at: number,
  close: string,
  { bytesPerItem, itemsMax, use }: ListUse,
): Promise<Body<boolean>> {
  const { bytes, holding } = read;
  const { itemValues, sliceBytes } = HTTP_LIMITS;
  const shape: ListShape = { itemsMax, valuesPerItemMax: itemValues, sliceBytes };
  const slices = close === '' ? listSlices(bytes, at, shape) : jsonSlices(bytes, at, shape);
  const done = await inTurns(c, read, slices, {
    use: ({ items, first }) => {
      if (!holding.take(items.length * bytesPerItem)) throw tooMuchInFlight(c);
      for (const item of items) if (item instanceof Oversized) c.get('work').over(item.limit);
      use(items, first);
    },
    end: (end) => {
      const rest = bytes.toString('latin1', end, end + 4_096).trim();
      if (rest !== close) throw new NotJson();
    },
  });
  return done.ok ? { ok: true, value: true } : done;
}

/** Parses a bare list, with a single `JSON.parse` if it is small and ordinary, and otherwise in slices. */
function* listSlices(bytes: Buffer, at: number, shape: ListShape): Generator<Slice, number> {
  const items = smallList(bytes, shape);
  if (items === null) return yield* jsonSlices(bytes, at, shape);
  yield { items, first: 0 };
  return bytes.length;
}

/** Parses JSON of any other form. It is parsed in one piece, so its size is limited. */
async function wholeJson(c: Context<HttpEnv>, { bytes, size }: Read): Promise<Body<unknown>> {
  if (bytes.length > HTTP_LIMITS.bytesOfEach) {
    const message = `a body larger than ${HTTP_LIMITS.bytesOfEach} bytes must be a JSON array`;
    return rejectBody(c, new BodyFault(413, message, 'body-bytes'));
  }
  try {
    const value = await c.get('work').turn(size, (): unknown => JSON.parse(bytes.toString()));
    return { ok: true, value };
  } catch {
    return notJson(c, bytes);
  }
}

/** Refuses a body that is not JSON. The place of the error is searched only if the body can be parsed in one piece. */
async function notJson(c: Context<HttpEnv>, bytes: Buffer): Promise<RefusedBody> {
  const unplaced = `is not JSON (hint: ${JSON_HINT})`;
  if (bytes.length > HTTP_LIMITS.bytesOfEach) return badBody(unplaced);
  return c.get('work').turn(bytes.length, () => {
    const text = decodeText(bytes);
    if (!text.ok && text.lossy === undefined) return badText(text);
    return badBody(jsonProblem(bytes.toString()) ?? unplaced);
  });
}

function badText({ column, hint, line, message }: TextProblem): RefusedBody {
  return badBody(`${message}, at line ${line}, column ${column} (hint: ${hint})`);
}

function badBody(reason: string): RefusedBody {
  return { ok: false, status: 400, message: `the body ${reason}` };
}

interface Lines {
  readonly items: readonly string[];
  readonly first: number;
}

function* lineSlices(bytes: Buffer): Generator<Lines, number> {
  let first = 0;
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf(0x0a, Math.min(bytes.length, at + HTTP_LIMITS.sliceBytes));
    const text = bytes.toString('utf8', at, end < 0 ? bytes.length : end);
    const items = text.split('\n');
    yield { items, first };
    first += items.length;
    at = end < 0 ? bytes.length : end + 1;
  }
  return bytes.length;
}

interface Consumer<Slice> {
  readonly use: (slice: Slice) => void;
  /** Called at the end with the generator's result, the offset at which parsing stopped. */
  readonly end: (end: number) => void;
}

/** Passes each slice to `use` in its own turn, so that other requests can run in between. */
async function inTurns<Slice>(
  c: Context<HttpEnv>,
  { bytes, size }: Read,
  slices: Generator<Slice, number>,
  { end, use }: Consumer<Slice>,
): Promise<Body<true>> {
  const work = c.get('work');
  const step = (): boolean => {
    const next = slices.next();
    if (next.done === true) end(next.value);
    else use(next.value);
    return next.done === true;
  };
  try {
    while (!(await work.turn(size, step)));
    return { ok: true, value: true };
  } catch (error) {
    if (error instanceof NotJson) return notJson(c, bytes);
    if (error instanceof BodyFault) return rejectBody(c, error);
    throw error;
  }
}

function tryUse(c: Context<HttpEnv>, use: () => void): Body<boolean> {
  try {
    use();
    return { ok: true, value: true };
  } catch (error) {
    if (error instanceof BodyFault) return rejectBody(c, error);
    throw error;
  }
}

function tooMuchInFlight(c: Context<HttpEnv>): BodyFault {
  const message = `request bodies in flight exceed ${c.get('work').bytesInFlightMax} bytes; retry later`;
  return new BodyFault(503, message, 'bytes-in-flight');
}

function rejectBody(c: Context<HttpEnv>, { limit, message, status }: BodyFault): RefusedBody {
  if (limit !== null) c.get('work').over(limit);
  return { ok: false, status, message };
}

interface Read {
  readonly bytes: Buffer;
  /** Whether the body had a byte order mark. `bytes` is then UTF-8, whatever charset the request declares. */
  readonly hadMark: boolean;
  /** The length of the body as received. Smaller bodies are parsed first. */
  readonly size: number;
  readonly holding: Holding;
}

/** Like {@link bytesBody}, but rejects bytes that are not UTF-8. */
async function textBody(c: Context<HttpEnv>, bytesMax: number): Promise<Body<Read>> {
  const read = await bytesBody(c, bytesMax);
  if (!read.ok || isUtf8(read.value.bytes)) return read;
  // Finding the place means decoding the body, which would block the event loop if the body is large.
  const { bytes } = read.value;
  const text = bytes.length > HTTP_LIMITS.documentBytes ? null : decodeText(bytes);
  return text?.ok === false ? badText(text) : badBody('is not UTF-8 (hint: send it in UTF-8)');
}

/** Reads and decompresses the body, removes a byte order mark, and converts UTF-16 to UTF-8. */
export async function bytesBody(
  c: Context<HttpEnv>,
  bytesMax: number,
  packing = c.req.header('content-encoding') ?? 'identity',
): Promise<Body<Read>> {
  if (packing !== 'identity' && packing !== 'gzip') {
    return {
      ok: false,
      status: 415,
      message: `unsupported Content-Encoding ${packing}: use gzip or none`,
    };
  }
  const tooLarge = (): RefusedBody =>
    rejectBody(
      c,
      new BodyFault(
        413,
        `the body is larger than ${bytesMax} bytes: split the request`,
        'body-bytes',
      ),
    );
  if (Number(c.req.header('content-length') ?? 0) > bytesMax) return tooLarge();
  const holding = c.get('work').holding(c.get('exchange'));
  try {
    const chunks: Buffer[] = [];
    let length = 0;
    const stream = decompressBody(c.env.incoming, packing);
    // Do not destroy the stream on an early return, because the connection must stay open for the error response.
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
      const bytes = chunk as Buffer;
      length += bytes.length;
      if (length > bytesMax) return tooLarge();
      if (!holding.take(bytes.length)) return rejectBody(c, tooMuchInFlight(c));
      chunks.push(bytes);
    }
    const [first] = chunks;
    const whole =
      chunks.length === 1 && first !== undefined ? first : Buffer.concat(chunks, length);
    const text = toUtf8(whole);
    const growth = text.length - length;
    if (growth > 0 && !holding.take(growth)) return rejectBody(c, tooMuchInFlight(c));
    return { ok: true, value: { bytes: text, hadMark: text !== whole, size: length, holding } };
  } catch (error) {
    return {
      ok: false,
      status: 400,
      message: `the body cannot be read: ${(error as Error).message}`,
    };
  }
}

function decompressBody(incoming: Readable, packing: 'identity' | 'gzip'): Readable {
  if (packing === 'identity') return incoming;
  // `pipeline` passes an error of either stream to the reader of the decompressed stream, so the callback has nothing
  // to do.
  return pipeline(incoming, createUnzip(), () => {});
}
