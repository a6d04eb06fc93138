/**
 * Finds the certificate authorities of this machine as Go's crypto/x509 does, and builds TLS options with which a
 * handshake succeeds whenever it would in Go.
 *
 * Node.js alone would use its built-in list and ignore the system's list, which is where a company adds its own
 * authority. The files are read once, and the certificates are parsed once for each client identity.
 */

import { constants } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import tls from 'node:tls';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { runInSlices } from '../long-work.ts';
import { parseAuthorities, type Authorities } from './certificate-chains.ts';
import { nameError, weakChainError } from './server-identity.ts';

/** The usual paths of the system's CA bundle. Only the first readable file is used. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** Every file in these folders is read in addition to the bundle. */
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** A larger file is skipped, because it cannot be a CA bundle. Debian's bundle has 220 kB. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;

/** The maximum number of files that are read concurrently. */
const READS_MAX = 8;

/**
 * The capacity of each cache: parsed authorities, and TLS contexts. The oldest entry is evicted, and parsed again when
 * needed.
 */
const CONTEXTS_MAX = 100;

export interface TrustedRoots {
  /** The certificates in PEM, without duplicates. */
  readonly certificates: readonly string[];
  /** A message if an environment variable names a file without certificates, otherwise null. */
  readonly problem: string | null;
}

let known: { readonly key: string; readonly roots: Promise<TrustedRoots> } | undefined;

/**
 * Returns the authorities that this machine trusts. Never rejects.
 *
 * `SSL_CERT_FILE` replaces the system's bundle, `SSL_CERT_DIR` replaces its folders, and `NODE_EXTRA_CA_CERTS` adds to
 * them. If the system has no certificates, the built-in list of Node.js is used.
 */
export function trustedRoots(): Promise<TrustedRoots> {
  const { SSL_CERT_FILE = '', SSL_CERT_DIR = '', NODE_EXTRA_CA_CERTS = '' } = process.env;
  const key = `${SSL_CERT_FILE}\0${SSL_CERT_DIR}\0${NODE_EXTRA_CA_CERTS}`;
  if (known?.key !== key) {
    known = { key, roots: readRoots(SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS) };
    contexts.clear();
    authorities.clear();
  }
  return known.roots;
}

async function readRoots(file: string, folders: string, extra: string): Promise<TrustedRoots> {
  const ofSystem = [
    ...(file === '' ? await inFirstOf(BUNDLES) : []),
    ...(folders === '' ? await inFolders(FOLDERS) : []),
  ];
  const isReplaced = file !== '' && folders !== '';
  const [inFile, inExtra] = await Promise.all([inFirstOf([file]), inFirstOf([extra])]);
  const all = [
    ...(ofSystem.length > 0 || isReplaced ? ofSystem : tls.rootCertificates),
    ...inFile,
    ...(await inFolders(folders.split(':'))),
    ...inExtra,
  ];
  const problem =
    lacking('SSL_CERT_FILE', file, inFile) ?? lacking('NODE_EXTRA_CA_CERTS', extra, inExtra);
  return { certificates: [...new Set(all)], problem };
}

function lacking(variable: string, file: string, found: readonly string[]): string | null {
  if (file === '' || found.length > 0) return null;
  return `${variable} names no file of certificates: ${file}`;
}

async function inFirstOf(files: readonly string[]): Promise<readonly string[]> {
  for (const file of files) {
    const about = await stat(file).catch(() => null);
    if (about === null || !about.isFile() || about.size > FILE_BYTES_MAX) continue;
    const bytes = await readFile(file).catch(() => null);
    if (bytes === null) continue;
    return certificatesIn(legacyHookDecode(bytes));
  }
  return [];
}

async function inFolders(folders: readonly string[]): Promise<readonly string[]> {
  const found: (readonly string[])[] = [];
  for (const folder of folders) {
    const names = await readdir(folder).catch(() => []);
    while (names.length > 0) {
      const some = names.splice(0, READS_MAX).map((name) => inFirstOf([path.join(folder, name)]));
      found.push(...(await Promise.all(some)));
    }
  }
  return found.flat();
}

/**
 * Splits a PEM bundle into its certificates. Given the whole bundle, OpenSSL would stop at the first damaged
 * certificate.
 */
export function certificatesIn(text: string): string[] {
  const blocks = text.match(/-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----[^-]+-----END \1-----/g);
  return (blocks ?? []).map((block) => block.replaceAll('\r', ''));
}

/**
 * The settings of a `tls_config`, with the content of its files. Without `ca`, the machine's authorities are trusted.
 */
export interface TlsSettings {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
  readonly minVersion?: tls.SecureVersion;
  readonly maxVersion?: tls.SecureVersion;
}

/** Returns the options of `tls.connect` for a connection to `host`. Rejects if the client's key cannot be used. */
export async function tlsOptionsFor(
  host: string,
  settings: TlsSettings,
): Promise<tls.ConnectionOptions> {
  const { servername = host, rejectUnauthorized = true } = settings;
  // Removes the brackets of an IPv6 address, and a trailing dot: RFC 6066 forbids that dot in SNI, and servers reject
  // it.
  const name = servername.replace(/^\[(.*)\]$|\.$/, '$1');
  const checksStrength = rejectUnauthorized && securityLevelOf(settings) === 0;
  const trusted = checksStrength ? await authoritiesOf(settings) : null;
  return {
    secureContext: await secureContextOf(settings),
    rejectUnauthorized,
    checkServerIdentity: (_, certificate) =>
      nameError(name, certificate) ??
      (trusted === null ? undefined : weakChainError(certificate, trusted)),
    // The certificate must be valid for this name. SNI must not carry an IP address, so `servername` is set only for a
    // host name.
    host: name,
    ...(isIP(name) === 0 ? { servername: name } : {}),
  };
}

/**
 * Returns OpenSSL's security level for these settings, because the default varies between releases of Node.js. Level 1
 * allows RSA keys of 1,024 bits, as Go does. Only level 0 allows TLS 1.0 and 1.1, whose handshakes are signed with MD5
 * and SHA-1.
 */
function securityLevelOf({ minVersion, rejectUnauthorized }: TlsSettings): 0 | 1 {
  return minVersion === 'TLSv1' || minVersion === 'TLSv1.1' || rejectUnauthorized === false ? 0 : 1;
}

/** Caches parsed authorities by the content of `ca`. The empty string is the key for the machine's authorities. */
const authorities = new Map<string, Promise<Authorities>>();

/** Returns the certificates that these settings trust. Never rejects. */
export async function authoritiesOf({ ca = '' }: TlsSettings): Promise<Authorities> {
  const roots = ca === '' ? (await trustedRoots()).certificates : null;
  const kept = authorities.get(ca);
  if (kept !== undefined) return kept;
  const parsed = runInSlices(parseAuthorities(roots ?? certificatesIn(ca)));
  const [oldest] = authorities.keys();
  if (authorities.size >= CONTEXTS_MAX && oldest !== undefined) authorities.delete(oldest);
  authorities.set(ca, parsed);
  return parsed;
}

const contexts = new Map<string, Promise<tls.SecureContext>>();
/**
 * Parsing the machine's authorities takes about 25 ms, so contexts are created one after the other, each in its own
 * turn of the event loop.
 */
let lastParsed: Promise<unknown> = Promise.resolve();

export async function secureContextOf(settings: TlsSettings): Promise<tls.SecureContext> {
  const { servername: _name, ca, rejectUnauthorized = true, ...identity } = settings;
  const needsRoots = ca === undefined && rejectUnauthorized;
  const roots = needsRoots ? (await trustedRoots()).certificates : null;
  const key = JSON.stringify([ca, rejectUnauthorized, identity]);
  const kept = contexts.get(key);
  if (kept !== undefined) return kept;
  const context = lastParsed.then(async () => {
    await nextTurn();
    return tls.createSecureContext({
      ...identity,
      ca: roots === null ? certificatesIn(ca ?? '') : [...roots],
      // As in Go, a certificate in `ca` is trusted even if it is not self-signed.
      allowPartialTrustChain: true,
      // Go has no DHE ciphers. They come last, because old servers use them with keys that OpenSSL refuses.
      ciphers: `${tls.DEFAULT_CIPHERS}:+kDHE:@SECLEVEL=${securityLevelOf(settings)}`,
      // As in Go, a server need not have the extension for secure renegotiation (RFC 5746).
      secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT,
    });
  });
  lastParsed = context.catch(() => undefined);
  const [oldest] = contexts.keys();
  if (contexts.size >= CONTEXTS_MAX && oldest !== undefined) contexts.delete(oldest);
  contexts.set(key, context);
  return context;
}
