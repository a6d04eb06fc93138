/**
 * Reads the web configuration file. It has the keys of Alertmanager's file (prometheus/exporter-toolkit), and also
 * bearer tokens, the scopes of users and tokens, and the two ways to sign in.
 *
 * An unknown key is rejected, because a misspelt protection would silently have no effect. This module does not read
 * the files that the configuration names; it returns their names with their positions.
 */

import { dirname } from 'node:path';
import { bad, good } from '#base/lib/parsed.ts';
import {
  SCOPES,
  type OidcSettings,
  type PasswordUser,
  type ProxyAuthSettings,
  type Scope,
} from '#base/ports/sign-in.ts';
import {
  exclusive,
  fields,
  flag,
  goDuration,
  leaf,
  list,
  maybe,
  name,
  pairs,
  refuse,
  text,
  whole,
} from '#base/schema/fields.ts';
import { withFilesIn } from '#base/schema/http-config.ts';
import type { Path } from '#base/schema/tree.ts';
import { GUEST_SCOPES } from '#commands/cluster/roles.ts';
import { LIMITS } from '#commands/limits.ts';
import { parseYaml } from './files/yaml.ts';
import { didYouMean } from './nearest.ts';
import { pathText, type Problem } from './problems.ts';
import { Reader } from './reader.ts';
import {
  grantsOf,
  oidcSection,
  oneOf,
  proxyAuthOf,
  proxyAuthSection,
  scopes,
} from './web-sign-in.ts';

/** The maximum number of users and tokens together. Each takes some memory and an occasional comparison. */
const CREDENTIALS_MAX = 1_000;
/** The maximum length of a PEM certificate or key that is written inline. */
const PEM_MAX = 256 * 1024;
/** The highest bcrypt cost that is accepted. At cost 16, checking one password takes a core four seconds. */
const BCRYPT_COST_MAX = 16;

const pem = maybe(text(PEM_MAX));
const fileName = maybe(text(LIMITS.labelValue));

const TLS_VERSIONS = {
  TLS10: 'TLSv1',
  TLS11: 'TLSv1.1',
  TLS12: 'TLSv1.2',
  TLS13: 'TLSv1.3',
} as const;
const tlsVersion = oneOf(Object.keys(TLS_VERSIONS) as (keyof typeof TLS_VERSIONS)[]);

const CLIENT_AUTH = [
  'NoClientCert',
  'RequestClientCert',
  'RequireClientCert',
  'RequireAnyClientCert',
  'VerifyClientCertIfGiven',
  'RequireAndVerifyClientCert',
] as const;

/** Maps Go's names of cipher suites to OpenSSL's names. */
const CIPHERS: Readonly<Record<string, string>> = {
  TLS_AES_128_GCM_SHA256: 'TLS_AES_128_GCM_SHA256',
  TLS_AES_256_GCM_SHA384: 'TLS_AES_256_GCM_SHA384',
  TLS_CHACHA20_POLY1305_SHA256: 'TLS_CHACHA20_POLY1305_SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA: 'ECDHE-ECDSA-AES128-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA: 'ECDHE-ECDSA-AES256-SHA',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA: 'ECDHE-RSA-AES128-SHA',
  TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA: 'ECDHE-RSA-AES256-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256: 'ECDHE-ECDSA-AES128-GCM-SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384: 'ECDHE-ECDSA-AES256-GCM-SHA384',
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256: 'ECDHE-RSA-AES128-GCM-SHA256',
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384: 'ECDHE-RSA-AES256-GCM-SHA384',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-RSA-CHACHA20-POLY1305',
};

const CURVES: Readonly<Record<string, string>> = {
  CurveP256: 'prime256v1',
  CurveP384: 'secp384r1',
  CurveP521: 'secp521r1',
  X25519: 'X25519',
};

const tlsServerConfig = fields({
  cert: pem,
  key: pem,
  client_ca: pem,
  cert_file: fileName,
  key_file: fileName,
  client_ca_file: fileName,
  client_auth_type: maybe(oneOf(['', ...CLIENT_AUTH])),
  client_allowed_sans: maybe(list(name(LIMITS.labelValue))),
  min_version: maybe(tlsVersion),
  max_version: maybe(tlsVersion),
  cipher_suites: maybe(list(oneOf(Object.keys(CIPHERS)))),
  prefer_server_cipher_suites: maybe(flag),
  curve_preferences: maybe(list(oneOf(Object.keys(CURVES)))),
}).superRefine((tls, context) => {
  if (!asksForTls(tls)) return;
  exclusive(context, tls, ['cert', 'cert_file']);
  exclusive(context, tls, ['key', 'key_file']);
  exclusive(context, tls, ['client_ca', 'client_ca_file']);
  const hasCertificate = isGiven(tls.cert) || isGiven(tls.cert_file);
  const hasKey = isGiven(tls.key) || isGiven(tls.key_file);
  if (!hasCertificate) refuse(context, [], 'has no certificate', 'add cert_file');
  else if (!hasKey) refuse(context, [], 'has no key for its certificate', 'add key_file');
  const hasCa = isGiven(tls.client_ca) || isGiven(tls.client_ca_file);
  const type = tls.client_auth_type ?? '';
  const asks = type !== '' && type !== 'NoClientCert';
  if (hasCa && !asks) {
    const hint = 'add client_auth_type: RequireAndVerifyClientCert';
    refuse(context, [], 'has a client CA, but does not request client certificates', hint);
  }
  if (!hasCa && (type === 'RequireAndVerifyClientCert' || type === 'VerifyClientCertIfGiven')) {
    refuse(context, ['client_auth_type'], 'has no CA to verify with', 'add client_ca_file');
  }
  if (tls.client_allowed_sans !== undefined && !type.startsWith('Require')) {
    const hint = 'add client_auth_type: RequireAndVerifyClientCert';
    refuse(context, ['client_allowed_sans'], 'needs a certificate of each client', hint);
  }
  const { max_version: max = 'TLS13', min_version: min = 'TLS12' } = tls;
  if (max < min) refuse(context, ['max_version'], `is below min_version, ${min}`);
});

const headerValue = leaf((value) =>
  /^[\t\x20-\x7e]*$/.test(value) ? good(value) : bad('has characters that are invalid in a header'),
);

const httpServerConfig = fields({
  http2: maybe(flag),
  headers: maybe(
    fields({
      'Content-Security-Policy': maybe(headerValue),
      'X-Frame-Options': maybe(
        leaf((value) =>
          /^(?:|deny|sameorigin)$/i.test(value) ? good(value) : bad('must be deny or sameorigin'),
        ),
      ),
      'X-Content-Type-Options': maybe(
        leaf((value) => (/^(?:|nosniff)$/i.test(value) ? good(value) : bad('must be nosniff'))),
      ),
      'X-XSS-Protection': maybe(headerValue),
      'Strict-Transport-Security': maybe(headerValue),
    }),
  ),
});

const BCRYPT = /^\$2[aby]?\$\d\d\$[./A-Za-z0-9]{53}$/;

const bcryptHash = leaf((value) => {
  if (!BCRYPT.test(value)) {
    return bad('is not a bcrypt hash', 'make one with htpasswd -nBC 10 "" | tr -d ":\\n"');
  }
  const cost = Number(value.split('$')[2]);
  return cost >= 4 && cost <= BCRYPT_COST_MAX
    ? good(value)
    : bad(
        `has cost ${cost}, and it may be 4 to ${BCRYPT_COST_MAX}`,
        'hash the password with cost 10',
      );
});

const token = fields({
  name: name(LIMITS.name),
  scopes,
  teams: maybe(list(name(LIMITS.name))),
  token_file: fileName,
  sha256: maybe(
    leaf((value) =>
      /^[0-9a-fA-F]{64}$/.test(value)
        ? good(value.toLowerCase())
        : bad('is not a SHA-256 in 64 hex digits', 'take it from: printf %s "$TOKEN" | sha256sum'),
    ),
  ),
}).superRefine((given, context) => {
  exclusive(context, given, ['token_file', 'sha256']);
  if (!isGiven(given.token_file) && given.sha256 === undefined) {
    refuse(context, [], 'has no secret', 'add token_file or sha256');
  }
});

const rateLimit = fields({ interval: maybe(goDuration), burst: maybe(whole(0, 1_000_000)) });

export const webFile = fields({
  tls_server_config: maybe(tlsServerConfig),
  http_server_config: maybe(httpServerConfig),
  basic_auth_users: maybe(pairs(bcryptHash)),
  basic_auth_scopes: maybe(pairs(scopes)),
  tokens: maybe(list(token)),
  oidc: maybe(oidcSection),
  proxy_auth: maybe(proxyAuthSection),
  rate_limit: maybe(rateLimit),
});

/**
 * A secret or a certificate, given inline or as the name of a file. `at` is its position in the web configuration, for
 * error messages.
 */
export type WebSource =
  | { readonly text: string; readonly at: Problem }
  | { readonly file: string; readonly at: Problem };

export interface WebTls {
  readonly certificate: WebSource;
  readonly key: WebSource;
  readonly clientCa: WebSource | null;
  readonly clientAuth: (typeof CLIENT_AUTH)[number];
  /** The subject alternative names that a client certificate may have. Null allows every name. */
  readonly clientSans: readonly string[] | null;
  readonly minVersion: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';
  /** The cipher suites in OpenSSL's syntax; empty for OpenSSL's default. */
  readonly ciphers: string;
  readonly prefersServerCiphers: boolean;
  readonly curves: string;
}

export interface WebToken {
  readonly name: string;
  readonly scopes: readonly Scope[];
  /** The teams that the token is a member of. Absent if the file lists none. */
  readonly teams?: readonly string[];
  /** The file that has the token, or the SHA-256 of the token in hexadecimal. */
  readonly secret: WebSource | { readonly sha256: string; readonly at: Problem };
}

export interface WebOidc extends Omit<OidcSettings, 'clientSecret' | 'teamGroups'> {
  readonly clientSecret: WebSource;
}

export interface WebFile {
  readonly tls: WebTls | null;
  readonly http2: boolean;
  readonly headers: Readonly<Record<string, string>>;
  readonly users: ReadonlyMap<string, PasswordUser>;
  readonly tokens: readonly WebToken[];
  readonly oidc: WebOidc | null;
  readonly proxyAuth: ProxyAuthSettings | null;
  readonly rateLimit: { readonly intervalMs: number; readonly burst: number } | null;
}

export type ReadWebFile =
  | { readonly ok: true; readonly value: WebFile; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

const EMPTY_HINT = 'add tls_server_config, basic_auth_users or tokens, or leave the flag out';

/** Parses `source`, the text of `file`. Relative file names in it start at the folder of `file`. */
export function readWebFile(source: string, file: string): ReadWebFile {
  // Accept an empty file, because prometheus-operator always passes a file, even if nothing is set.
  const { faults, root } = parseYaml(source);
  const given = root === null && faults.length === 0 ? '{}' : source;
  const reader = new Reader(given, { file, classicNames: false, emptyHint: EMPTY_HINT });
  // If the YAML is broken, report only that, and do not apply the schema.
  const read = reader.problems.length > 0 ? undefined : reader.read(webFile, reader.sections, []);
  if (read === undefined) return { ok: false, problems: reader.problems };
  const at = (path: Path): Problem => {
    return { file, ...reader.positionOf(path), path: pathText(path), message: '', hint: '' };
  };
  const users = new Map((read.basic_auth_users ?? []).map(([user, hash]) => [user, hash]));
  const scopesOf = new Map(read.basic_auth_scopes ?? []);
  for (const user of users.keys()) {
    if (user.includes(':')) reader.problem(['basic_auth_users', user], 'a user name has no colon');
  }
  const warnings: Problem[] = [];
  const unlisted = [...users.keys()].filter((user) => !scopesOf.has(user));
  const isOpen = users.size === 0 && !read.tokens?.length && !read.oidc && !read.proxy_auth;
  for (const user of scopesOf.keys()) {
    if (users.has(user)) continue;
    const path = ['basic_auth_scopes', user];
    const message = `there is no user "${user}"`;
    // A leftover entry is only a warning, because a refusal would keep the removed password working. The file is
    // refused if the entry may be a misspelling that gives a user other scopes, or if nobody has to authenticate.
    const near = didYouMean(user, unlisted);
    if (near !== '') reader.problem(path, message, `${near} Correct or remove this entry`);
    else if (isOpen) reader.problem(path, message, 'add the user to basic_auth_users');
    else warnings.push({ ...at(path), message, hint: 'correct or remove this entry' });
  }
  // Alertmanager's file has no scopes, and its users are meant to be admins.
  const hasScopes = 'basic_auth_scopes' in read;
  for (const user of hasScopes ? unlisted : [])
    warnings.push({
      ...at(['basic_auth_users', user]),
      message: `the user ${JSON.stringify(user)} has only the scopes ${GUEST_SCOPES.join(', ')}, because basic_auth_scopes does not list that user`,
      hint: 'list the user there, with [admin] for an admin; if the user has left, remove the user from basic_auth_users',
    });
  for (const key of ['oidc', 'proxy_auth'] as const) {
    // A key whose lines are not indented has no value. Ignoring it would leave the port open.
    if (read[key] === undefined && key in read) {
      reader.problem([key], 'is empty', 'indent its keys below it, or remove it');
    }
  }
  const tokens = (read.tokens ?? []).map((each, i): WebToken => {
    const path = ['tokens', i, each.sha256 === undefined ? 'token_file' : 'sha256'];
    const secret =
      each.sha256 === undefined
        ? { file: inFolder(file, each.token_file), at: at(path) }
        : { sha256: each.sha256, at: at(path) };
    const { teams } = each;
    return { name: each.name, scopes: each.scopes, secret, ...(teams && { teams }) };
  });
  const names = tokens.map((each) => each.name);
  for (const [i, each] of names.entries()) {
    if (names.indexOf(each) < i) {
      reader.problem(
        ['tokens', i, 'name'],
        `"${each}" is repeated`,
        'give each token a name of its own',
      );
    }
  }
  if (users.size + tokens.length > CREDENTIALS_MAX) {
    reader.problem([], `has over ${CREDENTIALS_MAX} users and tokens`);
  }
  if (reader.problems.length > 0) return { ok: false, problems: reader.problems };
  const headers = Object.entries(read.http_server_config?.headers ?? {}).filter(
    (pair): pair is [string, string] => isGiven(pair[1]),
  );
  const tls = read.tls_server_config;
  const { interval = 0, burst = 0 } = read.rate_limit ?? {};
  return {
    ok: true,
    warnings,
    value: {
      tls: tls !== undefined && asksForTls(tls) ? tlsOf(tls, file, at) : null,
      http2: read.http_server_config?.http2 ?? true,
      headers: Object.fromEntries(headers),
      users: new Map(
        [...users].map(([user, hash]) => [
          user,
          hasScopes
            ? { hash, scopes: scopesOf.get(user) ?? GUEST_SCOPES }
            : { hash, scopes: SCOPES, hasDefaultScopes: true },
        ]),
      ),
      tokens,
      oidc: read.oidc === undefined ? null : oidcOf(read.oidc, file, at),
      proxyAuth: read.proxy_auth === undefined ? null : proxyAuthOf(read.proxy_auth),
      rateLimit: interval === 0 ? null : { intervalMs: interval, burst },
    },
  };
}

function oidcOf(
  oidc: ReturnType<(typeof oidcSection)['parse']>,
  file: string,
  at: (path: Path) => Problem,
): WebOidc {
  const secretFile = inFolder(file, oidc.client_secret_file);
  return {
    issuer: oidc.issuer,
    clientId: oidc.client_id,
    clientSecret: { file: secretFile, at: at(['oidc', 'client_secret_file']) },
    groupsClaim: oidc.groups_claim ?? 'groups',
    trustEmail: oidc.trust_email ?? false,
    scopes: oidc.scopes ?? null,
    grants: grantsOf(oidc.grants),
  };
}

function tlsOf(
  tls: NonNullable<ReturnType<(typeof webFile)['parse']>['tls_server_config']>,
  file: string,
  at: (path: Path) => Problem,
): WebTls {
  const source = (key: 'cert' | 'key' | 'client_ca'): WebSource => {
    const inline = tls[key];
    if (isGiven(inline)) return { text: inline, at: at(['tls_server_config', key]) };
    const path = ['tls_server_config', `${key}_file`];
    return { file: inFolder(file, tls[`${key}_file`]), at: at(path) };
  };
  const suites = (tls.cipher_suites ?? []).map((suite) => CIPHERS[suite] ?? suite);
  // As in Go, `cipher_suites` restricts only TLS 1.2 and below. So always add the three suites of TLS 1.3.
  const all = new Set([...suites, ...Object.keys(CIPHERS).slice(0, 3)]);
  return {
    certificate: source('cert'),
    key: source('key'),
    clientCa: isGiven(tls.client_ca) || isGiven(tls.client_ca_file) ? source('client_ca') : null,
    clientAuth: CLIENT_AUTH.find((type) => type === tls.client_auth_type) ?? 'NoClientCert',
    clientSans: tls.client_allowed_sans ?? null,
    minVersion: TLS_VERSIONS[tls.min_version ?? 'TLS12'],
    maxVersion: TLS_VERSIONS[tls.max_version ?? 'TLS13'],
    ciphers: suites.length === 0 ? '' : [...all].join(':'),
    prefersServerCiphers: tls.prefer_server_cipher_suites ?? true,
    curves: (tls.curve_preferences ?? []).map((curve) => CURVES[curve] ?? curve).join(':'),
  };
}

/**
 * Returns whether `tls_server_config` enables TLS. As in Alertmanager, a section with none of these keys means plain
 * HTTP.
 */
function asksForTls(tls: Readonly<Record<string, unknown>>): boolean {
  const keys = ['cert', 'key', 'client_ca'].flatMap((key) => [key, `${key}_file`]);
  return [...keys, 'client_auth_type'].some((key) => (tls[key] ?? '') !== '');
}

function inFolder(file: string, named: string | undefined): string {
  return (withFilesIn(dirname(file), { it_file: named }) as { it_file: string }).it_file;
}

function isGiven(value: string | undefined): value is string {
  return value !== undefined && value !== '';
}
