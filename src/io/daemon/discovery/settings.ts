/**
 * Parses the etcd settings of the command line: the URLs and the cluster name. An error shows the input without its
 * password, and says how to correct it.
 */

export interface EtcdSettings {
  /** The endpoints as `http://HOST:PORT` or `https://HOST:PORT`, all with the same scheme and without credentials. */
  readonly hosts: readonly string[];
  readonly auth: EtcdAuth | null;
}

export interface EtcdAuth {
  readonly username: string;
  readonly password: string;
}

/** An invalid setting. `message` is written for the operator. */
export type Refused = { readonly ok: false; readonly message: string };

/** The default port of etcd for clients. */
const DEFAULT_PORT = 2379;

/** Reads `URL[,URL]`. All URLs are members of one etcd cluster, so they share their credentials. */
export function parseEtcdUrls(
  text: string,
): { readonly ok: true; readonly settings: EtcdSettings } | Refused {
  const urls: ParsedUrl[] = [];
  for (const part of text.split(',')) {
    const parsed = parseUrl(part.trim());
    if (!parsed.ok) return parsed;
    urls.push(parsed);
  }
  if (new Set(urls.map(({ scheme }) => scheme)).size > 1) {
    return refused(text, 'mixes http and https', 'use one scheme for all etcd endpoints');
  }
  const pairs = urls.flatMap(({ auth }) => (auth === null ? [] : [auth]));
  if (new Set(pairs.map((pair) => JSON.stringify(pair))).size > 1) {
    return refused(
      text,
      'has different credentials',
      'use the same credentials for all endpoints, or give them once',
    );
  }
  const hosts = new Set(urls.map(({ scheme, address }) => `${scheme}://${address}`));
  return { ok: true, settings: { hosts: [...hosts], auth: pairs[0] ?? null } };
}

/** Validates the name under which the nodes of a cluster find each other. It becomes part of the keys in etcd. */
export function parseClusterName(text: string): { readonly ok: true } | Refused {
  if (/^[\w.-]{1,64}$/.test(text)) return { ok: true };
  return {
    ok: false,
    message: `--cluster ${JSON.stringify(text)}: use 1 to 64 letters, digits, '-', '_' or '.'.`,
  };
}

interface ParsedUrl {
  readonly ok: true;
  readonly scheme: string;
  /** `HOST:PORT`, with brackets around an IPv6 address. */
  readonly address: string;
  readonly auth: EtcdAuth | null;
}

// `new URL` is not suitable, because it drops the default port of the scheme.
const URL_SHAPE =
  /^(https?):\/\/(?:([^@/?#]*)@)?(\[[\da-f:.]+\]|[\p{L}\p{N}_.-]+)(?::(\d{1,5}))?\/?$/iu;

function parseUrl(text: string): ParsedUrl | Refused {
  const [, scheme = '', credentials, host = '', portText] = URL_SHAPE.exec(text) ?? [];
  if (scheme === '') return refused(text, 'is not an etcd endpoint', EXAMPLE);
  const port = portText === undefined ? DEFAULT_PORT : Number(portText);
  if (port === 0 || port > 65_535) return refused(text, `has an invalid port ${portText}`, EXAMPLE);
  const auth = credentials === undefined ? null : parseCredentials(credentials);
  if (auth === undefined) {
    return refused(text, 'has malformed credentials', CREDENTIALS_EXAMPLE);
  }
  const address = `${host.toLowerCase()}:${port}`;
  return { ok: true, scheme: scheme.toLowerCase(), address, auth };
}

const EXAMPLE = `write http://HOST:${DEFAULT_PORT} or https://HOST:${DEFAULT_PORT}`;
const CREDENTIALS_EXAMPLE = 'write USER:PASSWORD@, with special characters percent-encoded as %XX';

/** Parses `USER:PASSWORD`. Returns undefined if it is malformed. */
function parseCredentials(text: string): EtcdAuth | undefined {
  const [, username = '', password = ''] = /^([^:]+):([^:]+)$/.exec(text) ?? [];
  if (username === '') return undefined;
  try {
    return { username: decodeURIComponent(username), password: decodeURIComponent(password) };
  } catch {
    return undefined;
  }
}

function refused(text: string, problem: string, hint: string): Refused {
  const shown = text
    .split(',')
    .map((url) => url.replace(/^(\w+:\/\/)?.*@/, '$1***@'))
    .join(',');
  return { ok: false, message: `--etcd ${JSON.stringify(shown)} ${problem}: ${hint}.` };
}
