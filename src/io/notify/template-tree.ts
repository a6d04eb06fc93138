/**
 * Trees of templates, such as the `details` of PagerDuty: each text is rendered, and what comes out is
 * read as YAML, so that `{{ .Alerts | len }}` is a number and `toJson` gives an object.
 *
 * Promise: a rendered text that is no YAML stays text. The size of the parsed text is limited,
 * because it contains untrusted labels and annotations.
 */

import {
  parse,
  type DocumentOptions,
  type ParseOptions,
  type SchemaOptions,
  type ToJSOptions,
} from 'yaml';
import type { TextTree } from '../schema/fields.ts';

/** A longer text stays text, unless it is JSON. */
const YAML_LENGTH_MAX = 64 * 1024;

/** So does a text with more characters of syntax: each may cost a node or an error of the parser. */
const MARKS_MAX = 1_024;
const MARK = /[-?:,[\]{}#&*!|>'"%@`\\\t\r\n]/g;

/** Collections that begin on one line, such as `- - - a`: each is a level, and levels take stack. */
const LEVELS_MAX = 100;

const OPTIONS: ParseOptions & SchemaOptions & DocumentOptions & ToJSOptions = {
  logLevel: 'error',
  // Each error would copy its line.
  prettyErrors: false,
  maxAliasCount: 100,
  intAsBigInt: true,
  mapAsMap: true,
  schema: 'yaml-1.1',
  customTags: (tags) => [
    // Dates, binary data and numbers such as 12:30 stay text, as where Go reads a value of no given type.
    ...tags.filter(
      (tag) =>
        typeof tag === 'string' ||
        (tag.format !== 'TIME' && !/timestamp|binary|set|omap|pairs/.test(tag.tag)),
    ),
    'intOct',
  ],
};

/**
 * The values of a map with its texts rendered; the keys of the map itself stay as they are. Throws what `text`
 * throws.
 */
export function renderedTrees(
  trees: Readonly<Record<string, TextTree>>,
  text: (template: string) => string,
): ReadonlyMap<string, unknown> {
  return new Map(Object.entries(trees).map(([key, tree]) => [key, renderedTree(tree, text)]));
}

/** One value, rendered. */
export function renderedTree(tree: TextTree, text: (template: string) => string): unknown {
  if (tree === null) return null;
  if (typeof tree === 'string') return valueOf(text(tree));
  if (Array.isArray(tree))
    return (tree as readonly TextTree[]).map((each) => renderedTree(each, text));
  return new Map(
    Object.entries(tree).map(([key, each]) => [text(key), renderedTree(each, text)] as const),
  );
}

/** The value that the text is in YAML 1.1, or the text itself. */
function valueOf(text: string): unknown {
  if (text === '') return null;
  // JSON is YAML, and read faster; its large numbers are left to the reader that keeps their digits.
  if (/^\s*[[{]/.test(text) && !/[:,[]\s*-?\d{16}/.test(text)) {
    try {
      return withMaps(JSON.parse(text));
    } catch {
      // Most of what begins like this and is no JSON is YAML.
    }
  }
  if (text.length > YAML_LENGTH_MAX || isTooDeep(text)) return text;
  if ((text.match(MARK)?.length ?? 0) > MARKS_MAX) return text;
  try {
    const value: unknown = parse(text, OPTIONS);
    return typeof value === 'string' ? text : withMaps(value);
  } catch {
    return text;
  }
}

function isTooDeep(text: string): boolean {
  let depth = 0;
  for (const [bracket] of text.matchAll(/[[\]{}]/g)) {
    depth += bracket === '[' || bracket === '{' ? 1 : -1;
    if (depth > LEVELS_MAX) return true;
  }
  return text.split('\n').some((line) => (line.match(/[-?:](?=\s)/g) ?? []).length > LEVELS_MAX);
}

/** Objects as maps, without the keys that are no text: YAML 1.1 reads `y` as true. */
function withMaps(value: unknown, level = 0): unknown {
  // JSON may have any depth, and an alias of YAML may refer to its own collection.
  if (level > LEVELS_MAX) throw new RangeError(`it has over ${LEVELS_MAX} levels`);
  if (Array.isArray(value)) return value.map((each) => withMaps(each, level + 1));
  if (typeof value !== 'object' || value === null) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return new Map(
    entries
      .filter(([key]) => typeof key === 'string')
      .map(([key, each]) => [key as string, withMaps(each, level + 1)]),
  );
}
