/**
 * Redeems an authorization code at the provider's token endpoint, and verifies the ID token.
 *
 * The metadata lists the ways in which clients can send their secret, but many providers allow each client only the way
 * for which it is registered. So the ways are tried in turn.
 */

import { createHmac, timingSafeEqual } from 'node:crypto';
import type {
  ClientAuth,
  Configuration,
  CustomFetch,
  IDToken,
  ServerMetadata,
} from 'openid-client';
import { isObject, jsonObject } from '#base/lib/text/json-values.ts';
import type { OidcSettings } from '#base/ports/sign-in.ts';
import { derivedValue, type Attempt } from './attempts.ts';
import { isGoogle, type Claims } from './claims.ts';
import { adviceFor, ProviderError, reasonOf } from './provider-errors.ts';

/** The other spelling of Google's issuer, which Google's ID tokens can have. */
const GOOGLE_WITHOUT_SCHEME = 'accounts.google.com';

/**
 * A way to send the client's secret: in the form, in the header and URL-encoded as the standard demands, or in the header
 * as it is, for a provider that does not decode it.
 */
export type SecretWay = 'post' | 'basic' | 'raw-basic';

/** What is needed to talk to the provider. */
export interface Connection {
  readonly settings: OidcSettings;
  readonly metadata: ServerMetadata;
  readonly fetch: CustomFetch;
}

export interface Tokens {
  readonly claims: IDToken;
  readonly accessToken: string;
}

/** Returns the ways to try. The form comes first if the provider lists it, because nobody disagrees on its encoding. */
export function secretWays({ metadata, settings }: Connection): readonly SecretWay[] {
  const isEncoded = basicHeader(settings, 'basic') !== basicHeader(settings, 'raw-basic');
  const inHeader: readonly SecretWay[] = isEncoded ? ['basic', 'raw-basic'] : ['basic'];
  return metadata.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true
    ? ['post', ...inHeader]
    : [...inHeader, 'post'];
}

/** Unlike the library, this leaves `-`, `_` and `.` as they are, so most ids and secrets are the same in both ways. */
function basicHeader({ clientId, clientSecret }: OidcSettings, way: SecretWay): string {
  const parts = [clientId, clientSecret].map((each) =>
    way === 'basic' ? encodeURIComponent(each.toWellFormed()) : each,
  );
  return `Basic ${Buffer.from(parts.join(':')).toString('base64')}`;
}

/** Builds the client anew for each use. It then fetches the provider's keys again, which may have been rotated. */
export async function configurationOf(
  { fetch, metadata, settings }: Connection,
  way: SecretWay = 'post',
  signedWith: 'published key' | 'secret' = 'published key',
): Promise<Configuration> {
  const client = await import('openid-client');
  const authenticate: ClientAuth =
    way === 'post'
      ? client.ClientSecretPost(settings.clientSecret)
      : (_server, _client, _body, headers) =>
          headers.set('authorization', basicHeader(settings, way));
  const configuration = new client.Configuration(metadata, settings.clientId, {}, authenticate);
  configuration[client.customFetch] = fetch;
  // Without this call, the library does not verify the signature of the ID token.
  if (signedWith === 'published key') client.enableNonRepudiationChecks(configuration);
  if (isPlainHttp(settings)) client.allowInsecureRequests(configuration);
  return configuration;
}

/** The reader of the web configuration allows plain HTTP only on loopback. */
export function isPlainHttp({ issuer }: OidcSettings): boolean {
  return new URL(issuer).protocol === 'http:';
}

/**
 * Sends the code in `callback` to the token endpoint, once. Rejects if the provider refuses it, or if the ID token has a
 * wrong signature, issuer, audience, time or nonce.
 */
export async function redeem(
  connection: Connection,
  way: SecretWay,
  attempt: Attempt,
  callback: URL,
): Promise<Tokens> {
  // The code is sent only once, also if the response is checked a second time.
  let answer: Response | undefined;
  const fetch: CustomFetch = async (url, options) =>
    options.method === 'POST'
      ? (answer ??= await connection.fetch(url, options)).clone()
      : connection.fetch(url, options);
  const once = { ...connection, fetch };
  try {
    return await grant(await configurationOf(once, way), attempt, callback).catch(
      async (error: unknown) => {
        const tokens = await grantUnusual(once, await idTokenIn(answer), attempt, callback);
        if (tokens === null) throw error;
        return tokens;
      },
    );
  } catch (error) {
    if (answer?.ok !== true || error instanceof ProviderError) throw error;
    throw new ProviderError(
      `the ID token cannot be verified: ${reasonOf(error)}`,
      adviceFor(error),
    );
  }
}

/**
 * Checks the token response again, if `idToken` is of one of two valid kinds that the library refuses with its usual
 * settings. Resolves to null for any other token.
 */
async function grantUnusual(
  connection: Connection,
  idToken: string,
  attempt: Attempt,
  callback: URL,
): Promise<Tokens | null> {
  const { metadata, settings } = connection;
  if (isGoogle(settings) && jwtPart(idToken, 'payload')['iss'] === GOOGLE_WITHOUT_SCHEME) {
    // The callback's `iss` has the usual spelling, and was checked before the code was sent.
    const respelled = new URL(callback);
    respelled.searchParams.set('iss', GOOGLE_WITHOUT_SCHEME);
    const google = { ...connection, metadata: { ...metadata, issuer: GOOGLE_WITHOUT_SCHEME } };
    return grant(await configurationOf(google), attempt, respelled);
  }
  const { alg } = jwtPart(idToken, 'header');
  if (alg !== 'HS256' && alg !== 'HS384' && alg !== 'HS512') return null;
  verifyWithSecret(idToken, alg, settings);
  return grant(await configurationOf(connection, 'post', 'secret'), attempt, callback);
}

async function grant(
  configuration: Configuration,
  attempt: Attempt,
  callback: URL,
): Promise<Tokens> {
  const client = await import('openid-client');
  const tokens = await client.authorizationCodeGrant(configuration, callback, {
    pkceCodeVerifier: attempt.verifier,
    expectedState: derivedValue('state', attempt),
    expectedNonce: derivedValue('nonce', attempt),
  });
  const claims = tokens.claims();
  if (claims === undefined) throw new ProviderError('the provider has sent no ID token');
  return { claims, accessToken: tokens.access_token };
}

/** Returns '' if the response has no ID token. */
async function idTokenIn(response: Response | undefined): Promise<string> {
  const body: unknown = await response
    ?.clone()
    .json()
    .catch(() => null);
  return isObject(body) && typeof body['id_token'] === 'string' ? body['id_token'] : '';
}

/** Throws unless the client's secret has signed the token, as authentik signs if its provider has no signing key. */
function verifyWithSecret(token: string, alg: string, { clientSecret }: OidcSettings): void {
  const dot = token.lastIndexOf('.');
  const given = Buffer.from(token.slice(dot + 1), 'base64url');
  const due = createHmac(`sha${alg.slice(2)}`, clientSecret)
    .update(token.slice(0, dot))
    .digest();
  if (given.length === due.length && timingSafeEqual(given, due)) return;
  throw new ProviderError(
    `the signature of the ID token (${alg}) was not made with the client's secret`,
    'At the provider, choose a signing key that it publishes, such as an RSA key.',
  );
}

/** Decodes a part of a JSON Web Token, and verifies nothing. Returns no claims if the text is no such token. */
export function jwtPart(token: string, part: 'header' | 'payload'): Claims {
  const encoded = token.split('.')[part === 'header' ? 0 : 1] ?? '';
  return jsonObject(Buffer.from(encoded, 'base64url').toString()) ?? {};
}
