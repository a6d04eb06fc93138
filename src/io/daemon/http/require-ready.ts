/**
 * Rejects reads while the node is still folding its log, because a client could not tell an incomplete state from one
 * with fewer alerts. Writes wait for the leader instead; see catch-up.ts.
 */

import { createMiddleware } from 'hono/factory';
import type { NodeHandle } from '#base/ports/node.ts';
import { problem } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';

type Middleware = ReturnType<typeof createMiddleware<HttpEnv>>;

type Modules = Pick<HttpModules, 'node'>;

export function requireReady({ node }: Modules): Middleware {
  return refuseUnless(node, (method) => (method !== 'GET' && method !== 'HEAD') || node.ready());
}

/**
 * Returns middleware for lookups that work without a leader, but need some state. A member has no state while it joins
 * or installs a snapshot, and must not claim then that a silence or a receiver does not exist.
 */
export function requireState({ node }: Modules): Middleware {
  return refuseUnless(node, () => node.ready() || node.view().state.config !== null);
}

/** Returns the sentences with which a removed member refuses requests, or null if this node was not removed. */
export function removalText(node: Pick<NodeHandle, 'troubles'>): string | null {
  const removed = node.troubles().find(({ kind }) => kind === 'removed');
  return removed === undefined
    ? null
    : `${removed.problem} ${removed.consequence} ${removed.remedy}`;
}

function whyNotReady(node: NodeHandle): string {
  if (node.status().leader !== null) return node.unreadiness() ?? 'it is replaying its log';
  const trouble = node.troubles().find(({ kind }) => kind === 'no-leader');
  const reason =
    trouble === undefined ? 'it has no leader.' : `${trouble.problem} ${trouble.consequence}`;
  return `${reason} \`tocsin status\` says what to do. For the last known alerts and silences, run \`tocsin snapshot show now\` with the same --url.`;
}

function refuseUnless(node: NodeHandle, mayAnswer: (method: string) => boolean): Middleware {
  return createMiddleware<HttpEnv>(async (c, next) => {
    if (mayAnswer(c.req.method)) return next();
    c.header('Retry-After', '1');
    return problem(c, 503, `this node is not ready: ${removalText(node) ?? whyNotReady(node)}`);
  });
}
