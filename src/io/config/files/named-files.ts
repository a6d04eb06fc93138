/**
 * Finds the files of secrets and certificates that receivers and monitors name, and tells why such a file cannot
 * work. Each member reads the files again for each notification or poll.
 */

import { stat } from 'node:fs/promises';
import { readSecretFile, UnusableSetting } from '#base/lib/secret-files.ts';
import { isFields, Scalar, type Path, type Value } from '#base/schema/tree.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import { resolvePath } from './file-glob.ts';
import type { TextPosition } from './yaml.ts';

/** The name of a file, and the position in the configuration that names it. */
export interface NamedFile extends TextPosition {
  readonly name: string;
  readonly path: string;
}

/** The keys of maps whose own keys are the user's words. A key such as `log_file` in them names no file. */
const FREE_MAPS: ReadonlySet<unknown> = new Set([
  'attributes',
  'claims',
  'custom_fields',
  'details',
  'endpoint_params',
  'external_labels',
  'fields',
  'headers',
  'labels',
  'metadata',
  'payload',
  'proxy_connect_header',
]);

/** Whether the key at the end of `path` names a file or a list of files. */
export function namesFiles(path: Path): boolean {
  const key = String(path.at(-1));
  if (path.some((each) => FREE_MAPS.has(each))) return false;
  return key.endsWith('_file') || (key === 'files' && path.includes('http_headers'));
}

/** Returns the files that are named by a key that ends in `_file`, or by a list `files` in `http_headers`. */
export function readNamedFiles(reader: Reader): readonly NamedFile[] {
  const files: NamedFile[] = [];
  const walk = (value: Value, path: Path, isFile: boolean): void => {
    if (value instanceof Scalar) {
      const { text: name } = value;
      if (isFile && name !== '')
        files.push({ name, path: pathText(path), ...reader.positionOf(path) });
    } else if (isFields(value)) {
      for (const [key, inner] of Object.entries(value)) {
        walk(inner, [...path, key], namesFiles([...path, key]));
      }
    } else if (value !== null) {
      for (const [i, inner] of value.entries()) walk(inner, [...path, i], isFile);
    }
  };
  for (const section of ['global', 'receivers', 'people', 'monitors'] as const) {
    walk(reader.sections[section] ?? null, [section], false);
  }
  return files;
}

/**
 * Returns a warning for each file that cannot work here. It is not an error, because the file may work on another
 * member, or may be written later.
 */
export async function warnOfUnusable(
  files: readonly NamedFile[],
  { file, folder }: { readonly file: string; readonly folder: string },
): Promise<readonly Problem[]> {
  const warnings: Problem[] = [];
  for (const { name, ...place } of files) {
    const flaw = await flawOfFile(resolvePath(name, folder), place.path);
    if (flaw === null) continue;
    const hint = `each member reads it when it ${place.path.startsWith('monitors') ? 'polls' : 'notifies'}`;
    warnings.push({ file, ...place, message: `${resolvePath(name, folder)} ${flaw}`, hint });
  }
  return warnings;
}

/** No secret and no bundle of certificates is larger. A larger file is not read, so that a check stays cheap. */
const FILE_BYTES_MAX = 4 * 1024 * 1024;

/** What the file of a key must hold, apart from some text. The first row whose `key` matches applies. */
const CONTENTS: readonly { key: RegExp; isValid: (text: string) => boolean; flaw: string }[] = [
  {
    key: /url_file$/,
    // The URL of a webhook may be a template.
    isValid: (text) => text.includes('{{') || (/^https?:/i.test(text) && URL.canParse(text)),
    flaw: 'has no http or https URL',
  },
  { key: /chat_id_file$/, isValid: (text) => /^-?\d+$/.test(text), flaw: 'has no number' },
  {
    key: /\b(?:ca|cert)_file$/,
    isValid: (text) => text.includes('CERTIFICATE-----'),
    flaw: 'has no certificate in PEM',
  },
  {
    key: /(?:\b|certificate_)key_file$/,
    isValid: (text) => text.includes('PRIVATE KEY-----'),
    flaw: 'has no private key in PEM',
  },
];

/**
 * Returns why `file` cannot work for the configuration key `key`, such as `is empty`, or null if it may work. The text
 * has nothing of the file's content.
 */
export async function flawOfFile(file: string, key: string): Promise<string | null> {
  try {
    const found = await stat(file);
    // Reading a pipe or a device could wait for ever, or use up its content.
    if (!found.isFile()) return found.isDirectory() ? 'is a directory' : null;
    if (found.size > FILE_BYTES_MAX) return 'is too large to be a secret';
    const text = await readSecretFile(key, file);
    if (text === '' && key.endsWith('basic_auth.password_file'))
      return 'is empty, so an empty password is sent (if you want that, remove the key)';
    if (text === '') return found.size === 0 ? 'is empty' : 'has only white space';
    const content = CONTENTS.find((row) => row.key.test(key));
    return content === undefined || content.isValid(text) ? null : content.flaw;
  } catch (error) {
    const cause = error instanceof UnusableSetting ? error.cause : error;
    if (cause === undefined) return 'is not text in UTF-8';
    return `cannot be read here (${(cause as NodeJS.ErrnoException).code ?? 'unreadable'})`;
  }
}
