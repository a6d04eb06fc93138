/**
 * The certificate authorities that this machine trusts.
 *
 * Node.js uses a built-in list and ignores that of the system, which often has the company's
 * authority that signed the certificate of etcd.
 */

import { readFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';

/** The usual paths of the file with all trusted certificates of a system. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/**
 * The file that SSL_CERT_FILE names, or else the system's, or else the list of Node.js; and always
 * what NODE_EXTRA_CA_CERTS names.
 */
export async function readTrustedRoots(): Promise<
  { readonly ok: true; readonly pem: Buffer } | { readonly ok: false; readonly message: string }
> {
  const { SSL_CERT_FILE: only, NODE_EXTRA_CA_CERTS: extra } = process.env;
  try {
    const roots = only ? await readFile(only, 'utf8') : await systemRoots();
    const added = extra ? await readFile(extra, 'utf8') : '';
    return { ok: true, pem: Buffer.from(`${roots}\n${added}`) };
  } catch (error) {
    const named = only ? 'SSL_CERT_FILE or NODE_EXTRA_CA_CERTS' : 'NODE_EXTRA_CA_CERTS';
    const { message } = error as Error;
    return { ok: false, message: `--etcd: ${named} names no file of certificates: ${message}.` };
  }
}

async function systemRoots(): Promise<string> {
  for (const file of BUNDLES) {
    const text = await readFile(file, 'utf8').catch(() => null);
    if (text !== null) return text;
  }
  return rootCertificates.join('\n');
}
