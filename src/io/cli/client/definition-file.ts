/**
 * Reads a YAML file with sections of the configuration, and converts its items to definitions for the API.
 *
 * The JSON of an item has the same meaning as the item would have in the configuration file. Anchors and merge keys are
 * resolved. The keys within an item are not validated here; the node does that.
 */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { isFields, Scalar, type Path, type Value } from '#base/schema/tree.ts';
import { definitionKey, singular } from '#commands/config/definitions.ts';
import { formsOf, typedValue } from '#config/definitions/tree.ts';
import { parseYaml, type Fault } from '#config/files/yaml.ts';
import { didYouMean } from '#config/nearest.ts';
import { byPosition, pathText, problemText, type Problem } from '#config/problems.ts';
import { SECTIONS } from '#config/sections.ts';
import { DEFINITION_KINDS, type DefinitionKind } from '#service/api/definitions.ts';
import { readInput } from '../shared/json-file.ts';

export interface FileItem {
  readonly kind: DefinitionKind;
  readonly name: string;
  /** The body of the PUT request for this item. */
  readonly definition: Readonly<Record<string, unknown>>;
  /**
   * Prefixes a message about this item with `FILE:LINE:COLUMN: `, the position of the key `path`, or of the item if `path`
   * is empty. For a message of the node, always pass `path`. A command's own message may begin with the key instead.
   */
  readonly located: (message: string, path?: string) => string;
}

export type DefinitionFile =
  | {
      readonly ok: true;
      /** The items, in the order of the file. */
      readonly items: readonly FileItem[];
      /** An error line for each section that the API cannot define, such as `route`. */
      readonly otherSections: readonly string[];
      /** A warning line for each suspicious construct in the YAML, such as an ignored tag. */
      readonly warnings: readonly string[];
    }
  | { readonly ok: false; readonly problems: readonly string[] };

export function keyOf({ kind, name }: FileItem): string {
  return definitionKey(kind, name);
}

export function titleOf({ kind, name }: FileItem): string {
  return `the ${singular(kind)} ${JSON.stringify(name)}`;
}

/** Returns the name of the record that an import writes beside its file of definitions. */
export function recordFileOf(file: string): string {
  return `${file}.applied`;
}

const KINDS = DEFINITION_KINDS.join(', ');

/** Reads the definitions in `file`, or in standard input if `file` is `-`. Problems are returned, never thrown. */
export async function readDefinitionFile(file: string): Promise<DefinitionFile> {
  const name = file === '-' ? 'stdin' : file;
  const text = await readInput(file, name);
  return text.ok ? definitionsIn(text.value, name) : { ok: false, problems: [text.message] };
}

export function definitionsIn(source: string, file: string): DefinitionFile {
  const yaml = parseYaml(source);
  const at = (path: Path, message: string, hint = ''): Problem => {
    return { file, ...yaml.locateKey(path), path: pathText(path), message, hint };
  };
  const placed = ({ at: offset, hint, message }: Fault): Problem => {
    return { file, ...yaml.positionOf(offset), path: '', message, hint };
  };
  const problems = [...yaml.faults, ...yaml.misreadings].map(placed);
  if (yaml.root !== null && !isFields(yaml.root)) {
    problems.push(at([], 'the file must be a map of sections', `begin with one of ${KINDS}`));
  }
  const items: FileItem[] = [];
  const others: Problem[] = [];
  const addItem = (kind: DefinitionKind, item: Value, path: Path): void => {
    if (!isFields(item)) return void problems.push(at(path, 'must be a map (key: value)'));
    const { name } = item;
    if (!(name instanceof Scalar) || name.text === '') {
      return void problems.push(at([...path, 'name'], 'is missing', 'give each item a name'));
    }
    const located = (message: string, key = message): string =>
      problemText({ ...at([...path, ...pathAtStartOf(key, item)], message), path: '' });
    const definition = { ...(typedValue(item, formsOf(kind)) as object), name: name.text };
    items.push({ kind, name: name.text, definition, located });
  };
  for (const [section, list] of Object.entries(isFields(yaml.root) ? yaml.root : {})) {
    const kind = DEFINITION_KINDS.find((each) => each === section.replace(/^mute_(?=time)/, ''));
    if (!Object.hasOwn(SECTIONS, section)) {
      const hint = didYouMean(section, DEFINITION_KINDS) || `known keys: ${KINDS}`;
      problems.push(at([section], 'unknown key', hint));
    } else if (kind === undefined) {
      const hint = `remove it here; the API takes ${KINDS}`;
      others.push(at([section], 'only the configuration file can have this section', hint));
    } else if (Array.isArray(list)) {
      for (const [i, item] of (list as readonly Value[]).entries()) {
        if (item !== null) addItem(kind, item, [section, i]);
      }
    } else if (list !== null) {
      problems.push(at([section], 'must be a list', 'write one "- item" a line'));
    }
  }
  if (problems.length > 0)
    return { ok: false, problems: problems.sort(byPosition).map(problemText) };
  const warnings = [...yaml.strays, ...yaml.oddities]
    .map(placed)
    .sort(byPosition)
    .map((each) => problemText({ ...each, message: `warning: ${each.message}` }));
  return { ok: true, items, otherSections: others.map(problemText), warnings };
}

/** Returns the path of the key with which `text` begins. If the item lacks that key, returns its nearest existing parent. */
function pathAtStartOf(text: string, value: Value, path: Path = []): Path {
  if (value === null || value instanceof Scalar) return path;
  for (const [key, inner] of Object.entries<Value>(value as Record<string, Value>)) {
    const own = [...path, isFields(value) ? key : Number(key)];
    if (new RegExp(`^${quoteMeta(pathText(own))}(?:$|: |[.[])`).test(text))
      return pathAtStartOf(text, inner, own);
  }
  return path;
}
