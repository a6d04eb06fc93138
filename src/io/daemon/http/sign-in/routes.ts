/**
 * Serves `/login`, `/login/callback`, `/login/methods` and `/logout`.
 *
 * An anonymous client cannot make the cluster store anything. The browser keeps a sign-in that is under way in a
 * cookie, and a session is committed only for a user whom the provider has authenticated and a grant matches.
 */

import type { TLSSocket } from 'node:tls';
import { Hono, type Context } from 'hono';
import type { CookieOptions } from 'hono/utils/cookie';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { LogLimiter } from '#base/lib/log-limiter.ts';
import type { OidcSettings } from '#base/ports/sign-in.ts';
import type { LogFields } from '#base/ports/system.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { teamsByGroup } from '#fold/admin/definitions/teams.ts';
import type { SignInMethods } from '#service/api/administration.ts';
import { hasAdminAccount } from '#service/queries/accounts.ts';
import { accountCookie, type RootOptions } from '../accounts/client-root.ts';
import { page, POLICY } from '../ack-link/page.ts';
import { sameSiteChanges } from '../auth/origins.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { noStore, onlyMethods, problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { WARN_INTERVAL_MS } from '../limits.ts';
import type { HttpModules } from '../modules.ts';
import { pageHeaders } from '../page.ts';
import { findAttempt, forgetAttempt, keepAttempt, viewOf, type Attempt } from './attempts.ts';
import { hasTooManyGroups, userOf, type Identity } from './claims.ts';
import { AnotherRound, ProviderError, reasonOf } from './provider-errors.ts';
import { Provider } from './provider.ts';
import { ProxyAuth } from './proxy-auth.ts';
import {
  addressAdvice,
  NO_GRANT,
  oidcRefusal,
  refusalFields,
  TOO_MANY_GROUPS,
  type Refusal,
} from './refusals.ts';
import {
  cookieName,
  deleteSessionCookie,
  newSession,
  ownCookies,
  randomToken,
  setSessionCookie,
  signOutOf,
} from './sessions.ts';
import { grantedScopes, needsGroups, type User } from './users.ts';

/** The most callbacks that wait for the provider at once. Further callbacks get 503. */
const CALLBACKS_MAX = 32;

const METHODS = {
  '/login': 'GET, HEAD',
  '/login/callback': 'GET, HEAD',
  '/login/methods': 'GET, HEAD',
  '/logout': 'POST',
};

/** `settings` returns the current web settings, which a reload can replace. */
export function signInRoutes(
  options: RootOptions,
  modules: HttpModules,
  settings: () => WebSettings,
): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  const flow = new SignInFlow(options, modules);
  const withOidc =
    (handle: (c: Context<HttpEnv>, oidc: OidcSettings) => Promise<Response>) =>
    async (c: Context<HttpEnv>): Promise<Response> => {
      const { oidc } = settings();
      const teamGroups = [...teamsByGroup(modules.node.view().state).keys()];
      if (oidc !== null) return handle(c, { ...oidc, teamGroups });
      return problem(c, 404, 'signing in is not set up: add oidc to the file of --web-config');
    };
  for (const path of Object.keys(METHODS)) {
    app.use(path, pageHeaders(POLICY), sameSiteChanges, noStore);
  }
  app.get(
    '/login',
    withOidc((c, oidc) => flow.start(c, oidc, { next: viewOf(c.req.query('next')), refused: [] })),
  );
  app.get(
    '/login/callback',
    withOidc((c, oidc) => flow.finish(c, oidc)),
  );
  app.post('/logout', (c) =>
    settings().hasAccounts ? flow.signOut(c) : withOidc(() => flow.signOut(c))(c),
  );
  app.get('/login/methods', (c) => {
    const { hasAccounts, oidc, proxyAuth, tokens, users } = settings();
    const { node } = modules;
    // A member that is not ready may not know the admins yet.
    const needsAdmin = node.ready() && !hasAdminAccount(node.view().state);
    const methods = {
      oidc: oidc !== null,
      password: users.size > 0,
      token: hasAccounts || tokens.size > 0,
      ...(hasAccounts && { accounts: { needsAdmin } }),
    };
    if (proxyAuth === null) return c.json(methods satisfies SignInMethods);
    const proxy = { problem: new ProxyAuth(proxyAuth).problemOf(c.env.incoming) };
    return c.json({ ...methods, proxy } satisfies SignInMethods);
  });
  onlyMethods(app, METHODS);
  return app;
}

class SignInFlow {
  readonly #options: RootOptions;
  readonly #modules: HttpModules;
  readonly #provider: Provider;
  readonly #limitedLog: LogLimiter;
  /** For the lines that anonymous clients can cause, so that they cannot use up the keys of {@link #limitedLog}. */
  readonly #failureLog: LogLimiter;
  #callbacks = 0;

  constructor(options: RootOptions, modules: HttpModules) {
    this.#options = options;
    this.#modules = modules;
    this.#provider = new Provider(modules);
    this.#limitedLog = new LogLimiter(modules, WARN_INTERVAL_MS);
    this.#failureLog = new LogLimiter(modules, WARN_INTERVAL_MS);
  }

  /** Redirects the browser to the provider. */
  async start(
    c: Context<HttpEnv>,
    oidc: OidcSettings,
    round: Pick<Attempt, 'next' | 'refused'>,
  ): Promise<Response> {
    const attempt = {
      ...round,
      verifier: randomToken(),
      redirectUri: `${this.#root()}login/callback`,
    };
    let url: URL;
    try {
      url = await this.#provider.authorizationUrl(oidc, attempt);
    } catch (error) {
      const { advice, reason } = explain(error);
      const fields = { issuer: oidc.issuer, reason, advice };
      this.#failureLog.warn('sign-in provider is unavailable', fields, reason);
      return this.#failure(c, 503, `The sign-in provider is unavailable: ${reason}. ${advice}`);
    }
    keepAttempt(c, attempt, this.#cookieOptions(c));
    return c.redirect(url.href);
  }

  /** Handles the browser's return from the provider. */
  async finish(c: Context<HttpEnv>, oidc: OidcSettings): Promise<Response> {
    const attempt = findAttempt(c);
    if (attempt === undefined) {
      const text = `This sign-in has expired, or it was started in another browser or at an address other than ${this.#root()}.`;
      return this.#loggedFailure(c, 400, text);
    }
    if (this.#callbacks >= CALLBACKS_MAX) {
      return this.#loggedFailure(c, 503, 'Too many users are signing in at once.');
    }
    forgetAttempt(c, attempt, this.#cookieOptions(c));
    let identity: Identity;
    this.#callbacks++;
    try {
      identity = await this.#provider.authenticate(oidc, attempt, new URL(c.req.url).search);
    } catch (error) {
      const { advice, reason } = explain(error);
      if (error instanceof AnotherRound) {
        const { refused } = error;
        const fields = { refused: refused.join(', '), reason };
        const message = 'sign-in begins again without what the provider refused';
        this.#failureLog.warn(message, fields, fields.refused);
        return await this.start(c, oidc, { next: attempt.next, refused });
      }
      this.#logFailure(c, { reason, advice });
      return this.#failure(
        c,
        401,
        `The provider has not confirmed who you are: ${reason}. ${advice}`,
      );
    } finally {
      this.#callbacks--;
    }
    const user = userOf(identity, oidc);
    if (grantedScopes(user, oidc.grants).length === 0) {
      const refusal = oidcRefusal(user, identity, oidc);
      const key = `${user.name} ${refusal.summary}`;
      this.#limitedLog.warn(NO_GRANT, { ...user, ...refusalFields(refusal) }, key);
      return this.#failure(c, 403, refusal.summary, refusalDetails(refusal));
    }
    this.#warnOfGaps(user, identity, oidc);
    return this.#startSession(c, { ...user, issuer: oidc.issuer }, attempt.next);
  }

  /** Logs why a user who gets in may lack a scope, or may not be their person. */
  #warnOfGaps({ email, name }: User, identity: Identity, oidc: OidcSettings): void {
    const warn = (lack: string, reason: string): void =>
      void this.#limitedLog.warn(`sign-in without ${lack}`, { user: name, reason }, name);
    if (identity.userInfoProblem !== null) warn('the user info', identity.userInfoProblem);
    if (email === null) warn('a verified address', addressAdvice(identity, oidc));
    if (needsGroups(oidc) && hasTooManyGroups(identity, oidc.groupsClaim))
      warn('groups', TOO_MANY_GROUPS);
  }

  /**
   * Ends the session on all members. The user stays signed in at the provider. If the session cannot be ended, the
   * cookie stays, so that the user can try again.
   */
  async signOut(c: Context<HttpEnv>): Promise<Response> {
    const { node } = this.#modules;
    const cookies = ownCookies(c, node);
    if (cookies.length > 0) {
      const proposed = await node.propose(cookies.map(signOutOf));
      if (!proposed.ok) return refusalResponse(c, proposed);
    }
    const ofAccount = accountCookie(c, this.#options, node);
    for (const name of new Set([cookieName(node), ...cookies.map((each) => each.name)])) {
      const options = name.endsWith(ofAccount.name) ? ofAccount.options : this.#cookieOptions(c);
      deleteSessionCookie(c, { name, options });
    }
    return c.body(null, 204);
  }

  async #startSession(
    c: Context<HttpEnv>,
    user: User & { readonly issuer: string },
    next: string,
  ): Promise<Response> {
    const { logger, node } = this.#modules;
    const notStored = (message: string): Response =>
      this.#loggedFailure(
        c,
        503,
        `The cluster cannot store your session now: ${message}.`,
        user.name,
      );
    const behind = await node.linearizableRead();
    if (behind !== null) return notStored(behind.message);
    const { commands, token } = newSession(c, node, user);
    const proposed = await node.propose(commands);
    if (!proposed.ok) return notStored(proposed.message);
    logger.info('user signed in', { user: user.name, address: c.get('clientAddress') });
    setSessionCookie(c, token, { name: cookieName(node), options: this.#cookieOptions(c) });
    return c.redirect(new URL(next, this.#root()).href);
  }

  /** Returns the URL at which browsers reach the web interface, with a trailing slash. */
  #root(): string {
    const { externalUrl, node } = this.#modules;
    const url =
      this.#options.externalUrl ?? node.view().state.config?.command.externalUrl ?? externalUrl();
    return `${url.replace(/\/+$/, '')}/`;
  }

  /** `Lax` is needed because the browser returns from the provider, and opens links in messages, from another site. */
  #cookieOptions(c: Context<HttpEnv>): CookieOptions {
    const { pathname, protocol } = new URL(this.#root());
    const isTls = (c.env.incoming.socket as Partial<TLSSocket>).encrypted === true;
    return {
      path: pathname,
      httpOnly: true,
      sameSite: 'Lax',
      secure: isTls || protocol === 'https:',
    };
  }

  /** Logs each cause once an interval for each client address, and for each user who is known by then. */
  #logFailure(c: Context<HttpEnv>, cause: LogFields): void {
    const fields = { address: c.get('clientAddress'), ...cause };
    this.#failureLog.warn('sign-in failed', fields, JSON.stringify(fields));
  }

  #loggedFailure(
    c: Context<HttpEnv>,
    status: ContentfulStatusCode,
    reason: string,
    user?: string,
  ): Response {
    this.#logFailure(c, user === undefined ? { reason } : { user, reason });
    return this.#failure(c, status, reason);
  }

  #failure(
    c: Context<HttpEnv>,
    status: ContentfulStatusCode,
    text: string,
    details: Markup | string = '',
  ): Response {
    const root = this.#root();
    const body = html`<h1>You are not signed in</h1>
      <p>${text}</p>
      ${details}
      <ul>
        <li><a href="${root}login">Try again</a></li>
        <li><a href="${root}">Back to Tocsin</a></li>
      </ul>`;
    return c.html(page('Not signed in', body), status);
  }
}

function explain(error: unknown): { readonly reason: string; readonly advice: string } {
  return error instanceof ProviderError
    ? { reason: error.message, advice: error.advice ?? '' }
    : { reason: reasonOf(error), advice: '' };
}

function refusalDetails({ advice, claims, shownGrants }: Refusal): Markup {
  const section = (title: string, lines: readonly string[]): Markup =>
    html`<li><strong>${title}</strong>${lines.map((line) => html`<p>${line}</p>`)}</li>`;
  return html`<ul>
    ${section('What an administrator can do', advice)}
    ${section('Grants that were tried', [shownGrants])} ${section('Claims that came', claims)}
  </ul>`;
}
