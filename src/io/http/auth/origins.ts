/**
 * Which host names this server accepts, and which web pages may make changes. One rule for all
 * routes; docs/security.md explains it.
 *
 * A web page of another site can reach a server behind a firewall in two ways: it sends requests,
 * whose `Origin` names it, or its own host name resolves to the address of this server (DNS
 * rebinding), and then `Host` has that name. A request that no such page can make, or profit from,
 * passes under any name, because programs call this server by their own names for it.
 */

import { isIP } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Context, MiddlewareHandler } from 'hono';
import { CALENDAR_PATH } from '../../api/calendar-links.ts';
import { ACK_PATH } from '../../lib/ack-links.ts';
import { problem } from '../body/answers.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpOptions } from '../modules.ts';

type OriginOptions = Pick<HttpOptions, 'host' | 'externalUrl' | 'allowedHosts' | 'corsOrigins'>;

/** Names of one label, and those below a domain that nobody can register. */
const PRIVATE_NAME = /^[^.]+$|\.(?:svc|cluster\.local|internal|localhost|home\.arpa)$/;

const PROBES = ['/-/healthy', '/-/ready', '/-/leader'];

/**
 * Middleware for every route: refuses unknown host names, and checks the origin of a request. While
 * `needsCredentials`, those decide: a browser keeps them from pages of other names.
 */
export function origins(
  options: OriginOptions,
  prefix: string,
  needsCredentials: () => boolean,
): MiddlewareHandler<HttpEnv> {
  const { allowedHosts = [], corsOrigins = [], externalUrl = null, host } = options;
  const external = externalUrl === null ? null : new URL(externalUrl);
  const names = new Set(['localhost', host.toLowerCase(), ...allowedHosts]);
  if (external !== null) names.add(external.hostname);
  const allowed = new Set(corsOrigins);
  const own = external?.origin;
  const probes = new Set(PROBES.map((path) => prefix + path));
  const passesAnyName = (c: Context<HttpEnv>): boolean =>
    // A browser names the origin of every change.
    (READS.has(c.req.method) ? probes.has(c.req.path) : c.req.header('origin') === undefined) ||
    needsCredentials() ||
    c.get('ping')?.isKey === true ||
    c.req.path.startsWith(`${prefix}${ACK_PATH}/`) ||
    c.req.path.startsWith(`${prefix}${CALENDAR_PATH}/`) ||
    (c.env.incoming.socket as Partial<TLSSocket>).authorized === true;
  // Cached, because nearly every request has the same host as the one before it.
  let last = { name: 'localhost', asked: readHost('localhost') };
  return async (c, next) => {
    const name = hostOf(c);
    if (name !== last.name) last = { name, asked: readHost(name) };
    const { asked } = last;
    if (asked === null || !(names.has('*') || isOurs(asked.hostname, names) || passesAnyName(c))) {
      const message = `host ${asked?.hostname ?? 'that'} is not allowed: add it with --allowed-host NAME`;
      return problem(c, 421, message);
    }
    const origin = c.req.header('origin');
    const isAllowed = origin !== undefined && allowed.has(origin);
    const isOwn = origin === own || (origin !== undefined && hasHost(origin, asked.host));
    c.set('allowedOrigin', isAllowed ? origin : null);
    c.set('mayChange', isAllowed || isOwnRequest(origin, isOwn, c.req.header('sec-fetch-site')));
    return next();
  };
}

/**
 * Alertmanager's own headers, so that a web page can read the text of a refusal. The allowed
 * methods and the answer to a preflight agree with the answer to the change itself.
 */
export const cors: MiddlewareHandler<HttpEnv> = async (c, next) => {
  const mayChange = c.get('mayChange');
  const allowedOrigin = c.get('allowedOrigin');
  const methods = mayChange ? 'GET, POST, DELETE, OPTIONS' : 'GET, OPTIONS';
  c.header('Access-Control-Allow-Headers', 'Accept, Authorization, Content-Type, Origin');
  c.header('Access-Control-Allow-Methods', methods);
  c.header('Access-Control-Allow-Origin', allowedOrigin ?? '*');
  c.header('Access-Control-Expose-Headers', 'Date');
  c.header('Vary', 'Origin');
  // A browser sends credentials only if the answer names the origin.
  if (allowedOrigin !== null) c.header('Access-Control-Allow-Credentials', 'true');
  if (c.req.method !== 'OPTIONS') return next();
  // A browser allows POST whatever the list of methods says, unless the answer is an error.
  const asksToChange = !READS.has(c.req.header('access-control-request-method') ?? 'GET');
  return asksToChange && !mayChange ? problem(c, 403, REFUSAL) : c.body(null, 200);
};

export const sameSiteChanges: MiddlewareHandler<HttpEnv> = async (c, next) => {
  const mayPass = READS.has(c.req.method) || c.get('mayChange');
  return mayPass ? next() : problem(c, 403, REFUSAL);
};

/**
 * For a GET route with an effect, such as a recorded backup: an image in a web page can make a
 * browser send the request, with its stored password.
 */
export const ownPages: MiddlewareHandler<HttpEnv> = async (c, next) =>
  c.get('mayChange') ? next() : problem(c, 403, REFUSAL);

const READS = new Set(['GET', 'HEAD', 'OPTIONS']);
const REFUSAL = 'cross-origin write rejected: allow the origin with --cors-origin ORIGIN';

/**
 * `Sec-Fetch-Site` of the browser decides whether the page is from this server; without it the host
 * name of the origin does.
 */
function isOwnRequest(
  origin: string | undefined,
  isOwn: boolean,
  site: string | undefined,
): boolean {
  if (site === 'same-origin') return true;
  if (origin !== undefined) return isOwn;
  return site === undefined || site === 'none';
}

function hostOf(c: Context<HttpEnv>): string {
  const { headers } = c.env.incoming;
  return String(headers[':authority'] ?? headers.host ?? 'localhost');
}

function readHost(name: string): URL | null {
  const url = `http://${name}`;
  return URL.canParse(url) ? new URL(url) : null;
}

/** A foreign web page cannot have an IP address or a private name resolve to this server. */
function isOurs(hostname: string, names: ReadonlySet<string>): boolean {
  const bare = hostname.replace(/^\[|\]$|\.$/g, '');
  return isIP(bare) !== 0 || names.has(bare) || PRIVATE_NAME.test(bare);
}

function hasHost(origin: string, host: string): boolean {
  return URL.canParse(origin) && new URL(origin).host === host;
}
