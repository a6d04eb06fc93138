/** Middleware with which a shard tells a client that its write belongs on another cluster. */

import type { Context, MiddlewareHandler } from 'hono';
import type { Command } from '#commands/command.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import {
  definitionWarnings,
  forwardingShardOf,
  shardSentence,
  silenceRefusal,
} from '#service/queries/shards/shard-writes.ts';
import type { State } from '#state/state.ts';
import { problem, problemIn } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';

/**
 * Matches the paths of things that exist only on the notifying cluster: silences, acknowledgements, schedules, pings,
 * and the items of the Hosted Graphite API.
 */
const OF_NOTIFYING_CLUSTER = /\/(?:silences?|acks|schedules|ping|alerts|notifications)(?:\/|$)/;

/** Returns middleware that adds the address of the notifying cluster to a shard's 404 response to a write. */
export function nameNotifyingCluster({ node }: HttpModules): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    await next();
    const isWrite = !['GET', 'HEAD'].includes(c.req.method) || c.get('ping') !== undefined;
    if (c.res.status !== 404 || !isWrite || !OF_NOTIFYING_CLUSTER.test(c.req.path)) return;
    const shard = forwardingShardOf(node.view().state);
    if (shard === undefined) return;
    const detail = await problemIn(c.res);
    if (detail === null) return;
    // The code of the error is dropped, because a client might hide an error with that code, and so hide this hint.
    c.res = problem(c, 404, `${detail}; ${shardSentence(shard)}. Send the request there`);
  };
}

/**
 * Returns middleware that adds a shard's `warnings` to the successful response of a route that stores a definition of
 * this kind.
 */
export function warnOfDefinition(
  { node }: HttpModules,
  kind: DefinitionKind,
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    await next();
    if (!c.res.ok || !['POST', 'PUT'].includes(c.req.method)) return;
    const warnings = await c.get('work').steps(definitionWarnings(node.view().state, kind));
    if (warnings.length === 0) return;
    const status = c.res.status === 201 ? 201 : 200;
    c.res = c.json({ ...((await c.res.json()) as object), warnings }, status);
  };
}

/**
 * Returns an error response if this cluster is a forwarding shard and one of the commands is a silence that would stop
 * no notification. Otherwise returns null.
 */
export async function refusedSilences(
  c: Context<HttpEnv>,
  state: State,
  commands: Iterable<Command>,
): Promise<Response | null> {
  if (forwardingShardOf(state) === undefined) return null;
  for (const command of commands) {
    if (command.kind !== 'silence') continue;
    const refusal = await c.get('work').steps(silenceRefusal(state, command.matchers));
    // Use status 400, because it is the only error whose text Alertmanager's clients print.
    if (refusal !== null) return problem(c, 400, refusal);
  }
  return null;
}
