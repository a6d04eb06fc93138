/**
 * Reads the fields of parsed JSON objects as Go's decoder does.
 *
 * Field names are case-insensitive, the last of several fields with the same name wins, and invalid Unicode becomes
 * U+FFFD.
 */

import { cutText } from '#base/lib/text/cut-labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Query } from './query.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** Maps each field name, and its lower-case form, to the properly spelled name. */
type FieldNames = ReadonlyMap<string, string>;

export function fieldNames(...names: readonly string[]): FieldNames {
  return new Map(names.flatMap((name) => [name, name.toLowerCase()].map((each) => [each, name])));
}

/** Returns the object with its known fields under their properly spelled names. Unknown fields keep their names. */
export function fieldsOf(posted: object, names: FieldNames): Fields {
  const fields = posted as Fields;
  const keys = Object.keys(fields);
  if (keys.every((key) => nameOf(key, names) === key)) return fields;
  return Object.fromEntries(keys.map((key) => [nameOf(key, names), fields[key]]));
}

function nameOf(key: string, names: FieldNames): string {
  return names.get(key) ?? names.get(key.toLowerCase()) ?? key;
}

/** Replaces invalid Unicode in a string with U+FFFD. Any other value is returned unchanged. */
export function wellFormed(value: unknown): unknown {
  return typeof value === 'string' ? value.toWellFormed() : value;
}

/** Reads a string field and truncates it to the limit. As in Go, an absent or null field is the empty string. */
export function textOf(name: string, value: unknown): Query<string> {
  const text = wellFormed(value) ?? '';
  if (typeof text === 'string') return { ok: true, value: cutText(text, LIMITS.labelValue) };
  return { ok: false, message: `${JSON.stringify(name)} is not a string` };
}
