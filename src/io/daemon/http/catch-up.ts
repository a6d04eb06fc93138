/**
 * Makes a member catch up with the leader before it handles a write. A lagging member might otherwise reject a request
 * that the leader would accept, with a status that clients do not retry.
 *
 * Every route other than GET and HEAD validates its request against a state that includes all earlier commits, or else
 * responds with 503 and `Retry-After`. New routes are covered automatically; the exceptions are marked in
 * route-table.ts. Reads are served from the local state without waiting. A removed member refuses input and changes
 * at once, and says why.
 */

import type { Context, MiddlewareHandler } from 'hono';
import { matchedRoutes } from 'hono/route';
import type { NodeHandle } from '#base/ports/node.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import { problem, refusalResponse, type RefusedProposal } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { removalText } from './require-ready.ts';
import { routeKey, ROUTES } from './route-table.ts';

/** The statuses with which a route rejects a request for something that the state lacks. */
const REFUSALS_BY_STATE: readonly number[] = [400, 404, 409];

const ACCESS_CHANGED: RefusedProposal = {
  ok: false,
  code: 'busy',
  message: 'your access has changed while this member caught up with the leader',
};

/** Returns the middleware for all routes. `prefix` is the server's path prefix. */
export function catchUpBeforeChanges(
  prefix: string,
  { node }: HttpModules,
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
    const removal = removalText(node);
    if (isRead && removal === null) return next();
    const route = matchedRoutes(c).find(({ method }) => method !== 'ALL');
    if (route === undefined) return next();
    const row = ROUTES[routeKey(prefix, route.method, route.path)];
    const needsLog = row?.carriesAlerts === true || (!isRead && row?.catchUp === undefined);
    if (removal !== null && needsLog) return problem(c, 503, removal);
    if (isRead || row?.carriesAlerts === true || row?.catchUp === 'by-route') return next();
    const wasAdmitted = c.get('mayStay')();
    const behind = await node.linearizableRead();
    // A member that has just joined may learn only now that its cluster requires a login.
    if (wasAdmitted && !c.get('mayStay')()) return refusalResponse(c, ACCESS_CHANGED);
    if (behind === null) return next();
    if (row?.catchUp !== 'if-possible') return refusalResponse(c, behind);
    await next();
    if (REFUSALS_BY_STATE.includes(c.res.status)) c.res = refusalResponse(c, behind);
    return undefined;
  };
}

/**
 * Returns the error response for rejected alerts or readings. A follower reports a full table only if it is still full
 * after catching up. Otherwise it asks the client to retry.
 */
export async function refusedInput(
  c: Context<HttpEnv>,
  node: NodeHandle,
  table: 'alerts' | 'series',
  refusal: RefusedProposal,
): Promise<Response> {
  if (refusal.code !== 'over-limit' || node.isServing()) return refusalResponse(c, refusal);
  const isCurrent = (await node.linearizableRead()) === null;
  const { state } = node.view();
  const { maxAlerts, maxSeries } = stateLimitsOf(state);
  const isFull =
    table === 'alerts'
      ? Math.max(state.alerts.size, state.groups.size) >= maxAlerts
      : seriesTotal(state.facts) >= maxSeries;
  if (isCurrent && isFull) return refusalResponse(c, refusal);
  const message = `this node was behind the leader when it found that ${refusal.message}`;
  return refusalResponse(c, { ok: false, code: 'busy', message });
}
