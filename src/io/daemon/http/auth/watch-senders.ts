/** Tells {@link RefusedSenders} which requests with input were refused for their credentials, and which were accepted. */

import { randomUUID } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { matchedRoutes } from 'hono/route';
import { keyHashOf } from '#base/lib/key-hash.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { API } from '#service/api/operations.ts';
import type { State } from '#state/state.ts';
import type { HttpEnv } from '../env.ts';
import { HOSTED_GRAPHITE_API, HOSTED_GRAPHITE_ROUTES } from '../hosted-graphite/scopes.ts';
import { intakeRootOf } from '../intakes/paths.ts';
import { routeKey } from '../route-table.ts';
import { isFromPrivateNetwork } from '../server/client-address.ts';
import { readAuthorization } from './authorization.ts';
import { KEY_ACTOR } from './local-key.ts';
import { isFromBrowser } from './origins.ts';
import type { Input, Reason, RefusedSenders } from './refused-senders.ts';

/** The routes that take input with a token or a password. Pings and intakes are recognized by their paths. */
const INPUT_ROUTES = new Map<string, Input>([
  ['POST /api/v2/alerts', 'alerts'],
  [`POST ${TOCSIN_API}${API.administration.observe.path}`, 'readings'],
  ...HOSTED_GRAPHITE_ROUTES.filter(([method]) => method !== 'GET').map(
    ([method, path]) => [`${method} ${HOSTED_GRAPHITE_API}${path}`, 'hosted-graphite'] as const,
  ),
]);

/** Returns the middleware, which must come before the check of credentials. `prefix` is the server's path prefix. */
export function watchSenders(
  prefix: string,
  senders: RefusedSenders,
  node: Pick<NodeHandle, 'view'>,
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    await next();
    const input = inputOf(c, prefix);
    // A person at a browser sees the refusal.
    if (input === undefined || isFromBrowser(c)) return;
    const [program = ''] = /^[\w.-]{0,32}/.exec(c.req.header('user-agent') ?? '') ?? [];
    const sender = { input, program, address: c.get('clientAddress') };
    const credentials = credentialsOf(c, input);
    const answersChallenge =
      /^basic /i.test(c.req.header('authorization') ?? '') || c.get('actor') === KEY_ACTOR;
    if (c.res.ok) {
      const { kind, name } = c.get('actor');
      // A port without a login accepts any token and any password, so they do not become known as valid.
      const isVerified = input !== 'intake' && (kind === 'token' || kind === 'user');
      const [hash] = credentials;
      if (isVerified && hash !== undefined) senders.known.noteValid(hash, `${kind} ${name}`);
      return senders.noteAccepted(sender, answersChallenge, senders.known.ownerOf(credentials));
    }
    const reason = reasonOf(c, input, node.view().state);
    if (reason === null) return;
    const isOwnPrometheus =
      program === 'Prometheus' && isFromPrivateNetwork(sender.address, c.env.incoming.headers);
    const owner = senders.known.ownerOf(credentials) ?? (isOwnPrometheus ? program : undefined);
    senders.noteRefused(sender, reason, owner);
  };
}

/** A password may be weak, so it is hashed together with this random text, which never leaves the process. */
const SALT = randomUUID();

/** Returns the hashes of the credentials of a request. A token or a key is hashed as the state hashes it. */
function credentialsOf(c: Context<HttpEnv>, input: Input): readonly string[] {
  if (input === 'intake') return [c.get('intakeKeyHash') ?? []].flat();
  const { basic, token } = readAuthorization(c.req.header('authorization'));
  if (token === null) return [];
  // The salted hash comes first, because only the first hash is remembered. A password may also be a token.
  const password = basic && keyHashOf(`${SALT}${basic.name}:${basic.password}`);
  return [password ?? [], keyHashOf(token)].flat();
}

function inputOf(c: Context<HttpEnv>, prefix: string): Input | undefined {
  if (c.get('ping') !== undefined) return 'ping';
  if (intakeRootOf(prefix, c.req.path) !== undefined) return 'intake';
  const route = matchedRoutes(c).find(({ method }) => method !== 'ALL');
  return route && INPUT_ROUTES.get(routeKey(prefix, route.method, route.path));
}

/** Returns why the request was refused. Returns null if its credentials were not the reason, or if it has no target. */
function reasonOf(c: Context<HttpEnv>, input: Input, state: State): Reason | null {
  const { status } = c.res;
  if (input === 'intake') return c.get('hasUnknownKey') === true ? 'key' : null;
  const ping = c.get('ping');
  if (ping?.heartbeat === null)
    return status === 404 && ping.isKey && heartbeatsOf(state).size > 0 ? 'name' : null;
  if (status === 401) return c.req.header('authorization') === undefined ? 'missing' : 'wrong';
  return status === 403 ? 'scope' : null;
}
