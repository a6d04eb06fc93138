/**
 * The token for requests to a receiver, from the server that `http_config.oauth2` names.
 *
 * Promise: a token is requested when there is none or it is about to expire, and after the receiver
 * has refused it. This request is not a notification, so a missing answer leaves no unknown
 * outcome.
 */

import type { Cancellation } from '../cancellation.ts';
import { JWT_BEARER, type HttpConfig } from '../config/http-config.ts';
import { jsonObject } from '../lib/json-answer.ts';
import { readSecret, UnusableSetting } from '../lib/secret-files.ts';
import { TemporaryValues } from '../lib/temporary-values.ts';
import { basicAuthorization, CONNECT_MS_MAX } from './connection.ts';
import { exchange, type Exchanged, type ExchangeModules } from './exchange.ts';
import { proxyOf, readHttpSettings, readTls, type HttpSettings } from './settings.ts';
import { signedAssertion } from './signed-assertion.ts';

type OAuth2 = NonNullable<HttpConfig['oauth2']>;

const BODY_BYTES_MAX = 64 * 1024;

/** How long a token without an expiry is kept. */
const TOKEN_MS_USUAL = 60 * 60 * 1_000;

/** A token is renewed so long before it expires. */
const RENEWED_MS_BEFORE = 10_000;

/** By the settings, including the secret: another secret gets another token. */
const tokens = new TemporaryValues<string>();

interface OAuth2Login {
  readonly token: string;
  /** Asks for another one the next time. */
  readonly forget: () => void;
}

export interface LoggedIn extends HttpSettings {
  /** With OAuth 2: call it after a 401, so that the next request has a new token. */
  readonly forgetToken?: () => void;
}

/** All that an `http_config` gives a request, with the token of OAuth 2. Throws {@link UnusableSetting}. */
export async function logIn(
  config: HttpConfig,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<LoggedIn> {
  const http = await readHttpSettings(config);
  if (config.oauth2 === undefined) return http;
  const { token, forget } = await oauth2Login(config.oauth2, modules, signal);
  return {
    route: http.route,
    headers: { ...http.headers, authorization: `Bearer ${token}` },
    secrets: [...http.secrets, token],
    forgetToken: forget,
  };
}

/** Throws {@link UnusableSetting} when the server returns no token. */
async function oauth2Login(
  config: OAuth2,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<OAuth2Login> {
  const secret = await readOwnSecret(config);
  const key = JSON.stringify([config, secret]);
  const login = (token: string): OAuth2Login => ({ token, forget: () => tokens.forget(key) });
  const known = tokens.get(key, modules.clock);
  if (known !== undefined) return login(known);
  const answer = await askForToken(config, secret, modules, signal);
  const { access_token: token, expires_in: seconds } = answer;
  if (typeof token !== 'string' || token === '') {
    throw new UnusableSetting('oauth2: the answer of token_url has no access_token');
  }
  const lastsMs = Number(seconds) > 0 ? Number(seconds) * 1_000 : TOKEN_MS_USUAL;
  tokens.keep(key, token, modules.clock.now() + lastsMs - RENEWED_MS_BEFORE);
  return login(token);
}

/** The credentials of the client: the key that signs assertions, or the secret. */
function readOwnSecret(config: OAuth2): Promise<string> {
  const { client_certificate_key: key, client_certificate_key_file: keyFile } = config;
  return config.grant_type === JWT_BEARER
    ? readSecret('oauth2.client_certificate_key', key, keyFile)
    : readSecret('oauth2.client_secret', config.client_secret, config.client_secret_file);
}

async function askForToken(
  config: OAuth2,
  secret: string,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<Readonly<Record<string, unknown>>> {
  const { token_url: address } = config;
  if (!URL.canParse(address)) throw new UnusableSetting('oauth2.token_url: is not a URL');
  const url = new URL(address);
  const route = {
    tls: await readTls(config.tls_config),
    proxy: proxyOf(config),
    connectMsMax: CONNECT_MS_MAX,
  };
  const ask: Ask = (form, headers = {}) => {
    const body = Buffer.from(new URLSearchParams({ ...form }).toString());
    const type = 'application/x-www-form-urlencoded';
    const request = { url, method: 'POST', headers: { 'content-type': type, ...headers }, body };
    const options = { route, bodyBytesMax: BODY_BYTES_MAX, restMsMax: Infinity };
    return exchange(request, options, modules, signal);
  };
  const last =
    config.grant_type === JWT_BEARER
      ? await ask({
          grant_type: JWT_BEARER,
          assertion: signedAssertion(config, secret, modules.clock.now()),
        })
      : await askWithSecret(config, secret, ask);
  if (last.kind === 'response' && last.response.status < 300) {
    return jsonObject(new TextDecoder().decode(last.response.body)) ?? {};
  }
  const why = last.kind === 'response' ? `status ${last.response.status}` : 'no answer';
  throw new UnusableSetting(`oauth2: ${url.host} gives no token: ${why}`);
}

type Form = Readonly<Record<string, string>>;
type Ask = (form: Form, headers?: Form) => Promise<Exchanged>;

/** Servers want the client in the header or in the body; the one that is refused is followed by the other. */
async function askWithSecret(config: OAuth2, secret: string, ask: Ask): Promise<Exchanged> {
  const { client_id: id, endpoint_params: more = {}, scopes = [] } = config;
  const form = {
    grant_type: 'client_credentials',
    ...(scopes.length > 0 ? { scope: scopes.join(' ') } : {}),
    ...more,
  };
  const pair = [encodeURIComponent(id), encodeURIComponent(secret)] as const;
  const first = await ask(form, { authorization: basicAuthorization(...pair) });
  const isRefused = first.kind === 'response' && first.response.status >= 400;
  return isRefused ? ask({ ...form, client_id: id, client_secret: secret }) : first;
}
