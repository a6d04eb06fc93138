/**
 * Serializes strings and labels directly to JSON, for lists with hundreds of thousands of rows. Such a list would
 * otherwise spend most of its time in `JSON.stringify`, and the rest on temporary objects.
 *
 * The output is the same as from `JSON.stringify`.
 */

import type { Labels } from '#commands/labels.ts';

/** Matches the characters that `JSON.stringify` may escape: quotes, backslashes, control characters and surrogates. */
// oxlint-disable-next-line no-control-regex
const ESCAPED = /["\\\u0000-\u001f\ud800-\udfff]/;

export function textJson(text: string): string {
  return ESCAPED.test(text) ? JSON.stringify(text) : `"${text}"`;
}

export function textsJson(texts: readonly string[]): string {
  return texts.length === 0 ? '[]' : `[${texts.map(textJson).join(',')}]`;
}

/** The capacity of the cache of serialized label names. Most rows have the same few names. */
const NAMES_MAX = 1_024;
const names = new Map<string, string>();

/** Returns a label name as `,"name":`. */
function nameJson(name: string): string {
  const known = names.get(name);
  if (known !== undefined) return known;
  if (names.size >= NAMES_MAX) names.clear();
  const json = `,${textJson(name)}:`;
  names.set(name, json);
  return json;
}

/** Serializes labels as a JSON object. */
export function labelsJson(labels: Labels): string {
  if (labels.length === 0) return '{}';
  let json = '';
  for (let i = 0; i < labels.length; i += 2) {
    json += nameJson(labels[i] as string) + textJson(labels[i + 1] as string);
  }
  return `{${json.slice(1)}}`;
}
