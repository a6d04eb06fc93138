/** Certificates that a CA has signed, made by openssl. */

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { WebCertificate } from './web-certificates.ts';

/** `extensions` are lines such as `subjectAltName=DNS:a`. The files are beside those of the CA. */
export async function signedCertificate(
  ca: WebCertificate,
  commonName: string,
  ...extensions: readonly string[]
): Promise<WebCertificate> {
  const certFile = `${ca.certFile}-${commonName}.crt`;
  const keyFile = `${ca.certFile}-${commonName}.key`;
  await promisify(execFile)('openssl', [
    ...'req -x509 -days 36500 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256'.split(' '),
    ...['basicConstraints=CA:FALSE', ...extensions].flatMap((line) => ['-addext', line]),
    '-subj',
    `/CN=${commonName}`,
    '-CA',
    ca.certFile,
    '-CAkey',
    ca.keyFile,
    '-out',
    certFile,
    '-keyout',
    keyFile,
  ]);
  const [cert, key] = await Promise.all([readFile(certFile, 'utf8'), readFile(keyFile, 'utf8')]);
  return { certFile, keyFile, cert, key };
}
