/** Secrets, certificates and keys that a setting holds, or whose file it names. */

import { readFile } from 'node:fs/promises';
import { decodeText } from './text/text.ts';

/** A setting that cannot be used now; the message names the setting and the problem. */
export class UnusableSetting extends Error {}

/** A secret of the settings, or the content of the file that they name for it; empty without either. */
export async function readSecret(
  setting: string,
  inline: string | undefined,
  file: string | undefined,
): Promise<string> {
  if (file === undefined || file === '') return inline ?? '';
  return readSecretFile(`${setting}_file`, file);
}

/** The text of a file without the blanks around it, as Prometheus reads secrets. */
export async function readSecretFile(setting: string, file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    const code = error.code ?? 'unreadable';
    throw new UnusableSetting(`${setting}: cannot read ${file} (${code})`, { cause: error });
  });
  const text = decodeText(bytes);
  if (text.ok) return text.value.trim();
  // Only the comments around certificates and keys can have other bytes than ASCII.
  if (bytes.includes('-----BEGIN ')) return bytes.toString('latin1').trim();
  // The byte itself is a part of the secret.
  const message = text.message.replace(/byte 0x\w+/, 'it');
  const place = `${file}:${text.line}:${text.column}`;
  throw new UnusableSetting(`${setting}: ${place}: ${message}; ${text.hint}`);
}
