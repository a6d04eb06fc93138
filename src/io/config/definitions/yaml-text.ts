/**
 * Writes a definition, or the parsed sections of a file, as YAML.
 *
 * Reading the YAML gives the same tree that the API got from the JSON. The `yaml` library is not used, because it takes
 * a second for thousands of items and leaves words such as `on` unquoted.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import { Scalar, type Fields } from '#base/schema/tree.ts';

/** Returns the JSON of a definition as an indented YAML list item, ready to paste below its section. */
export function yamlItem(json: string): string {
  return `${linesOf([JSON.parse(json)])
    .map((line) => `  ${line}`)
    .join('\n')}\n`;
}

/** Returns YAML text that parses into `sections` again. */
export function yamlText(sections: Fields): string {
  return `${linesOf(sections).join('\n')}\n`;
}

/** Matches at least every spelling of a number or a boolean. Only for these scalars do quotes change the meaning. */
const NUMBER_OR_FLAG = /^[+-]?\.?\w[\w.+-]*$/;

/** A longer key must be written with `?` in YAML. */
export const KEY_LENGTH_MAX = 1_000;

function linesOf(value: unknown): readonly string[] {
  const inline = inlineOf(value);
  if (inline !== null) return [inline];
  if (Array.isArray(value)) {
    return value.flatMap((item) => linesOf(item).map((line, i) => (i === 0 ? '- ' : '  ') + line));
  }
  return Object.entries(value as object).flatMap(([name, each]) => {
    const key = scalarOf(name);
    const [before, head] = key.length > KEY_LENGTH_MAX ? [[`? ${key}`], ':'] : [[], `${key}:`];
    const short = inlineOf(each);
    if (short !== null) return [...before, `${head} ${short}`];
    return [...before, head, ...linesOf(each).map((line) => `  ${line}`)];
  });
}

function inlineOf(value: unknown): string | null {
  if (typeof value === 'string') return scalarOf(value);
  if (value instanceof Scalar) {
    return value.plain && NUMBER_OR_FLAG.test(value.text) ? value.text : scalarOf(value.text);
  }
  if (isObject(value)) return Object.keys(value).length === 0 ? '{}' : null;
  if (!Array.isArray(value)) return JSON.stringify(value);
  const isFlat = value.every((item) => typeof item !== 'object' || item === null);
  return isFlat ? `[${value.map(inlineOf).join(', ')}]` : null;
}

const PLAIN = /^(?:[A-Za-z_][\w./*-]*|(?:\d+(?:ms|[smhdwy]))+)$/;
const OTHER_TYPE = /^(?:null|true|false|yes|no|on|off|y|n)$/i;
/** Matches control characters, and characters that are invisible or look like a space. */
const UNSEEN = /[^\S ]|[\p{Cc}\p{Cf}\ufffe\uffff]/gu;

/** Returns `text` as a YAML scalar that every version of YAML reads as this string, also within brackets. */
export function scalarOf(text: string): string {
  if (PLAIN.test(text) && !OTHER_TYPE.test(text)) return text;
  if (text.search(UNSEEN) < 0) return `'${text.replaceAll("'", "''")}'`;
  return JSON.stringify(text).replace(UNSEEN, (char) => {
    const code = (char.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}
