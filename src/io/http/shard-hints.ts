/** Middleware with which a shard points the author of a write to the right cluster. */

import type { Context, MiddlewareHandler } from 'hono';
import type { Command } from '../../commands/command.ts';
import type { DefinitionKind } from '../../commands/definitions.ts';
import type { State } from '../../projections/state.ts';
import {
  definitionWarnings,
  forwardingShardOf,
  shardSentence,
  silenceRefusal,
} from '../queries/shard-writes.ts';
import { problem } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';

/** Paths of silences, acknowledgements, schedules, pings and Hosted Graphite's items, which the notifying cluster has. */
const OF_NOTIFYING_CLUSTER = /\/(?:silences?|acks|schedules|ping|alerts|notifications)(?:\/|$)/;

/** Adds the address of the notifying cluster to the 404 with which a shard answers a write. */
export function nameNotifyingCluster({ node }: HttpModules): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    await next();
    const isWrite = !['GET', 'HEAD'].includes(c.req.method) || c.get('ping') !== undefined;
    if (c.res.status !== 404 || !isWrite || !OF_NOTIFYING_CLUSTER.test(c.req.path)) return;
    const shard = forwardingShardOf(node.view().state);
    if (shard === undefined || !isJson(c.res)) return;
    const message = (await c.res.json()) as string;
    c.res = problem(c, 404, `${message}; ${shardSentence(shard)}. Send the request there`);
  };
}

/** Adds `warnings` to the JSON object with which a route confirms that it has stored a definition of this kind. */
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

/** The answer of a shard if one of the commands is a silence that would stop no notification; otherwise null. */
export async function refusedSilences(
  c: Context<HttpEnv>,
  state: State,
  commands: Iterable<Command>,
): Promise<Response | null> {
  if (forwardingShardOf(state) === undefined) return null;
  for (const command of commands) {
    if (command.kind !== 'silence') continue;
    const refusal = await c.get('work').steps(silenceRefusal(state, command.matchers));
    // Alertmanager's clients print the text of a 400, and of no other refusal.
    if (refusal !== null) return problem(c, 400, refusal);
  }
  return null;
}

function isJson({ headers }: Response): boolean {
  return headers.get('Content-Type')?.startsWith('application/json') === true;
}
