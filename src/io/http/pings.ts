/**
 * `/ping/NAME-OR-KEY[/start|/fail|/log|/0…255]`: the pings of jobs, with the URLs of healthchecks.
 *
 * Promise: the answer is 200 only after the commit, and no body prevents a ping. A key is a credential of its own, and is in
 * no answer or log line.
 */

import { constants, unzipSync } from 'node:zlib';
import { Hono, type Context, type MiddlewareHandler } from 'hono';
import {
  EXIT_STATUS_MAX,
  KEY_LENGTH_MIN,
  outputOf,
  signalOf,
  type Ping,
} from '../../commands/heartbeats.ts';
import { heartbeatsOf, heartbeatWithKey } from '../../projections/heartbeats/definitions.ts';
import { durationReading } from '../../projections/heartbeats/heartbeats.ts';
import { ruleRefusal } from '../../projections/rules.ts';
import type { State } from '../../projections/state.ts';
import { keyHashOf } from '../lib/key-hash.ts';
import { toUtf8Stream } from '../lib/text/text.ts';
import { ownPages } from './auth/origins.ts';
import { onlyMethods, problem, refused } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { observeCommands } from './tocsin/observations.ts';

/** Enough for the characters that are kept, in any encoding. */
const HEAD_BYTES = 8_192;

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
    const [written = ''] = c.req.path.slice(root.length + 1).split('/', 1);
    const text = decoded(written);
    const known = targetOf(node.view().state, text);
    const behind = known.heartbeat === null ? await node.linearizableRead() : null;
    const target = known.heartbeat === null ? targetOf(node.view().state, text) : known;
    c.set('ping', { ...target, behind });
    return next();
  };
}

function targetOf(
  state: State,
  text: string,
): { readonly heartbeat: string | null; readonly isKey: boolean } {
  const keyed = heartbeatWithKey(state, keyHashOf(text));
  const named = heartbeatsOf(state).get(text);
  // A wrong key is a 404, as in healthchecks, and not a request for a password.
  const isKey = named === undefined && text.length >= KEY_LENGTH_MIN;
  return { heartbeat: (named ?? keyed)?.name ?? null, isKey };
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
  app.on(['GET', 'POST'], PATHS, (c) => ping(c, modules, gathered));
  onlyMethods(app, Object.fromEntries(PATHS.map((path) => [path, 'GET, HEAD, POST'])));
  app.all('/*', (c) => problem(c, 404, UNKNOWN_SIGNAL));
  return app;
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

async function ping(
  c: Context<HttpEnv>,
  modules: HttpModules,
  gathered: () => Promise<void>,
): Promise<Response> {
  const { counters, node } = modules;
  const heartbeat = c.get('ping')?.heartbeat ?? null;
  if (heartbeat === null) return unknownHeartbeat(c, modules);
  const suffix = c.req.param('signal') ?? '';
  const signal = signalOf(suffix);
  if (signal === null) return problem(c, /^\d+$/.test(suffix) ? 400 : 404, UNKNOWN_SIGNAL);
  const head = await headOfBody(c);
  const output = signal.signal === 'fail' ? outputOf(textOf(c, head)) : '';
  const command: Ping = { kind: 'ping', heartbeat, ...signal, output };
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
  return c.text('OK');
}

function unknownHeartbeat(c: Context<HttpEnv>, { node }: HttpModules): Response {
  const behind = c.get('ping')?.behind ?? null;
  if (behind !== null) return refused(c, behind);
  const tooNew = ruleRefusal(node.view().state, 'heartbeats', 'a ping');
  if (tooNew !== null) return problem(c, 409, tooNew);
  return problem(c, 404, 'no heartbeat has this name or key');
}

/** The first bytes. The rest is discarded up to the limit of bodies, because clients that are still sending miss an answer. */
async function headOfBody(c: Context<HttpEnv>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of c.env.incoming.iterator({ destroyOnReturn: false })) {
      const bytes = chunk as Buffer;
      if (length < HEAD_BYTES) chunks.push(Buffer.from(bytes.subarray(0, HEAD_BYTES - length)));
      length += bytes.length;
      if (length > c.get('work').bodyBytesMax) break;
    }
  } catch {
    // The path has the signal, so it counts although the body broke off.
  }
  return Buffer.concat(chunks);
}

/** Bytes that are not UTF-8 become U+FFFD; a body that cannot be decompressed has no text. */
function textOf(c: Context<HttpEnv>, head: Buffer): string {
  const isPacked = (c.req.header('content-encoding') ?? 'identity') !== 'identity';
  try {
    const bytes = isPacked ? unzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head;
    return new TextDecoder().decode(toUtf8Stream()(bytes.subarray(0, HEAD_BYTES)));
  } catch {
    return '';
  }
}
