/**
 * Fetches and caches the OAuth 2 access token for a receiver, from the server that `http_config.oauth2` names.
 *
 * A token is requested if none is cached, if it is about to expire, or after the receiver has rejected it. A token
 * request is not a notification, so an unanswered request does not make the outcome of an attempt `unknown`.
 *
 * All callers that need the same token share one request. The request continues even if they stop waiting, so that the
 * token of a slow server is ready for the next attempt.
 */

import { Canceller } from '../lib/cancellation.ts';
import { AdaptiveTimeout } from '../lib/net/adaptive-timeout.ts';
import { readSecret, UnusableSetting } from '../lib/secret-files.ts';
import { TemporaryValues } from '../lib/temporary-values.ts';
import { jsonObject } from '../lib/text/json-values.ts';
import { unlessAborted } from '../lib/time/within.ts';
import type { Cancellation } from '../ports/cancellation.ts';
import { JWT_BEARER, type HttpConfig } from '../schema/http-config.ts';
import { basicAuthorization, CONNECT_MS_MAX } from './connection.ts';
import { HttpClientError } from './errors.ts';
import type { ExchangeModules } from './exchange.ts';
import { exchangeFollowing, type RedirectedExchange } from './redirects.ts';
import { proxyOf, readHttpSettings, readTls, type HttpSettings } from './settings.ts';
import { signedAssertion } from './signed-assertion.ts';

type OAuth2 = NonNullable<HttpConfig['oauth2']>;

interface Modules extends ExchangeModules {
  /** The version of this build, for the User-Agent. */
  readonly version?: string;
}

/** The maximum size of the token server's response, as in Go. */
const BODY_BYTES_MAX = 1024 * 1024;

const ANSWER_MS_MAX = 10_000;
const timeout = new AdaptiveTimeout({ longMs: 60_000, remembersMs: 24 * 60 * 60_000 });

/** How long a token is cached if the server gives no `expires_in`. */
const TOKEN_MS_USUAL = 60 * 60 * 1_000;

/** A token is renewed this long before it expires. */
const RENEWED_MS_BEFORE = 10_000;

/** The cached tokens. The key consists of the settings and the secret, so a changed secret gets a new token. */
const tokens = new TemporaryValues<string>();
const requested = new Map<string, { readonly token: Promise<string>; readonly ends: Canceller }>();

export interface LoggedIn extends HttpSettings {
  /** Present only with OAuth 2. Call it after a 401, so that the next request fetches a new token. */
  readonly forgetToken?: () => void;
}

/**
 * Returns the route and headers that an `http_config` specifies, including the OAuth 2 token if one is configured.
 * Throws {@link UnusableSetting}.
 */
export async function logIn(
  config: HttpConfig,
  modules: Modules,
  signal: Cancellation,
): Promise<LoggedIn> {
  const http = await readHttpSettings(config);
  if (config.oauth2 === undefined) return http;
  const secret = await readOwnSecret(config.oauth2);
  const key = JSON.stringify([config.oauth2, secret]);
  const token =
    tokens.get(key, modules.clock) ??
    (await unlessAborted(sharedRequest(key, config.oauth2, secret, modules), signal));
  return {
    route: http.route,
    headers: { ...http.headers, authorization: `Bearer ${token}` },
    secrets: [...http.secrets, token],
    forgetToken: () => {
      // Another request may have renewed it already.
      if (tokens.get(key, modules.clock) === token) tokens.forget(key);
    },
  };
}

/** Aborts all token requests at shutdown. Otherwise a request that nobody waits for would keep the process alive. */
export function endTokenRequests(): void {
  for (const { ends } of requested.values()) ends.abort();
}

/** Reads the client's credential: the key that signs JWT assertions, or else the client secret. */
function readOwnSecret(config: OAuth2): Promise<string> {
  const { client_certificate_key: key, client_certificate_key_file: keyFile } = config;
  return config.grant_type === JWT_BEARER
    ? readSecret('oauth2.client_certificate_key', key, keyFile)
    : readSecret('oauth2.client_secret', config.client_secret, config.client_secret_file);
}

function sharedRequest(
  key: string,
  config: OAuth2,
  secret: string,
  modules: Modules,
): Promise<string> {
  const running = requested.get(key);
  if (running !== undefined) return running.token;
  const { clock } = modules;
  const ends = new Canceller();
  const cancel = timeout.start(config.token_url, ANSWER_MS_MAX, clock, (limitMs) =>
    ends.abort(new HttpClientError(`no answer within ${limitMs} ms`)),
  );
  const request = askForToken(config, secret, modules, ends)
    .then(({ token, lastsMs }) => {
      tokens.keep(key, token, clock.now() + lastsMs - RENEWED_MS_BEFORE);
      return token;
    })
    .finally(() => {
      cancel();
      requested.delete(key);
    });
  requested.set(key, { token: request, ends });
  return request;
}

interface Token {
  readonly token: string;
  readonly lastsMs: number;
}

interface NoToken {
  readonly problem: string;
  readonly isAnswered: boolean;
}

async function askForToken(
  config: OAuth2,
  secret: string,
  modules: Modules,
  signal: Cancellation,
): Promise<Token> {
  const url = URL.parse(config.token_url);
  if (url === null) throw new UnusableSetting('oauth2.token_url: is not a URL');
  const route = {
    tls: await readTls(config.tls_config),
    proxy: proxyOf(config),
    connectMsMax: CONNECT_MS_MAX,
  };
  const options = { route, bodyBytesMax: BODY_BYTES_MAX, restMsMax: Infinity };
  const rules = { follows: true, holdsSecret: true, asGet: [301, 302, 303], trustsPorts: true };
  const ask: Ask = async (form, more = {}) => {
    const body = Buffer.from(new URLSearchParams({ ...form }).toString());
    const agent = modules.version === undefined ? 'Tocsin' : `Tocsin/${modules.version}`;
    const type = 'application/x-www-form-urlencoded';
    const headers = { 'user-agent': agent, 'content-type': type, ...more };
    const request = { url, method: 'POST', headers, body };
    return tokenOf(await exchangeFollowing(request, rules, options, modules, signal));
  };
  const last =
    config.grant_type === JWT_BEARER
      ? await ask({
          grant_type: JWT_BEARER,
          assertion: signedAssertion(config, secret, modules.clock.now()),
        })
      : await askWithSecret(config, secret, ask);
  if ('token' in last) return last;
  throw new UnusableSetting(`oauth2: ${url.host} gives no token: ${last.problem}`);
}

/**
 * The error codes of RFC 6749, 5.2. Only these are shown, because any other string from the server may quote the
 * secret.
 */
const ERROR_CODE =
  /^(?:invalid_(?:request|client|grant|scope)|unauthorized_client|unsupported_grant_type)$/;

function tokenOf({ exchanged, refusal }: RedirectedExchange): Token | NoToken {
  if (refusal !== null) return { problem: `it ${refusal}`, isAnswered: false };
  if (exchanged.kind !== 'response') {
    const problem = exchanged.kind === 'unreadable' ? 'its answer is not HTTP' : exchanged.problem;
    return { problem, isAnswered: false };
  }
  const { status, body } = exchanged.response;
  const text = new TextDecoder().decode(body).trim();
  // Some servers respond with a URL-encoded form in place of JSON, and not all of them set the content type.
  const fields = jsonObject(text) ?? Object.fromEntries(new URLSearchParams(text));
  const { access_token: token, expires_in: seconds, error } = fields;
  if (status < 300 && typeof token === 'string' && token !== '') {
    return { token, lastsMs: Number(seconds) > 0 ? Number(seconds) * 1_000 : TOKEN_MS_USUAL };
  }
  const code = typeof error === 'string' && ERROR_CODE.test(error) ? `, ${error}` : '';
  const problem = status < 300 ? 'its answer has no access_token' : `status ${status}`;
  return { problem: problem + code, isAnswered: true };
}

type Form = Readonly<Record<string, string>>;
type Ask = (form: Form, headers?: Form) => Promise<Token | NoToken>;

/**
 * Requests a token with the client's credentials in the `authorization` header. If the server rejects that, tries again
 * with the credentials in the body, which some servers require.
 */
async function askWithSecret(config: OAuth2, secret: string, ask: Ask): Promise<Token | NoToken> {
  const { client_id: id, endpoint_params: more = {}, scopes = [] } = config;
  const form = {
    grant_type: 'client_credentials',
    ...(scopes.length > 0 ? { scope: scopes.join(' ') } : {}),
    ...more,
  };
  const pair = [encodeURIComponent(id), encodeURIComponent(secret)] as const;
  const first = await ask(form, { authorization: basicAuthorization(...pair) });
  if ('token' in first || !first.isAnswered) return first;
  return ask({ ...form, client_id: id, ...(secret === '' ? {} : { client_secret: secret }) });
}
