/**
 * JSON in the bytes that Go writes, so that a receiver gets what Alertmanager sends: `<`, `>` and `&`
 * escaped, the keys of a map in the order of their bytes, one line break at the end.
 *
 * An object is a struct of Go: its keys are in the order of the source, and one whose value is undefined
 * is left out. A `Map` or a result of {@link goMap} is a map of Go, whose keys are sorted.
 */

import { byCodePoint } from '../../commands/labels.ts';
import type { Steps } from '../../projections/store/steps.ts';

/** The document with its line break. Pure. */
export function goJson(value: unknown): string {
  return `${valueText(value)}\n`;
}

/** Characters that are collected before they are encoded. */
const PIECE_LENGTH = 64 * 1024;

/**
 * The bytes of a struct with a long list between other members, in steps. The whole is never one
 * text: escapes can make it six times as large as its values, which may not fit into the heap.
 * The list ends early when `mayGrow` refuses its bytes so far; `after` gets the number of its items.
 */
export function* goJsonWithList(
  before: object,
  [name, items]: readonly [name: string, items: Iterable<unknown>],
  after: (count: number) => object,
  mayGrow: (bytes: number) => boolean,
): Steps<Buffer> {
  const pieces: Buffer[] = [];
  let text = `${valueText(before).slice(0, -1)},${stringText(name)}:[`;
  let [count, bytes] = [0, 0];
  for (const item of items) {
    text += (count++ === 0 ? '' : ',') + valueText(item);
    if (text.length >= PIECE_LENGTH) {
      const piece = Buffer.from(text);
      pieces.push(piece);
      text = '';
      bytes += piece.length;
      if (!mayGrow(bytes)) break;
    }
    yield;
  }
  const last = Buffer.from(`${text}],${goJson(after(count)).slice(1)}`);
  return pieces.length === 0 ? last : yield* joined([...pieces, last]);
}

function* joined(pieces: readonly Buffer[]): Steps<Buffer> {
  const whole = Buffer.allocUnsafe(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    at += piece.copy(whole, at);
    yield;
  }
  return whole;
}

/** The value, or undefined where Go leaves out a key with `omitempty`. */
export function unlessEmpty<T>(value: T): T | undefined {
  const isEmpty =
    value === '' ||
    value === 0 ||
    value === false ||
    value === null ||
    (Array.isArray(value) && value.length === 0) ||
    (value instanceof Map && value.size === 0);
  return isEmpty ? undefined : value;
}

/** RFC 3339 in UTC without zeros at the end of a second; epoch 0 is Go's zero time. */
export function goTime(atMs: number): string {
  if (atMs === 0) return '0001-01-01T00:00:00Z';
  const text = new Date(atMs).toISOString();
  return text.endsWith('0Z') ? text.replace(/\.?0*Z$/, 'Z') : text;
}

type Members = Readonly<Record<string, unknown>>;

class GoMap {
  readonly members: Members;

  constructor(members: Members) {
    this.members = members;
  }
}

/** A map of Go with the own entries of an object. */
export function goMap(members: Members): object {
  return new GoMap(members);
}

function valueText(value: unknown): string {
  if (typeof value === 'string') return stringText(value);
  if (typeof value === 'bigint') return value < 2n ** 64n ? String(value) : String(Number(value));
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(valueText).join(',')}]`;
  if (value instanceof GoMap) return mapText(value.members);
  if (value instanceof Map) return mapText(Object.fromEntries(value) as Members);
  return objectText(value as Members, Object.keys(value));
}

function mapText(members: Members): string {
  const keys = Object.keys(members);
  // Labels come in this order, and a sort allocates even then.
  const isInOrder = keys.every((key, i) => i === 0 || byCodePoint(keys[i - 1] as string, key) < 0);
  return objectText(members, isInOrder ? keys : keys.sort(byCodePoint));
}

function objectText(members: Members, keys: readonly string[]): string {
  let text = '';
  for (const key of keys) {
    const value = members[key];
    if (value === undefined) continue;
    text += `${text === '' ? '' : ','}${stringText(key)}:${valueText(value)}`;
  }
  return `{${text}}`;
}

function stringText(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`;
  return JSON.stringify(text.toWellFormed()).replace(ESCAPED, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

/** Nearly all names and values: printable ASCII without what is escaped. */
const PLAIN = /^[ !#-%'-;=?-[\]-~]*$/;
const ESCAPED = /[<>&\u2028\u2029]/g;
