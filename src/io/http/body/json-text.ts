/**
 * JSON that is written as text at once, for lists of some hundred thousand rows: most of the time
 * of such a list is spent in `JSON.stringify`, and the rest in temporary objects.
 *
 * Promise: the text equals that of `JSON.stringify`.
 */

import type { Labels } from '../../../commands/labels.ts';

/** What `JSON.stringify` escapes: quotes, backslashes, controls, and halves of surrogate pairs. */
// oxlint-disable-next-line no-control-regex
const ESCAPED = /["\\\u0000-\u001f\ud800-\udfff]/;

export function textJson(text: string): string {
  return ESCAPED.test(text) ? JSON.stringify(text) : `"${text}"`;
}

export function textsJson(texts: readonly string[]): string {
  return texts.length === 0 ? '[]' : `[${texts.map(textJson).join(',')}]`;
}

/** How many encoded names of labels are cached: rows have the same few names. */
const NAMES_MAX = 1_024;
const names = new Map<string, string>();

/** The encoded name with the characters around it. */
function nameJson(name: string): string {
  const known = names.get(name);
  if (known !== undefined) return known;
  if (names.size >= NAMES_MAX) names.clear();
  const json = `,${textJson(name)}:`;
  names.set(name, json);
  return json;
}

/** Labels as an object. */
export function labelsJson(labels: Labels): string {
  if (labels.length === 0) return '{}';
  let json = '';
  for (let i = 0; i < labels.length; i += 2) {
    json += nameJson(labels[i] as string) + textJson(labels[i + 1] as string);
  }
  return `{${json.slice(1)}}`;
}
