/** Receives and parses the body of a request to an intake, within the memory that the server has for bodies. */

import type { Context } from 'hono';
import { JSON_HINT } from '#base/lib/text/json-syntax.ts';
import { positionAfter } from '#base/lib/text/text.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { readBody } from '#connectors/intakes/body.ts';
import type { ParsedJson } from '#connectors/intakes/json.ts';
import { bytesBody } from '../body/request-body.ts';
import type { Failure } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';

export type IntakeBody =
  | { readonly ok: true; readonly value: unknown }
  /** `bytes` is set if the body has arrived, but cannot be parsed. The message never quotes the body. */
  | (Failure & { readonly ok: false; readonly bytes?: Buffer });

/** Parses a body that has arrived. The caller must drop the result of an earlier call before it calls again. */
export type ParseBody = () => Promise<IntakeBody>;

interface Expected {
  /** Only a webhook takes a list. Any other body is one alert, and has the limits of one pushed alert. */
  readonly takesList: boolean;
  /** Whether a request without a body counts as `{}`. */
  readonly mayBeEmpty?: boolean;
}

/** Receives a body, without parsing it yet. If the body cannot be received, the returned function gives the reason. */
export async function receiveBody(
  c: Context<HttpEnv>,
  node: Pick<NodeHandle, 'shed'>,
  { mayBeEmpty = false, takesList }: Expected,
): Promise<ParseBody> {
  const work = c.get('work');
  const bytesMax = Math.min(takesList ? Infinity : HTTP_LIMITS.itemBytes, work.bodyBytesMax);
  const read = await bytesBody(c, bytesMax, packingOf(c));
  if (!read.ok) return () => Promise.resolve(read);
  const { bytes, hadMark, holding } = read.value;
  const declared = c.req.header('content-type');
  const contentType = hadMark ? declared?.split(';')[0] : declared;
  let charged = 0;
  return async () => {
    if (mayBeEmpty && bytes.length === 0) return { ok: true, value: {} };
    // A node that is short of memory would refuse the events anyway, and parsing a large body could exhaust its heap.
    const shortage = bytes.length > HTTP_LIMITS.bytesOfEach ? node.shed(1) : null;
    if (shortage !== null) return { ok: false, status: 429, message: `not accepted: ${shortage}` };
    const memory = { needed: 0, isGranted: true };
    const charge = (more: number): boolean => {
      memory.needed += more;
      if (memory.needed > charged) memory.isGranted = holding.take(memory.needed - charged);
      charged = Math.max(charged, memory.needed);
      return memory.isGranted;
    };
    const task = readBody(bytes, contentType, { takesList, charge });
    const parsed = await work.steps(task, bytes.length);
    if (parsed.ok) return parsed;
    // A retry helps only if the body would fit without the other requests.
    if (!memory.isGranted && bytes.length + charged <= work.bytesInFlightMax) {
      work.over('bytes-in-flight');
      return { ok: false, status: 503, message: 'too many large requests at once; retry later' };
    }
    if (parsed.excess !== null) work.over('items');
    const failure = await work.turn(bytes.length, () => unparsedBody(parsed));
    return { ok: false, ...failure, bytes };
  };
}

/** Returns the compression of a body. Some libraries put the charset into the header Content-Encoding. */
function packingOf(c: Context<HttpEnv>): string {
  const packing = c.req.header('content-encoding')?.toLowerCase() ?? '';
  if (/^(?:x-gzip|deflate)$/.test(packing)) return 'gzip';
  return /^(?:$|utf-?\d|iso-8859|windows-|(?:us-)?ascii)/.test(packing) ? 'identity' : packing;
}

/** Says why `readBody` has refused a body. The message is stored and shown to others, so it never quotes the body. */
export function unparsedBody(parsed: Extract<ParsedJson, { readonly ok: false }>): Failure {
  if (parsed.excess !== null)
    return { status: 413, message: `the body has ${parsed.excess}: send less at once` };
  const { column, line } = positionAfter(parsed.valid);
  const message = `the body is not JSON, at line ${line}, column ${column} (hint: ${JSON_HINT})`;
  return { status: 400, message };
}
