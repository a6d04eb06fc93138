/** Gives each request its memory and its turns of {@link RequestWork}. */

import type { Context } from 'hono';
import { createMiddleware } from 'hono/factory';
import { isOverLimit } from '../../../projections/match/regexps.ts';
import type { Connections } from './connections.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { RequestWork } from './request-work.ts';

/** Gives all requests of a server the same {@link RequestWork}. */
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
 * Parses input that may have regular expressions in a separate turn: compiling them may take some
 * ten milliseconds, so bodies of alerts and readings go first.
 */
export async function expressionTurn<T extends Readable>(
  c: Context<HttpEnv>,
  read: () => T,
): Promise<T> {
  const work = c.get('work');
  const done = await work.turn(HTTP_LIMITS.documentBytes, read);
  if (!done.ok && isOverLimit(done.message)) work.over('expression');
  return done;
}

type Readable = { readonly ok: true } | { readonly ok: false; readonly message: string };
