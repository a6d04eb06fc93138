/**
 * Sends the short body of a frequent response without a stream. A `Response` wraps every body in a stream, which costs
 * more processor time than the fold of an alert.
 */

import type { ServerResponse } from 'node:http';
import type { getRequestListener } from '@hono/node-server';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import type { Context } from 'hono';
import type { HttpEnv } from '../env.ts';

type Fetch = Parameters<typeof getRequestListener>[0];

/** The bodies that are still to be sent, by the Node.js response of their request. */
const bodies = new WeakMap<object, string>();

/** Returns a response without a body. {@link withShortBodies} adds `text` after all middleware has run. */
export function shortAnswer(
  c: Context<HttpEnv>,
  status: 200 | 202,
  type: string,
  text: string,
): Response {
  bodies.set(c.env.outgoing, text);
  return c.body(null, status, { 'Content-Type': type });
}

export function withShortBodies(fetch: Fetch): Fetch {
  return async (request, env) => {
    const response = (await fetch(request, env)) as Response;
    const text = bodies.get(env.outgoing);
    // Otherwise the map would grow by one entry for each request until the next full garbage collection.
    bodies.delete(env.outgoing);
    // An error in a middleware replaces the response with a response that has its own body.
    if (text === undefined || response.body !== null) return response;
    const headers = {
      ...Object.fromEntries(response.headers),
      'content-length': Buffer.byteLength(text),
    };
    // HTTP/2 has the same method, but TypeScript cannot call the union of their overloads.
    (env.outgoing as ServerResponse).writeHead(response.status, headers);
    env.outgoing.end(text);
    return RESPONSE_ALREADY_SENT;
  };
}
