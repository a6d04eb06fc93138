/**
 * Writes a recorded configuration as files that are safe to share. Secrets are replaced with valid placeholders, and
 * templates and Prometheus rules go into separate files.
 */

import { isAlias, isMap, isSeq, parseDocument } from 'yaml';
import type { ApplyConfig } from '#commands/config/config.ts';
import { standardYaml } from '#config/compose.ts';
import { redactSecrets, SECRET } from '#config/redact.ts';
import { sectionsOf, type Put } from '#replay/recording/definitions.ts';
import { isInFile } from '#state/config/lists.ts';
import { shareableRules } from './shareable-rules.ts';

export interface SharedFile {
  /** The name of the file, relative to the folder of the test. */
  readonly name: string;
  readonly text: string;
}

const PLACEHOLDER = 'redacted';
const SECRET_URL = new RegExp(`(url['"]?\\s*:\\s*['"]?)${SECRET}`, 'g');

/**
 * Removes the keys of heartbeats, which a test does not need. An intake must have a key, and no two intakes may share the
 * placeholder, so each intake gets a placeholder of its own.
 */
function withoutKeys(text: string): string {
  const document = parseDocument(text);
  const [heartbeats = [], intakes = []] = ['heartbeats', 'intakes'].map((section) => {
    const list = document.get(section);
    return isSeq(list) ? list.items.filter((item) => isMap(item)) : [];
  });
  if (heartbeats.length + intakes.length === 0 || document.errors.length > 0) return text;
  for (const item of heartbeats) item.delete('key');
  for (const [i, item] of intakes.entries()) {
    item.delete('key_file');
    item.set('key', `${PLACEHOLDER}-key-of-intake-${i + 1}`);
  }
  return document.toString({ lineWidth: 0 });
}

/**
 * Returns the text of the configuration with the definitions of the API added. Monitors are left out, because a test
 * does not poll.
 */
function withDefinitions(
  { config, source }: Omit<ApplyConfig, 'kind'>,
  all: readonly Put[],
): string {
  const puts = all.filter(({ kind, name }) => kind !== 'monitors' && !isInFile(config, kind, name));
  if (puts.length === 0) return source;
  const document = parseDocument(source);
  for (const [kind, items] of Object.entries(sectionsOf(puts))) {
    const own = document.get(kind);
    const list = isAlias(own) ? own.resolve(document) : own;
    const added = items.map((item) => document.createNode(item));
    if (isSeq(own)) own.items.push(...added);
    else
      document.set(
        kind,
        document.createNode([...(isSeq(list) ? (list.toJS(document) as unknown[]) : []), ...items]),
      );
  }
  return document.toString({ lineWidth: 0 });
}

/**
 * Returns the files. The first is the configuration, which is called `name` and includes `definitions`. Its template
 * files and rule files follow.
 */
export function shareableConfig(
  command: Omit<ApplyConfig, 'kind'>,
  name: string,
  definitions: readonly Put[] = [],
): readonly SharedFile[] {
  const { config, templates = [] } = command;
  const source = standardYaml(command.source);
  const text = withoutKeys(redactSecrets(withDefinitions({ ...command, source }, definitions)))
    .replace(SECRET_URL, `$1http://${PLACEHOLDER}.example/`)
    .replaceAll(SECRET, PLACEHOLDER);
  const document = parseDocument(text);
  const stem = name.replace(/\.yml$/, '');
  const rules = shareableRules(document, config, stem);
  if (templates.length + rules.length === 0) return [{ name, text }];
  const files = templates.map((template, i): SharedFile => {
    return { name: `${stem}-${i + 1}.tmpl`, text: template.text };
  });
  if (files.length > 0)
    document.set(
      'templates',
      files.map((file) => file.name),
    );
  return [{ name, text: document.toString({ lineWidth: 0 }) }, ...files, ...rules];
}
