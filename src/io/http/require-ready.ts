/**
 * Refuses reads of the state while the node still folds its log, because an incomplete state looks
 * like a complete one without some alerts. Changes wait for the leader instead: see catch-up.ts.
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
 * For routes that need no leader and look something up. A member has no state while it joins or replaces its state by a
 * snapshot, and must not answer that a silence or a receiver does not exist.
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
