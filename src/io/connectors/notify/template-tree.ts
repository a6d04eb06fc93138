/**
 * Renders trees of templates, such as PagerDuty's `details`. Each string is rendered, and the output is parsed as YAML.
 * So `{{ .Alerts | len }}` becomes a number, and `toJson` gives an object.
 *
 * Output that is not valid YAML stays a string. So does output that is too large or complex to parse safely, since it
 * contains untrusted labels and annotations.
 */

import {
  parse,
  type DocumentOptions,
  type ParseOptions,
  type SchemaOptions,
  type ToJSOptions,
} from 'yaml';
import type { TextTree } from '#base/schema/fields.ts';

/** Longer output stays a string, unless it is JSON. */
const YAML_LENGTH_MAX = 64 * 1024;

/** Output with more YAML syntax characters also stays a string, because each may cost the parser a node or an error. */
const MARKS_MAX = 1_024;
const MARK = /[-?:,[\]{}#&*!|>'"%@`\\\t\r\n]/g;

/** The maximum nesting depth, as in `- - - a` or `[[[a]]]`. Deeper nesting could overflow the stack. */
const LEVELS_MAX = 100;

const OPTIONS: ParseOptions & SchemaOptions & DocumentOptions & ToJSOptions = {
  logLevel: 'error',
  // A pretty error would copy its source line, which is slow if there are many errors.
  prettyErrors: false,
  maxAliasCount: 100,
  intAsBigInt: true,
  mapAsMap: true,
  schema: 'yaml-1.1',
  customTags: (tags) => [
    // Dates, binary data and numbers such as 12:30 stay strings, as when Go parses YAML into an untyped value.
    ...tags.filter(
      (tag) =>
        typeof tag === 'string' ||
        (tag.format !== 'TIME' && !/timestamp|binary|set|omap|pairs/.test(tag.tag)),
    ),
    'intOct',
  ],
};

/**
 * Renders each value of a map. The map's own keys are not rendered, but the keys of nested maps are. Throws whatever
 * `text` throws.
 */
export function renderedTrees(
  trees: Readonly<Record<string, TextTree>>,
  text: (template: string) => string,
): ReadonlyMap<string, unknown> {
  return new Map(Object.entries(trees).map(([key, tree]) => [key, renderedTree(tree, text)]));
}

/** Renders one tree. Maps in it become `Map`s. */
export function renderedTree(tree: TextTree, text: (template: string) => string): unknown {
  if (tree === null) return null;
  if (typeof tree === 'string') return valueOf(text(tree));
  if (Array.isArray(tree))
    return (tree as readonly TextTree[]).map((each) => renderedTree(each, text));
  return new Map(
    Object.entries(tree).map(([key, each]) => [text(key), renderedTree(each, text)] as const),
  );
}

/** Parses rendered output as YAML 1.1. Returns the string itself if that fails or is unsafe. */
function valueOf(text: string): unknown {
  if (text === '') return null;
  // JSON is a subset of YAML, and much faster to parse. JSON with very large numbers goes to the YAML parser, which
  // keeps all digits.
  if (/^\s*[[{]/.test(text) && !/[:,[]\s*-?\d{16}/.test(text)) {
    try {
      return withMaps(JSON.parse(text));
    } catch {
      // Not JSON. It is probably YAML, which is tried below.
    }
  }
  if (text.length > YAML_LENGTH_MAX || isTooDeep(text)) return text;
  if ((text.match(MARK)?.length ?? 0) > MARKS_MAX) return text;
  try {
    const value: unknown = parse(text, OPTIONS);
    if (typeof value !== 'string') return withMaps(value);
    // Quotes are the only way to send a number as a string, as Jira needs for the id of an option.
    return /^\s*(["'])[-+]?\d+(?:\.\d+)?\1\s*$/.test(text) ? value : text;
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

/** Converts objects to `Map`s. Keys that are not strings are dropped, such as `y`, which YAML 1.1 reads as true. */
function withMaps(value: unknown, level = 0): unknown {
  // The depth must be checked here too: JSON may be nested to any depth, and a YAML alias can form a cycle.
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
