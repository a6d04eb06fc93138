/**
 * Writes JSON byte for byte as Go does, so that a receiver gets what Alertmanager would send. `<`, `>` and `&` are
 * escaped, the keys of a map are sorted, and the document ends with a line break.
 *
 * A plain object stands for a Go struct: its keys keep their order, and a key with the value undefined is omitted. A
 * `Map` or a result of {@link goMap} stands for a Go map, whose keys are sorted.
 */

import { byCodePoint } from '#commands/labels.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** Returns the JSON document, including the final line break. */
export function goJson(value: unknown): string {
  return `${valueText(value)}\n`;
}

/** How many characters are collected before they are encoded into a buffer. */
const PIECE_LENGTH = 64 * 1024;

/**
 * Encodes a struct that has the members of `before`, then a long list, then the members that `after` returns. Yields
 * after each item.
 *
 * The document is never held as one string, because escapes can make it six times as large as its values, and it may
 * not fit into the heap. The list ends early if `mayGrow` returns false. `after` gets the number of items that were
 * written.
 */
export function* goJsonWithList(
  before: object,
  [name, items]: readonly [name: string, items: Iterable<unknown>],
  after: (count: number) => object,
  mayGrow: (bytes: number) => boolean,
): Interruptible<Buffer> {
  const pieces: Buffer[] = [];
  let text = `${valueText(before).slice(0, -1)},${stringText(name)}:[`;
  let count = 0;
  let bytes = 0;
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
  return pieces.length === 0 ? last : yield* concatPieces([...pieces, last]);
}

function* concatPieces(pieces: readonly Buffer[]): Interruptible<Buffer> {
  const whole = Buffer.allocUnsafe(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    at += piece.copy(whole, at);
    yield;
  }
  return whole;
}

/** Returns the value, or undefined if Go's `omitempty` would omit it. */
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

/** Formats a time as Go does: RFC 3339 in UTC, without trailing zeros in the fraction. 0 becomes Go's zero time. */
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

/** Wraps an object so that it is written as a Go map, with sorted keys. */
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
  // Check the order first: labels are already sorted, and `sort` would allocate anyway.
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

/** Matches a string that needs no escaping. This is the fast path for nearly all names and values. */
const PLAIN = /^[ !#-%'-;=?-[\]-~]*$/;
const ESCAPED = /[<>&\u2028\u2029]/g;
