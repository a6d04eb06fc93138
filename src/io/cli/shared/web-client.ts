/**
 * Reads the file of `--web-client-config`, which has the credentials and TLS settings for reaching a node. It has the
 * format of amtool's `--http.config.file`.
 *
 * A key that this client does not support is an error. Ignoring it could send a request without a protection that the
 * user configured.
 */

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { TlsSettings } from '#base/lib/net/trusted-roots.ts';
import { secretIn } from '#base/lib/secret-files.ts';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';
import { httpConfig, withFilesIn, type HttpConfig } from '#base/schema/http-config.ts';
import { problemText } from '#config/problems.ts';
import { Reader } from '#config/reader.ts';

export interface WebClient {
  /** The value of the header `Authorization`, or null. */
  readonly authorization: string | null;
  readonly tls: TlsSettings;
}

type ReadWebClient =
  | { readonly ok: true; readonly value: WebClient }
  | { readonly ok: false; readonly message: string };

const SUPPORTED_KEYS = new Set([
  'basic_auth',
  'authorization',
  'bearer_token',
  'bearer_token_file',
  'tls_config',
  'follow_redirects',
  'enable_http2',
]);

const VERSIONS = { TLS10: 'TLSv1', TLS11: 'TLSv1.1', TLS12: 'TLSv1.2', TLS13: 'TLSv1.3' } as const;

/** Reads the file and returns the client settings. Problems are returned as a message, never thrown. */
export function readWebClient(file: string): ReadWebClient {
  try {
    const emptyHint = 'add basic_auth, authorization or tls_config';
    const source = decodeText(readFileSync(file));
    if (!source.ok) return { ok: false, message: textProblemLine(file, source) };
    const reader = new Reader(source.value, { file, classicNames: false, emptyHint });
    const read =
      reader.problems.length > 0 ? undefined : reader.read(httpConfig, reader.sections, []);
    for (const key of read === undefined ? [] : Object.keys(reader.sections)) {
      if (!SUPPORTED_KEYS.has(key) && reader.sections[key] !== null) {
        reader.problem([key], 'is not supported by this command', 'remove it');
      }
    }
    if (read === undefined || reader.problems.length > 0) {
      return { ok: false, message: reader.problems.map(problemText).join('\n') };
    }
    return { ok: true, value: clientOf(withFilesIn(dirname(file), read) as HttpConfig) };
  } catch (error) {
    return { ok: false, message: `${file}: ${(error as Error).message}` };
  }
}

function clientOf(config: HttpConfig): WebClient {
  const tls: Partial<NonNullable<HttpConfig['tls_config']>> = config.tls_config ?? {};
  const ca = contents(tls.ca, tls.ca_file, tls.ca_ref);
  const cert = contents(tls.cert, tls.cert_file, tls.cert_ref);
  const key = contents(tls.key, tls.key_file, tls.key_ref);
  return {
    authorization: authorizationOf(config),
    tls: {
      ...(ca === null ? {} : { ca }),
      ...(cert === null ? {} : { cert }),
      ...(key === null ? {} : { key }),
      ...(isGiven(tls.server_name) ? { servername: tls.server_name } : {}),
      ...(tls.insecure_skip_verify === true ? { rejectUnauthorized: false } : {}),
      ...(tls.min_version === undefined ? {} : { minVersion: versionOf(tls.min_version) }),
      ...(tls.max_version === undefined ? {} : { maxVersion: versionOf(tls.max_version) }),
    },
  };
}

function authorizationOf(config: HttpConfig): string | null {
  const { authorization, basic_auth: basic } = config;
  if (basic !== undefined) {
    const user = contents(basic.username, basic.username_file, basic.username_ref) ?? '';
    const password = contents(basic.password, basic.password_file, basic.password_ref) ?? '';
    return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
  }
  const credentials =
    contents(
      authorization?.credentials,
      authorization?.credentials_file,
      authorization?.credentials_ref,
    ) ?? contents(config.bearer_token, config.bearer_token_file, undefined);
  if (credentials === null) return null;
  const type = authorization?.type?.trim() ?? '';
  return `${type === '' ? 'Bearer' : type} ${credentials}`;
}

/**
 * Returns a setting that is given inline or in a file, or null if it is absent. Throws for a `reference` to a secret
 * manager, because this client has none.
 */
function contents(
  text: string | undefined,
  file: string | undefined,
  reference: string | undefined,
): string | null {
  if (isGiven(reference)) throw new Error(`the secret reference "${reference}" cannot be resolved`);
  if (isGiven(text)) return text;
  return isGiven(file) ? secretIn(readFileSync(file), file) : null;
}

function versionOf(version: string): (typeof VERSIONS)[keyof typeof VERSIONS] {
  return VERSIONS[version as keyof typeof VERSIONS];
}

function isGiven(value: string | undefined): value is string {
  return value !== undefined && value !== '';
}
