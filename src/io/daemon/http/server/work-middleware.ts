/**
 * Connects requests to the server's {@link RequestWork}, which limits their memory and their time on the event loop.
 */

import type { Context } from 'hono';
import { createMiddleware } from 'hono/factory';
import { isOverLimit } from '#state/match/regexps.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { Connections } from './connections.ts';
import type { RequestWork } from './request-work.ts';

/** Returns the middleware that sets `work` and `exchange` in the context of each request. */
export function requestWork(
  work: RequestWork,
  connections: Pick<Connections, 'exchangeOf'>,
): ReturnType<typeof createMiddleware<HttpEnv>> {
  return createMiddleware<HttpEnv>((c, next) => {
    c.set('work', work);
    c.set('exchange', connections.exchangeOf(c.env.outgoing));
    return next();
  });
}

/**
 * Runs `read` in a turn with low priority. Use it to parse input that may contain regular expressions: compiling them
 * can take tens of milliseconds, so pushes of alerts and readings should go first.
 */
export async function compileRegexesInTurn<T extends Readable>(
  c: Context<HttpEnv>,
  read: () => T,
): Promise<T> {
  const work = c.get('work');
  const done = await work.turn(HTTP_LIMITS.documentBytes, read);
  if (!done.ok && isOverLimit(done.message)) work.over('expression');
  return done;
}

type Readable = { readonly ok: true } | { readonly ok: false; readonly message: string };
