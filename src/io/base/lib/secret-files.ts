/** Reads secrets, certificates and keys, which a setting either holds inline or names by file. */

import { readFile } from 'node:fs/promises';
import { decodeText, textProblemLine } from './text/text.ts';

/** A setting that cannot be used now; the message names the setting and the problem. */
export class UnusableSetting extends Error {}

/** Returns the content of `file` if a file is named, otherwise `inline`. Returns the empty string if neither is set. */
export async function readSecret(
  setting: string,
  inline: string | undefined,
  file: string | undefined,
): Promise<string> {
  if (file === undefined || file === '') return inline ?? '';
  return readSecretFile(`${setting}_file`, file);
}

/** Returns the content of a file without leading and trailing whitespace, as Prometheus reads secrets. */
export async function readSecretFile(setting: string, file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    const code = error.code ?? 'unreadable';
    throw new UnusableSetting(`${setting}: cannot read ${file} (${code})`, { cause: error });
  });
  return secretIn(bytes, `${setting}: ${file}`);
}

/**
 * Returns the secret in the content of a file or of stdin, without a byte order mark, and without whitespace at its ends.
 * Throws {@link UnusableSetting} if the content is not text. `source` names the content in that error.
 */
export function secretIn(bytes: Buffer, source: string): string {
  const text = decodeText(bytes);
  if (text.ok) return text.value.trim();
  // A PEM file need not be UTF-8: only the comments around its blocks can contain non-ASCII bytes.
  if (text.lossy?.includes('-----BEGIN ') === true) return text.lossy.trim();
  throw new UnusableSetting(textProblemLine(source, text));
}
