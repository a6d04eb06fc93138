/**
 * Makes a member catch up with the leader before it handles a change. A member that is behind would otherwise
 * refuse what the leader accepts, with a status that no client retries.
 *
 * Promise: every route with another method than GET judges its request by a state that has all earlier commits,
 * or the answer is 503 with `Retry-After`. A new route is covered without any code of its own. Reads stay local.
 */

import type { Context, MiddlewareHandler } from 'hono';
import { matchedRoutes } from 'hono/route';
import { seriesTotal } from '../../projections/series/series-ids.ts';
import { stateLimitsOf } from '../../projections/state-limits.ts';
import type { NodeHandle } from '../ports/node.ts';
import { routeKey } from './auth/auth-routes.ts';
import { refused, type RefusedProposal } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';

/** These routes must not wait first. Each calls `linearizableRead` itself where its state could be the reason to refuse. */
const CATCH_UP_THEMSELVES: ReadonlySet<string> = new Set([
  // Input must reach the leader even through a member that is far behind.
  'POST /api/v2/alerts',
  'POST /tocsin/v1/observations',
  'POST /ping/:heartbeat',
  'POST /ping/:heartbeat/:signal',
  // Its answers are web pages.
  'POST /ack/:token',
  // It also reloads the files that belong to this node alone.
  'POST /-/reload',
]);

/** These routes change nothing, so they succeed without a leader. Only their refusals need one. */
const WORK_WITHOUT_LEADER: ReadonlySet<string> = new Set([
  'POST /tocsin/v1/preview',
  'POST /tocsin/v1/receivers/:name/test',
]);

/** The statuses with which those routes refuse a name that the state lacks. */
const REFUSALS_BY_STATE: readonly number[] = [400, 404, 409];

/** Middleware for every route; `prefix` is the prefix of the server. */
export function catchUpBeforeChanges(
  prefix: string,
  { node }: HttpModules,
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    if (c.req.method === 'GET' || c.req.method === 'HEAD') return next();
    const route = matchedRoutes(c).find(({ method }) => method !== 'ALL');
    const key = route === undefined ? null : routeKey(prefix, route.method, route.path);
    if (key === null || CATCH_UP_THEMSELVES.has(key)) return next();
    const behind = await node.linearizableRead();
    if (behind === null) return next();
    if (!WORK_WITHOUT_LEADER.has(key)) return refused(c, behind);
    await next();
    if (REFUSALS_BY_STATE.includes(c.res.status)) c.res = refused(c, behind);
    return undefined;
  };
}

/** The answer to refused input. A follower reports a full table only if the table is still full once it has caught up. */
export async function refusedInput(
  c: Context<HttpEnv>,
  node: NodeHandle,
  table: 'alerts' | 'series',
  refusal: RefusedProposal,
): Promise<Response> {
  if (refusal.code !== 'over-limit' || node.isServing()) return refused(c, refusal);
  const isCurrent = (await node.linearizableRead()) === null;
  const { state } = node.view();
  const { maxAlerts, maxSeries } = stateLimitsOf(state);
  const isFull =
    table === 'alerts'
      ? Math.max(state.alerts.size, state.groups.size) >= maxAlerts
      : seriesTotal(state.facts) >= maxSeries;
  if (isCurrent && isFull) return refused(c, refusal);
  const message = `this node was behind the leader when it found that ${refusal.message}`;
  return refused(c, { ok: false, code: 'busy', message });
}
