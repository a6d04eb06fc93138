/**
 * Speaks OpenID Connect with the provider: the authorization code flow with PKCE.
 *
 * A node contacts the provider, and loads `openid-client`, only when a user signs in. So a provider that is down affects
 * nothing else. A member remembers nothing about a sign-in that is under way, so any member can finish it.
 */

import type { CustomFetch, ServerMetadata } from 'openid-client';
import type { OidcSettings } from '#base/ports/sign-in.ts';
import type { HttpModules } from '../modules.ts';
import { derivedValue, type Attempt } from './attempts.ts';
import { addressOf, groupsIn, type Claims, type Identity } from './claims.ts';
import {
  adviceFor,
  AnotherRound,
  oauthErrorOf,
  ProviderError,
  reasonOf,
  statusOf,
} from './provider-errors.ts';
import {
  configurationOf,
  isPlainHttp,
  jwtPart,
  redeem,
  secretWays,
  type Connection,
  type SecretWay,
  type Tokens,
} from './tokens.ts';
import { needsGroups } from './users.ts';

/** How long the provider's metadata is reused, so that `/login` rarely causes a request to the provider. */
const METADATA_MS = 60_000;
const STANDARD_SCOPES = ['openid', 'email', 'profile'];
/** The claims in which Keycloak has roles. By default, only its access token has these claims. */
const KEYCLOAK_ROLES = /^(realm|resource)_access\./;

export class Provider {
  readonly #modules: Pick<HttpModules, 'clock' | 'fetchFromProvider'>;
  #discovery: {
    readonly issuer: string;
    readonly atMs: number;
    readonly metadata: Promise<ServerMetadata>;
  } | null = null;
  /** The way in which the provider last accepted the client's secret. It is tried first. */
  #acceptedWay: SecretWay | null = null;

  constructor(modules: Pick<HttpModules, 'clock' | 'fetchFromProvider'>) {
    this.#modules = modules;
  }

  /** Resolves to the provider's page at which the user signs in. Rejects if the provider's metadata cannot be read. */
  async authorizationUrl(settings: OidcSettings, attempt: Attempt): Promise<URL> {
    const client = await import('openid-client');
    const connection = await this.#connect(settings);
    return client.buildAuthorizationUrl(await configurationOf(connection), {
      redirect_uri: attempt.redirectUri,
      scope: scopesOf(connection, attempt.refused).join(' '),
      code_challenge: await client.calculatePKCECodeChallenge(attempt.verifier),
      code_challenge_method: 'S256',
      state: derivedValue('state', attempt),
      nonce: derivedValue('nonce', attempt),
    });
  }

  /**
   * Redeems the code in `query`, the query of the callback, and resolves to what the provider says about the user.
   * Rejects with {@link AnotherRound} if the browser should go to the provider once more.
   */
  async authenticate(settings: OidcSettings, attempt: Attempt, query: string): Promise<Identity> {
    const connection = await this.#connect(settings);
    const callback = new URL(query, attempt.redirectUri);
    if (callback.searchParams.has('error')) throw callbackError(connection, attempt, callback);
    const tokens = await this.#redeem(connection, attempt, callback);
    const { accessToken, claims } = tokens;
    const sources: Record<string, Claims> = { 'ID token': claims };
    if (KEYCLOAK_ROLES.test(settings.groupsClaim)) sources['access token'] = rolesIn(tokens);
    let userInfoProblem: string | null = null;
    if (needsUserInfo(connection, Object.values(sources))) {
      const client = await import('openid-client');
      try {
        const configuration = await configurationOf(connection);
        sources['user info'] = await client.fetchUserInfo(configuration, accessToken, claims.sub);
      } catch (error) {
        const reason = reasonOf(error, [accessToken]);
        userInfoProblem = `the request for the user info at ${connection.metadata.userinfo_endpoint} failed: ${reason}`;
      }
    }
    const scopes = scopesOf(connection, attempt.refused);
    return { subject: claims.sub, sources, scopes, userInfoProblem };
  }

  /** Tries each way to send the client's secret, until the provider accepts one. */
  async #redeem(connection: Connection, attempt: Attempt, callback: URL): Promise<Tokens> {
    const { metadata, settings } = connection;
    const secrets = [settings.clientSecret, callback.searchParams.get('code') ?? ''];
    const ways = secretWays(connection)
      .filter((way) => !attempt.refused.includes(way))
      .toSorted((a, b) => Number(b === this.#acceptedWay) - Number(a === this.#acceptedWay));
    const refusals = new Map<SecretWay, string>();
    for (const way of ways) {
      try {
        const tokens = await redeem(connection, way, attempt, callback);
        this.#acceptedWay = way;
        return tokens;
      } catch (error) {
        if (error instanceof ProviderError) throw error;
        const reason = reasonOf(error, secrets);
        const isCodeRefused = oauthErrorOf(error).error === 'invalid_grant';
        // Some providers spend the code on a request that they refuse. The next way then needs a new code.
        if (isCodeRefused && refusals.size > 0) {
          throw new AnotherRound(reason, [...attempt.refused, ...refusals.keys()]);
        }
        if (isCodeRefused || ![400, 401, 403].includes(statusOf(error) ?? 0)) {
          const message = `the request for the ID token at ${metadata.token_endpoint} failed: ${reason}`;
          throw new ProviderError(message, adviceFor(error));
        }
        refusals.set(way, reason);
      }
    }
    throw new ProviderError(
      `${metadata.token_endpoint} refused the client ${settings.clientId}: ${[...new Set(refusals.values())].join('; ')}`,
      'Tocsin has tried client_secret_post and client_secret_basic. Check oidc.client_id, and that the secret in oidc.client_secret_file is right and has not expired.',
    );
  }

  async #connect(settings: OidcSettings): Promise<Connection> {
    return { settings, metadata: await this.#metadata(settings), fetch: this.#fetch };
  }

  /** Concurrent calls share one request. A failure is not remembered, so a provider that is back works at once. */
  #metadata(settings: OidcSettings): Promise<ServerMetadata> {
    const { issuer } = settings;
    const atMs = this.#modules.clock.monotonicMs();
    const known = this.#discovery;
    if (known?.issuer === issuer && atMs - known.atMs < METADATA_MS) return known.metadata;
    const metadata = this.#discover(settings);
    this.#discovery = { issuer, atMs, metadata };
    metadata.catch(() => {
      if (this.#discovery?.metadata === metadata) this.#discovery = null;
    });
    return metadata;
  }

  async #discover(settings: OidcSettings): Promise<ServerMetadata> {
    const client = await import('openid-client');
    const url = new URL(`${withoutSlash(settings.issuer)}/.well-known/openid-configuration`);
    const discovered = await client
      .discovery(url, settings.clientId, undefined, undefined, {
        [client.customFetch]: this.#fetch,
        execute: isPlainHttp(settings) ? [client.allowInsecureRequests] : [],
      })
      .catch((error: unknown) => {
        const message = `the request for ${url.href} failed: ${reasonOf(error)}`;
        throw new ProviderError(message, 'Check oidc.issuer, and that this member can reach it.');
      });
    const metadata = discovered.serverMetadata();
    checkIssuer(settings.issuer, metadata.issuer);
    return metadata;
  }

  readonly #fetch: CustomFetch = (url, { body, headers, method }) =>
    this.#modules.fetchFromProvider(new URL(url), {
      method,
      headers,
      body: body instanceof URLSearchParams ? body.toString() : null,
    });
}

/** Throws unless the issuer in the provider's metadata is the issuer in the file. A slash at the end does not matter. */
function checkIssuer(written: string, announced: string): void {
  if (announced.includes('{tenantid}')) {
    throw new ProviderError(
      `${written} stands for all tenants of Entra ID`,
      'In oidc.issuer, write the Directory (tenant) ID in place of common or organizations.',
    );
  }
  // Microsoft also serves a tenant's metadata under the tenant's domain, but the issuer always has the tenant's id.
  const isAlias = /^login\.microsoftonline\.com$|\.b2clogin\.com$/.test(new URL(written).hostname);
  if (isAlias || withoutSlash(announced) === withoutSlash(written)) return;
  throw new ProviderError(
    `the provider calls itself ${announced}, but oidc.issuer is ${written}`,
    "Write the provider's own name for itself as oidc.issuer, or correct its public URL.",
  );
}

function withoutSlash(url: string): string {
  return (URL.parse(url)?.href ?? url).replace(/\/$/, '');
}

/** Returns the OAuth scopes to ask for. `refused` has `scopes` if the provider has refused the first choice. */
function scopesOf({ metadata, settings }: Connection, refused: Attempt['refused']): string[] {
  if (settings.scopes !== null) return [...new Set(['openid', ...settings.scopes])];
  const offered = metadata.scopes_supported;
  if (refused.includes('scopes')) {
    return STANDARD_SCOPES.filter(
      (scope) => scope === 'openid' || (offered?.includes(scope) ?? true),
    );
  }
  // Some providers reject a scope that they do not know, and the scope for groups is not standard.
  const wanted = needsGroups(settings) ? ['groups', settings.groupsClaim] : [];
  return [...new Set([...STANDARD_SCOPES, ...wanted.filter((scope) => offered?.includes(scope))])];
}

/** Describes a callback that has an error in place of a code. */
function callbackError(connection: Connection, attempt: Attempt, callback: URL): Error {
  const { error, error_description } = Object.fromEntries(callback.searchParams);
  const refusal = Object.assign(new Error(), { error, error_description });
  const scopes = scopesOf(connection, attempt.refused);
  const message = `the provider answered the request for the scopes ${scopes.join(', ')} with ${reasonOf(refusal)}`;
  // Keycloak lists the scopes of the whole realm, and refuses a scope that is not assigned to the client.
  const refused = [...attempt.refused, 'scopes'];
  return error === 'invalid_scope' && scopesOf(connection, refused).length < scopes.length
    ? new AnotherRound(message, refused)
    : new ProviderError(message, adviceFor(refusal));
}

/**
 * Returns the roles in Keycloak's access token. That token came from the token endpoint together with the verified ID
 * token, so it is as trustworthy as the user info. It counts only if it is about the same user.
 */
function rolesIn({ accessToken, claims }: Tokens): Claims {
  const payload = jwtPart(accessToken, 'payload');
  if (payload['iss'] !== claims.iss || payload['sub'] !== claims.sub) return {};
  return Object.fromEntries(
    Object.entries(payload).filter(([name]) => KEYCLOAK_ROLES.test(`${name}.`)),
  );
}

/** Many providers put the e-mail address and the groups only into the user info. */
function needsUserInfo({ metadata, settings }: Connection, sources: readonly Claims[]): boolean {
  if (metadata.userinfo_endpoint === undefined) return false;
  const hasGroups = sources.some((claims) => groupsIn(claims, settings.groupsClaim).length > 0);
  const lacksGroups = needsGroups(settings) && !hasGroups;
  return lacksGroups || addressOf(sources, settings)?.verdict !== 'vouches';
}
