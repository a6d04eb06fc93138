/**
 * A recorded configuration as files that are safe to share: valid placeholders replace secrets, and
 * templates are in separate files.
 */

import { isMap, isSeq, parseDocument } from 'yaml';
import type { ApplyConfig } from '../../commands/config.ts';
import { redactSecrets, SECRET } from '../config/redact.ts';

export interface SharedFile {
  /** Relative to the folder of the test. */
  readonly name: string;
  readonly text: string;
}

const STAND_IN = 'redacted';
const SECRET_URL = new RegExp(`(url['"]?\\s*:\\s*['"]?)${SECRET}`, 'g');

/** Heartbeats need no key in a test, and one placeholder cannot be the key of several. */
function withoutKeys(text: string): string {
  const document = parseDocument(text);
  const heartbeats = document.get('heartbeats');
  if (!isSeq(heartbeats) || document.errors.length > 0) return text;
  for (const item of heartbeats.items) if (isMap(item)) item.delete('key');
  return document.toString({ lineWidth: 0 });
}

/** The configuration first, under this name, and then its templates. */
export function shareableConfig(
  { source, templates = [] }: Omit<ApplyConfig, 'kind'>,
  name: string,
): readonly SharedFile[] {
  const text = withoutKeys(redactSecrets(source))
    .replace(SECRET_URL, `$1http://${STAND_IN}.example/`)
    .replaceAll(SECRET, STAND_IN);
  if (templates.length === 0) return [{ name, text }];
  const files = templates.map((template, i): SharedFile => {
    return { name: `${name.replace(/\.yml$/, '')}-${i + 1}.tmpl`, text: template.text };
  });
  const document = parseDocument(text);
  document.set(
    'templates',
    files.map((file) => file.name),
  );
  return [{ name, text: document.toString({ lineWidth: 0 }) }, ...files];
}
