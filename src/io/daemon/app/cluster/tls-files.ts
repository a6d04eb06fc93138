/** Reads the PEM files that the command line names for the peer port. */

import { readFile } from 'node:fs/promises';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';
import type { ClientTls, TlsOptions } from '../../net/certificates.ts';
import { StartupError } from '../process/startup-error.ts';

/** The paths of the PEM files. */
export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
  readonly ca: string;
  readonly client?: ClientTls<string>;
}

/**
 * Reads the files without validating them. Rejects with a {@link StartupError} that names the flag of an unreadable
 * file.
 */
export async function readTlsFiles(files: TlsFiles): Promise<TlsOptions> {
  const [certificate, key, ca] = await Promise.all([
    read('--peer-cert', files.certificate),
    read('--peer-key', files.key),
    read('--peer-ca', files.ca),
  ]);
  const { client } = files;
  if (client === undefined) return { certificate, key, ca };
  const [clientCertificate, clientKey, clientCa] = await Promise.all(
    [client.certificate, client.key, client.ca].map(async (file) =>
      file === undefined ? undefined : read('--cluster.tls-config', file),
    ),
  );
  return {
    certificate,
    key,
    ca,
    client: { ...client, certificate: clientCertificate, key: clientKey, ca: clientCa },
  };
}

/** Reads a PEM file as UTF-8. The text around the PEM blocks may have any encoding, because OpenSSL skips it. */
async function read(flag: string, file: string): Promise<Uint8Array> {
  const bytes = await readFile(file).catch((error: Error) => {
    throw new StartupError(`${flag} ${file} cannot be read: ${error.message}.`);
  });
  const text = decodeText(bytes);
  if (text.ok) return Buffer.from(text.value);
  if (text.lossy !== undefined) return Buffer.from(text.lossy);
  throw new StartupError(`${flag} ${textProblemLine(file, text)}`);
}
