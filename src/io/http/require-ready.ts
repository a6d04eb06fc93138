/**
 * Rejects reads while the node is still folding its log, because a client could not tell an incomplete state from one
 * with fewer alerts. Writes wait for the leader instead; see catch-up.ts.
 */

import type { Context } from 'hono';
import { createMiddleware } from 'hono/factory';
import { problem } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';

type Middleware = ReturnType<typeof createMiddleware<HttpEnv>>;

export function requireReady({ node }: HttpModules): Middleware {
  return refuseUnless((method) => (method !== 'GET' && method !== 'HEAD') || node.ready());
}

/**
 * Returns middleware for lookups that work without a leader, but need some state. A member has no state while it joins
 * or installs a snapshot, and must not claim then that a silence or a receiver does not exist.
 */
export function requireState({ node }: HttpModules): Middleware {
  return refuseUnless(() => node.ready() || node.view().state.config !== null);
}

function notReady(c: Context<HttpEnv>): Response {
  c.header('Retry-After', '1');
  return problem(c, 503, 'this node is not ready: it is replaying its log or has no leader');
}

function refuseUnless(mayAnswer: (method: string) => boolean): Middleware {
  return createMiddleware<HttpEnv>(async (c, next) =>
    mayAnswer(c.req.method) ? next() : notReady(c),
  );
}
