/**
 * Turns an `http_config` into headers, TLS options and a proxy, and reads the files that it names.
 *
 * The files are read for every attempt, so that a renewed password or certificate is used at once. Credentials are
 * listed in `secrets`, so that they can be redacted. The keys mean the same as in `HTTPClientConfig` of
 * prometheus/common.
 */

import type { SecureVersion } from 'node:tls';
import { environmentProxies, proxyUrlOf } from '../lib/net/proxy.ts';
import { certificatesIn, type TlsSettings } from '../lib/net/trusted-roots.ts';
import { readSecret, readSecretFile, UnusableSetting } from '../lib/secret-files.ts';
import type { HttpConfig } from '../schema/http-config.ts';
import { basicAuthorization, CONNECT_MS_MAX, type Route } from './connection.ts';
import { secretsOfUser } from './url-secrets.ts';

type TlsConfig = NonNullable<HttpConfig['tls_config']>;

type ProxySettings = Pick<
  HttpConfig,
  'no_proxy' | 'proxy_connect_header' | 'proxy_from_environment' | 'proxy_url'
>;

/** How to reach a host, for one attempt or poll. */
export interface HttpSettings {
  readonly route: Route;
  /** The configured headers, including credentials. They must not be sent to any other host. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  /** Strings that must be redacted from error details. */
  readonly secrets: readonly string[];
}

/** Caches the settings of each `http_config` that names no file, since they are the same for every attempt. */
const fixedSettings = new WeakMap<HttpConfig, HttpSettings>();

/** Reads the files that the configuration names. Throws {@link UnusableSetting}. */
export async function readHttpSettings(config: HttpConfig): Promise<HttpSettings> {
  const fixed = fixedSettings.get(config);
  if (fixed !== undefined) return fixed;
  const headers = await readHeaders(config);
  const settings = {
    route: {
      tls: await readTls(config.tls_config),
      proxy: proxyOf(config),
      connectMsMax: CONNECT_MS_MAX,
    },
    headers,
    secrets: [...Object.values(headers).flat().flatMap(wordsOf), ...proxySecrets(config)],
  };
  if (!namesFile(config) && config.proxy_from_environment !== true) {
    fixedSettings.set(config, settings);
  }
  return settings;
}

/** Whether a setting names a file at any depth. Such keys end in `_file`, except for `files` of a header. */
export function namesFile(setting: unknown): boolean {
  if (typeof setting !== 'object' || setting === null) return false;
  return Object.entries(setting).some(([key, value]) => {
    return key.endsWith('_file') || key === 'files' || namesFile(value);
  });
}

async function readHeaders(config: HttpConfig): Promise<Record<string, string | string[]>> {
  const headers: Record<string, string | string[]> = {};
  for (const [name, header] of Object.entries(config.http_headers ?? {})) {
    const { values, secrets, files } = header ?? {};
    const read = (files ?? []).map((file) => readSecretFile(`http_headers.${name}`, file));
    headers[name.toLowerCase()] = [
      ...(values ?? []),
      ...(secrets ?? []),
      ...(await Promise.all(read)),
    ];
  }
  const authorization = await readAuthorization(config);
  return authorization === null ? headers : { ...headers, authorization };
}

async function readAuthorization(config: HttpConfig): Promise<string | null> {
  const { basic_auth: basic, authorization, bearer_token: token } = config;
  if (basic !== undefined) {
    const user = await readSecret('basic_auth.username', basic.username, basic.username_file);
    const password = await readSecret('basic_auth.password', basic.password, basic.password_file);
    return basicAuthorization(user, password);
  }
  if (authorization !== undefined) {
    const { type = 'Bearer', credentials, credentials_file: file } = authorization;
    return `${type} ${await readSecret('authorization.credentials', credentials, file)}`;
  }
  const bearer = await readSecret('bearer_token', token, config.bearer_token_file);
  return bearer === '' ? null : `Bearer ${bearer}`;
}

/** Returns the proxy rules of the settings, or null if they use no proxy. Throws {@link UnusableSetting}. */
export function proxyOf(config: ProxySettings): Route['proxy'] {
  const { proxy_url: url = '', no_proxy: noProxy = '', proxy_connect_header: given = {} } = config;
  const headers = Object.fromEntries(
    Object.entries(given).map(([name, values]) => [name.toLowerCase(), values]),
  );
  if (url === '') {
    return config.proxy_from_environment === true ? { ...environmentProxies(), headers } : null;
  }
  if (proxyUrlOf(url) === null) throw new UnusableSetting('proxy_url: is not a URL');
  // As in prometheus/common, loopback addresses bypass the proxy only if `no_proxy` is set.
  return { http: url, https: url, noProxy: noProxy === '' ? null : noProxy, headers };
}

/**
 * Returns the TLS options of a `tls_config`, with the content of the files that it names. Throws {@link
 * UnusableSetting}.
 */
export async function readTls(tls: Partial<TlsConfig> = {}): Promise<TlsSettings> {
  const ca = await readSecret('tls_config.ca', tls.ca, tls.ca_file);
  const cert = await readSecret('tls_config.cert', tls.cert, tls.cert_file);
  const key = await readSecret('tls_config.key', tls.key, tls.key_file);
  if (ca !== '' && certificatesIn(ca).length === 0) {
    const settingName = ca === tls.ca ? 'tls_config.ca' : `tls_config.ca_file: ${tls.ca_file}`;
    throw new UnusableSetting(`${settingName}: has no certificate in PEM`);
  }
  const { server_name: servername = '' } = tls;
  return {
    ...(ca === '' ? {} : { ca }),
    ...(cert === '' ? {} : { cert }),
    ...(key === '' ? {} : { key }),
    ...(servername === '' ? {} : { servername }),
    ...(tls.insecure_skip_verify === true ? { rejectUnauthorized: false } : {}),
    ...versionOf('minVersion', tls.min_version),
    ...versionOf('maxVersion', tls.max_version),
  };
}

/** Converts a TLS version to an option of Node.js: `TLS12` becomes `TLSv1.2`, and `TLS10` becomes `TLSv1`. */
function versionOf(option: 'minVersion' | 'maxVersion', version: string | undefined): object {
  const minor = version?.at(-1);
  if (minor === undefined) return {};
  return { [option]: (minor === '0' ? 'TLSv1' : `TLSv1.${minor}`) as SecureVersion };
}

/**
 * Returns the strings to redact for a header value: the whole value, each word after the scheme (a server may quote the
 * token alone), and for Basic authentication the decoded `user:password` and the password.
 */
function wordsOf(value: string): readonly string[] {
  const words = value.split(' ').slice(1);
  if (!/^basic /i.test(value)) return [value, ...words];
  const pair = Buffer.from(words.join(''), 'base64').toString();
  return [value, ...words, pair, pair.slice(pair.indexOf(':') + 1)];
}

function proxySecrets(config: HttpConfig): readonly string[] {
  const proxy = proxyOf(config);
  if (proxy === null) return [];
  const urls = [proxy.http, proxy.https].flatMap((text) => proxyUrlOf(text) ?? []);
  const ofHeaders = Object.values(proxy.headers).flat().flatMap(wordsOf);
  return [...ofHeaders, ...urls.flatMap(secretsOfUser)];
}
