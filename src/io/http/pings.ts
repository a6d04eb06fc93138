/**
 * `/ping/NAME-OR-KEY[/start|/fail|/log|/0…255][?rid=UUID]`: the pings of jobs, with the URLs and the methods of healthchecks.
 *
 * Promise: the answer is 200 only after the commit, and no body prevents a ping. A key is a credential of its own, and is in
 * no answer or log line.
 */

import { Hono, type Context, type MiddlewareHandler } from 'hono';
import {
  EXIT_STATUS_MAX,
  KEY_LENGTH_MIN,
  outputsOf,
  signalOf,
  type Ping,
} from '../../commands/heartbeats.ts';
import { heartbeatsOf, heartbeatWithKey } from '../../projections/heartbeats/definitions.ts';
import { durationReading } from '../../projections/heartbeats/heartbeats.ts';
import { ruleRefusal } from '../../projections/rules.ts';
import type { State } from '../../projections/state.ts';
import { keyHashOf } from '../lib/key-hash.ts';
import { isPreflight } from './auth/auth.ts';
import { ownPages } from './auth/origins.ts';
import { problem, refused } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { bodyText } from './ping-body.ts';
import { observeCommands } from './tocsin/observations.ts';

/** Clients such as runitor read this header, and then send at most so many bytes from the end of the output. */
const BODY_LIMIT_HEADER = { 'Ping-Body-Limit': '10000' } as const;

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** An entry costs far more than a ping, so the pings of many heartbeats wait for a common instant and share one. */
const GATHER = { fromHeartbeats: 1_000, ms: 500 } as const;

const PATHS = ['/:heartbeat', '/:heartbeat/:signal'];

/**
 * Middleware before the guards: finds the heartbeat of a path below `root`. The route uses this result, so a reload in between
 * cannot turn a key into a name. A member that does not know the heartbeat first catches up with the leader.
 */
export function pingTargets(root: string, { node }: HttpModules): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    if (!c.req.path.startsWith(`${root}/`)) return next();
    const parts = c.req.path
      .slice(root.length + 1)
      .split('/')
      .map(decoded);
    const known = targetOf(node.view().state, parts);
    const behind = known.heartbeat === null ? await node.linearizableRead() : null;
    const target = known.heartbeat === null ? targetOf(node.view().state, parts) : known;
    c.set('ping', { ...target, behind });
    return next();
  };
}

/** A path begins with a name, a key, a key of the form `PING-KEY/SLUG`, or a key and the name of its heartbeat. */
function targetOf(
  state: State,
  parts: readonly string[],
): { readonly heartbeat: string | null; readonly isKey: boolean; readonly suffix: string } {
  const [first = '', second = ''] = parts;
  const after = (count: number): string => parts.slice(count).join('/');
  if (heartbeatsOf(state).has(first)) return { heartbeat: first, isKey: false, suffix: after(1) };
  // A wrong key is a 404, as in healthchecks, and not a request for a password.
  const isKey = first.length >= KEY_LENGTH_MIN;
  const slugged = heartbeatWithKey(state, keyHashOf(`${first}/${second}`));
  if (slugged !== undefined) return { heartbeat: slugged.name, isKey, suffix: after(2) };
  const heartbeat = heartbeatWithKey(state, keyHashOf(first))?.name ?? null;
  const hasName = second === heartbeat && signalOf(after(1)) === null;
  return { heartbeat, isKey, suffix: after(hasName ? 2 : 1) };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function pingRoutes(modules: HttpModules): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  const gathered = gathering(modules);
  app.use((c, next) => {
    c.header('Cache-Control', 'no-store');
    if (c.get('ping')?.isKey !== true) return ownPages(c, next);
    c.header('Access-Control-Allow-Origin', '*');
    return next();
  });
  // The tables of scopes and of routes name these two. All other methods and paths get the same handler.
  app.on(['GET', 'POST'], PATHS, (c) => ping(c, modules, gathered));
  app.all('/*', (c) => (isPreflight(c) ? preflight(c) : ping(c, modules, gathered)));
  return app;
}

/** A browser asks first whether it may send a ping. The question carries no credential, so it is not a ping itself. */
function preflight(c: Context<HttpEnv>): Response {
  c.header('Access-Control-Allow-Methods', '*');
  c.header('Access-Control-Allow-Headers', '*');
  return c.body(null, 200);
}

/** The result waits for the next such instant of log time, which is the same on all members. */
function gathering({ clock, node }: HttpModules): () => Promise<void> {
  let next: Promise<void> | null = null;
  return () =>
    (next ??= new Promise((resolve) => {
      clock.after(GATHER.ms - (node.time().at % GATHER.ms), () => {
        next = null;
        resolve();
      });
    }));
}

const UNKNOWN_SIGNAL = `write /ping/NAME-OR-KEY, alone or with /start, /fail, /log or an exit status from 0 to ${EXIT_STATUS_MAX}`;

const BAD_RUN_ID = 'rid is not a UUID: use the output of uuidgen, or leave rid out';

async function ping(
  c: Context<HttpEnv>,
  modules: HttpModules,
  gathered: () => Promise<void>,
): Promise<Response> {
  const { counters, node } = modules;
  const heartbeat = c.get('ping')?.heartbeat ?? null;
  if (heartbeat === null) return unknownHeartbeat(c, modules);
  const suffix = c.get('ping')?.suffix ?? '';
  const signal = signalOf(suffix);
  if (signal === null) return problem(c, /^\d+$/.test(suffix) ? 400 : 404, UNKNOWN_SIGNAL);
  const runId = c.req.queries('rid')?.at(-1)?.toLowerCase();
  if (runId !== undefined && !UUID.test(runId)) return problem(c, 400, BAD_RUN_ID);
  const command: Ping = {
    kind: 'ping',
    heartbeat,
    ...signal,
    ...outputsOf(signal.signal, await bodyText(c)),
    ...(runId !== undefined && { runId }),
  };
  if (heartbeatsOf(node.view().state).size >= GATHER.fromHeartbeats) await gathered();
  const result = await node.propose([command]);
  if (!result.ok) return refused(c, result);
  const { state } = node.view();
  if (!heartbeatsOf(state).has(heartbeat)) return unknownHeartbeat(c, modules);
  const reading = durationReading(state, command, result.index);
  if (reading !== null) {
    // As a command of its own, it is in plots and under the limits like any other reading.
    const stored = await node.propose([
      ...observeCommands(node, [{ ...reading, isLate: false }], 'heartbeat'),
    ]);
    if (!stored.ok) counters.readingsDropped('not-committed', 1);
  }
  return c.text('OK', 200, BODY_LIMIT_HEADER);
}

function unknownHeartbeat(c: Context<HttpEnv>, { node }: HttpModules): Response {
  const behind = c.get('ping')?.behind ?? null;
  if (behind !== null) return refused(c, behind);
  const tooNew = ruleRefusal(node.view().state, 'heartbeats', 'a ping');
  if (tooNew !== null) return problem(c, 409, tooNew);
  return problem(c, 404, 'no heartbeat has this name or key');
}
