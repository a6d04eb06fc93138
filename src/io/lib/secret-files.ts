/** Secrets, certificates and keys that a setting holds, or whose file it names. */

import { readFile } from 'node:fs/promises';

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
  try {
    return (await readFile(file, 'utf8')).trim();
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'unreadable';
    throw new UnusableSetting(`${setting}: cannot read ${file} (${code})`, { cause: error });
  }
}
