/**
 * Serves the pings of heartbeats, `/ping/NAME-OR-KEY[/start|/fail|/log|/0…255][?rid=UUID]`, with the same URLs and
 * methods as Healthchecks.
 *
 * The response is 200 only after the ping is committed, and an invalid body never makes a ping fail. A key is itself a
 * credential, so it never appears in a response or a log line.
 */

import { Hono, type Context, type MiddlewareHandler } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import {
  EXIT_STATUS_MAX,
  KEY_LENGTH_MIN,
  outputsOf,
  signalOf,
  type Ping,
} from '#commands/input/heartbeats.ts';
import { heartbeatsOf, heartbeatWithKey } from '#fold/sources/heartbeats/definitions.ts';
import { durationReading } from '#fold/sources/heartbeats/heartbeats.ts';
import type { State } from '#state/state.ts';
import { isPreflight } from './auth/auth.ts';
import { ownPages } from './auth/origins.ts';
import { problem, refusalResponse, type RefusedProposal } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { bodyText } from './ping-body.ts';
import { observeCommands } from './tocsin/observations.ts';

/** Clients such as runitor read this header, and then send at most this many bytes from the end of the job's output. */
const BODY_LIMIT_HEADER = { 'Ping-Body-Limit': '10000' } as const;

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/**
 * With at least `fromHeartbeats` heartbeats, pings wait for the next multiple of `ms` and share one log entry, because
 * an entry costs far more than a ping.
 */
const GATHER = { fromHeartbeats: 1_000, ms: 500 } as const;

const PATHS = ['/:heartbeat', '/:heartbeat/:signal'];

/**
 * Returns the middleware that finds the heartbeat for a path below `root`. A member that does not know the heartbeat
 * first catches up with the leader.
 *
 * It runs before authentication, and the route reuses its result. Otherwise a reload in between could turn a path that
 * was accepted as a key into a name, which needs a credential.
 */
export function pingTargets(root: string, { node }: HttpModules): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    if (!c.req.path.startsWith(`${root}/`)) return next();
    const parts = c.req.path
      .slice(root.length + 1)
      .split('/')
      .map(percentDecode);
    const known = targetOf(node.view().state, parts);
    const behind = known.heartbeat === null ? await node.linearizableRead() : null;
    const target = known.heartbeat === null ? targetOf(node.view().state, parts) : known;
    c.set('ping', { ...target, behind });
    return next();
  };
}

/**
 * Finds the heartbeat that a path selects. The path begins with the heartbeat's name, its key, a key of the form
 * `PING-KEY/SLUG`, or its key followed by its name.
 */
function targetOf(
  state: State,
  parts: readonly string[],
): { readonly heartbeat: string | null; readonly isKey: boolean; readonly suffix: string } {
  const [first = '', second = ''] = parts;
  const after = (count: number): string => parts.slice(count).join('/');
  if (heartbeatsOf(state).has(first)) return { heartbeat: first, isKey: false, suffix: after(1) };
  // Anything long enough is treated as a key, so that a wrong key gets a 404, as in Healthchecks, and not a 401.
  const isKey = first.length >= KEY_LENGTH_MIN;
  const slugged = heartbeatWithKey(state, keyHashOf(`${first}/${second}`));
  if (slugged !== undefined) return { heartbeat: slugged.name, isKey, suffix: after(2) };
  const heartbeat = heartbeatWithKey(state, keyHashOf(first))?.name ?? null;
  const hasName = second === heartbeat && signalOf(after(1)) === null;
  return { heartbeat, isKey, suffix: after(hasName ? 2 : 1) };
}

function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function pingRoutes(modules: HttpModules, commit: CommitPing): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use((c, next) => {
    c.header('Cache-Control', 'no-store');
    if (c.get('ping')?.isKey !== true) return ownPages(c, next);
    c.header('Access-Control-Allow-Origin', '*');
    return next();
  });
  // GET and POST are registered explicitly because the tables of scopes and routes list them. All other methods and
  // paths get the same handler.
  app.on(['GET', 'POST'], PATHS, (c) => ping(c, modules, commit));
  app.all('/*', (c) => (isPreflight(c) ? preflight(c) : ping(c, modules, commit)));
  return app;
}

/** Answers a browser's CORS preflight. The preflight carries no credential, so it does not count as a ping. */
function preflight(c: Context<HttpEnv>): Response {
  c.header('Access-Control-Allow-Methods', '*');
  c.header('Access-Control-Allow-Headers', '*');
  return c.body(null, 200);
}

/**
 * Returns a function that waits for the next multiple of `GATHER.ms` in log time, which is the same instant on all
 * members.
 */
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
  commit: CommitPing,
): Promise<Response> {
  const heartbeat = c.get('ping')?.heartbeat ?? null;
  if (heartbeat === null) return unknownHeartbeat(c);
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
  const refusal = await commit(command);
  if (refusal !== null) return refusalResponse(c, refusal);
  if (!heartbeatsOf(modules.node.view().state).has(heartbeat)) return unknownHeartbeat(c);
  return c.text('OK', 200, BODY_LIMIT_HEADER);
}

/** Commits a ping. Resolves to null once it is committed, even if its heartbeat has been removed meanwhile. */
export type CommitPing = (command: Ping) => Promise<RefusedProposal | null>;

export function pingCommitter(modules: HttpModules): CommitPing {
  const { counters, node } = modules;
  const gathered = gathering(modules);
  return async (command) => {
    if (heartbeatsOf(node.view().state).size >= GATHER.fromHeartbeats) await gathered();
    const result = await node.propose([command]);
    if (!result.ok) return result;
    const { state } = node.view();
    if (!heartbeatsOf(state).has(command.heartbeat)) return null;
    const reading = durationReading(state, command, result.index);
    if (reading === null) return null;
    // The run's duration is proposed as an ordinary reading, so that it appears in plots and is subject to the same
    // limits.
    const stored = await node.propose([
      ...observeCommands(node, [{ ...reading, isLate: false }], 'heartbeat'),
    ]);
    if (!stored.ok) counters.readingsDropped('not-committed', 1);
    return null;
  };
}

function unknownHeartbeat(c: Context<HttpEnv>): Response {
  const behind = c.get('ping')?.behind ?? null;
  if (behind !== null) return refusalResponse(c, behind);
  return problem(c, 404, 'no heartbeat has this name or key');
}
