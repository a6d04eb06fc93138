/**
 * Authenticates and authorises every request, by basic authentication or a bearer token, against the web settings.
 *
 * No route runs unless the client has its scope, and a route without a listed scope requires `admin`. Password guessing
 * is rate-limited for each address and never blocks the event loop. Valid credentials that were used before keep
 * working during such an attack.
 */

import { createHash } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { matchedRoutes } from 'hono/route';
import { actorOf, actorText, type Actor } from '../../../commands/actor.ts';
import { problem } from '../body/answers.ts';
import { FailureLimit } from './auth-failures.ts';
import { Passwords, DigestCache } from './auth-passwords.ts';
import { ROUTE_SCOPES, routeKey } from './auth-routes.ts';
import type { TrustedProxies } from '../server/client-address.ts';
import { LogLimiter } from '../../lib/log-limiter.ts';
import { HTTP_LIMITS, WARN_INTERVAL_MS } from '../limits.ts';
import type { HttpEnv } from '../env.ts';
import { HOSTED_GRAPHITE_API } from '../hosted-graphite/scopes.ts';
import type { HttpModules } from '../modules.ts';
import { requiresAuthentication, OPEN, type Scope, type WebSettings } from './web-settings.ts';

interface Caller {
  readonly actor: Actor;
  /**
   * Returns the caller's scopes under the current settings, or null if a reload has removed or changed its credentials.
   */
  readonly scopes: () => readonly Scope[] | null;
}

type Identified =
  | { readonly ok: true; readonly caller: Caller }
  | { readonly ok: false; readonly why: 'nobody' | 'wrong' | 'limited' | 'busy' };

export class Access {
  readonly #modules: Pick<HttpModules, 'clock' | 'logger'>;
  readonly #proxies: TrustedProxies;
  readonly #failures: FailureLimit;
  readonly #limitedLog: LogLimiter;
  readonly #passwords = new Passwords();
  readonly #wrongTokens = new DigestCache();
  #settings: WebSettings = OPEN;
  #headers: readonly (readonly [name: string, value: string])[] = [];
  #requestsLeft = 0;
  #requestAtMs = -Infinity;

  constructor(modules: Pick<HttpModules, 'clock' | 'logger'>, proxies: TrustedProxies) {
    this.#modules = modules;
    this.#proxies = proxies;
    this.#failures = new FailureLimit(modules.clock);
    this.#limitedLog = new LogLimiter(modules, WARN_INTERVAL_MS);
  }

  /** Replaces the settings. They apply from the next request on. */
  use(settings: WebSettings): void {
    this.#settings = settings;
    this.#headers = Object.entries(settings.headers);
  }

  needsCredentials(): boolean {
    return requiresAuthentication(this.#settings);
  }

  close(): Promise<void> {
    return this.#passwords.close();
  }

  /**
   * Middleware that adds the response headers from the web configuration file. They override the headers that a route
   * sets.
   */
  readonly headers: MiddlewareHandler<HttpEnv> = async (c, next) => {
    const headers = this.#headers;
    if (headers.length === 0) return next();
    await next();
    for (const [name, value] of headers) c.header(name, value);
  };

  /** Middleware that enforces the file's `rate_limit`, which applies to all clients together. */
  readonly rate: MiddlewareHandler<HttpEnv> = async (c, next) => {
    const { rateLimit } = this.#settings;
    if (rateLimit === null) return next();
    const nowMs = this.#modules.clock.monotonicMs();
    const earned = (nowMs - this.#requestAtMs) / rateLimit.intervalMs;
    this.#requestsLeft = Math.min(rateLimit.burst, this.#requestsLeft + earned);
    this.#requestAtMs = nowMs;
    if (this.#requestsLeft < 1) {
      c.header('Retry-After', String(Math.ceil(rateLimit.intervalMs / 1_000)));
      return problem(
        c,
        429,
        'too many requests: rate_limit in the web configuration file is exceeded',
      );
    }
    this.#requestsLeft -= 1;
    return next();
  };

  /**
   * Returns the middleware that checks credentials and scopes, and sets the request's `actor`. `prefix` is the server's
   * path prefix.
   */
  guard(prefix: string): MiddlewareHandler<HttpEnv> {
    return async (c, next) => {
      const address = this.#proxies.clientOf(c.env.incoming);
      c.set('clientAddress', address);
      c.set('actor', actorOf('address', address));
      c.set('mayStay', () => !requiresAuthentication(this.#settings));
      c.set('scopes', ['admin']);
      c.set('isRefused', false);
      if (!requiresAuthentication(this.#settings) || isPreflight(c)) return next();
      if (c.get('ping')?.isKey === true) return next();
      const route = matchedRoutes(c).find(({ method }) => method !== 'ALL');
      // An unknown path needs any valid credential, so that only authenticated clients learn that it does not exist. A
      // ping needs `push` even without a matching route, because pings are accepted with every method.
      const withoutRoute = c.get('ping') === undefined ? 'any' : 'push';
      const scope =
        route === undefined
          ? withoutRoute
          : (ROUTE_SCOPES[routeKey(prefix, route.method, route.path)] ?? 'admin');
      if (scope === 'public') return next();
      // Clients of Hosted Graphite send their API key as the user name, with an empty password.
      const takesKey = c.req.path.startsWith(`${prefix}${HOSTED_GRAPHITE_API}/`);
      const identified = await this.#identify(c, takesKey);
      if (!identified.ok) {
        const refusal = this.#refuse(c, identified.why, takesKey);
        if (scope !== 'page' || refusal.status !== 401) return refusal;
        c.set('isRefused', true);
        return next();
      }
      const needed = scope === 'page' ? 'read' : scope;
      const { actor, scopes } = identified.caller;
      const known = scopes();
      // A reload has removed the credentials while the password was being checked.
      if (known === null) return this.#refuse(c, 'wrong', takesKey);
      c.set('actor', actor);
      c.set('mayStay', () => grants(scopes() ?? [], needed));
      c.set('scopes', known);
      if (grants(known, needed)) return next();
      return problem(c, 403, `${actorText(actor)} is not authorized: scope ${needed} is required`);
    };
  }

  async #identify(c: Context<HttpEnv>, takesKey: boolean): Promise<Identified> {
    const [scheme, credentials] = schemeAndCredentials(c.req.header('authorization') ?? '');
    if (scheme === '') return { ok: false, why: 'nobody' };
    const address = c.get('clientAddress');
    if (scheme.toLowerCase() === 'bearer') return this.#byToken(address, credentials);
    if (scheme.toLowerCase() === 'basic') return this.#byPassword(address, credentials, takesKey);
    return { ok: false, why: 'nobody' };
  }

  /**
   * Identifies the caller by a token. A token is too long to guess, so a fast hash is enough and bcrypt is not needed.
   */
  #byToken(address: string, token: string): Identified {
    const digest = createHash('sha256').update(token).digest('hex');
    const known = this.#settings.tokens.get(digest);
    if (known !== undefined) {
      const scopes = () => this.#settings.tokens.get(digest)?.scopes ?? null;
      return { ok: true, caller: { actor: actorOf('token', known.name), scopes } };
    }
    // As with passwords, repeating a token that is known to be wrong does not count as another guess.
    if (this.#wrongTokens.has(digest)) return { ok: false, why: 'wrong' };
    if (!this.#failures.take(address)) return { ok: false, why: 'limited' };
    this.#wrongTokens.add(digest);
    return { ok: false, why: 'wrong' };
  }

  async #byPassword(address: string, credentials: string, takesKey: boolean): Promise<Identified> {
    const text = Buffer.from(credentials, 'base64').toString('utf8');
    const colon = text.indexOf(':');
    const name = text.slice(0, Math.max(colon, 0));
    const password = text.slice(colon + 1);
    if (takesKey && password === '') return this.#byToken(address, name);
    const user = this.#settings.users.get(name);
    const remembered = this.#passwords.known(name, password, user?.hash);
    // Repeating credentials that are known to be wrong does not count as a guess. Otherwise a client with an old
    // password would lock out the other clients at its address.
    if (remembered === 'wrong' || colon < 0) return { ok: false, why: 'wrong' };
    if (remembered !== 'right') {
      // Credentials that are already being checked do not count as another guess.
      const isGuess = remembered === null;
      if (isGuess && !this.#failures.take(address)) return { ok: false, why: 'limited' };
      const result = await this.#passwords.compare(name, password, user?.hash);
      if (isGuess && result !== 'wrong') this.#failures.giveBack(address);
      if (result !== 'right') return { ok: false, why: result };
    }
    if (user === undefined) return { ok: false, why: 'wrong' };
    const scopes = (): readonly Scope[] | null => {
      const current = this.#settings.users.get(name);
      return current?.hash === user.hash ? current.scopes : null;
    };
    return { ok: true, caller: { actor: actorOf('user', name), scopes } };
  }

  #refuse(
    c: Context<HttpEnv>,
    why: Extract<Identified, { readonly ok: false }>['why'],
    takesKey: boolean,
  ): Response {
    if (why === 'busy') {
      c.header('Retry-After', '1');
      return problem(c, 503, 'too many password checks in progress; retry later');
    }
    if (why !== 'nobody') this.#warn(c.get('clientAddress'), why);
    if (why === 'limited') {
      c.header('Retry-After', String(HTTP_LIMITS.failureEveryMs / 1_000));
      return problem(c, 429, 'too many failed authentication attempts from this address');
    }
    const { tokens, users } = this.#settings;
    // A Basic challenge makes a browser prompt for a password. So it is omitted if the web interface has sent a token.
    const hasToken = /^\s*bearer\b/i.test(c.req.header('authorization') ?? '');
    if ((users.size > 0 || takesKey) && !(hasToken && tokens.size > 0))
      c.header('WWW-Authenticate', 'Basic realm="tocsin", charset="UTF-8"');
    if (tokens.size > 0) c.header('WWW-Authenticate', 'Bearer realm="tocsin"', { append: true });
    const message = why === 'nobody' ? 'authentication required' : 'invalid credentials';
    return problem(c, 401, message);
  }

  /**
   * Logs a failed authentication without the user name, because users sometimes type their password into that field.
   */
  #warn(address: string, why: 'wrong' | 'limited'): void {
    const fields = why === 'limited' ? { address, rateLimited: true } : { address };
    this.#limitedLog.warn('authentication failed', fields);
  }
}

/**
 * Splits an `Authorization` header into its scheme and its credentials.
 *
 * A single regular expression is avoided on purpose. Any unauthenticated client can send this header, and with
 * thousands of spaces the match would take a third of a second.
 */
export function schemeAndCredentials(header: string): readonly [string, string] {
  const text = header.trim();
  const end = text.search(/\s/);
  return end < 0 ? [text, ''] : [text.slice(0, end), text.slice(end).trim()];
}

function grants(scopes: readonly Scope[], needed: Scope | 'any'): boolean {
  return needed === 'any' || scopes.includes(needed) || scopes.includes('admin');
}

/**
 * Whether a request is a CORS preflight. It needs no credential, because browsers send none and the response reveals
 * nothing.
 */
export function isPreflight(c: Context<HttpEnv>): boolean {
  const asked = c.req.header('access-control-request-method');
  return c.req.method === 'OPTIONS' && asked !== undefined && c.req.header('origin') !== undefined;
}
