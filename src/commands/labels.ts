/**
 * A label set is a flat list `[name, value, name, value, …]`, sorted by name. No name occurs twice and no value is
 * empty, because an empty value means an absent label, as in Prometheus. Annotations use the same list, but may have
 * empty values, which receivers can see.
 *
 * Equal label sets are equal lists, so they have the same hash everywhere. A list is used instead of an object so that
 * a label named `__proto__` needs no special handling.
 */

import { LIMITS } from './limits.ts';
import { rethrowWithin, MalformedCommand, text, type Schema } from './schema.ts';

export type Labels = readonly string[];

type LabelPair = readonly [name: string, value: string];

/** Returns a label set from pairs in any order. If a name occurs twice, the later pair wins. */
export function labelsFrom(pairs: Iterable<LabelPair>): Labels {
  return labelsFromList(flatList(pairs));
}

/** Like {@link labelsFrom}, but keeps pairs whose value is empty. */
export function annotationsFrom(pairs: Iterable<LabelPair>): Labels {
  return annotationsFromList(flatList(pairs));
}

/**
 * Returns a label set from a list `[name, value, …]` in any order. A list that is already a valid label set is not
 * copied.
 */
export function labelsFromList(list: readonly string[]): Labels {
  return isInOrder(list, false) ? list : sortedList(list, false);
}

/** Like {@link labelsFromList}, but keeps pairs whose value is empty. */
export function annotationsFromList(list: readonly string[]): Labels {
  return isInOrder(list, true) ? list : sortedList(list, true);
}

/**
 * Returns whether a list is already a valid label set. It usually is, because most senders are written in Go, which
 * sorts the keys of a map in JSON.
 */
function isInOrder(list: readonly string[], allowsEmpty: boolean): boolean {
  for (let i = 0; i < list.length; i += 2) {
    if (list[i + 1] === '' && !allowsEmpty) return false;
    if (i > 0 && byCodePoint(list[i - 2] as string, list[i] as string) >= 0) return false;
  }
  return true;
}

function flatList(pairs: Iterable<LabelPair>): readonly string[] {
  const list: string[] = [];
  for (const [name, value] of pairs) list.push(name, value);
  return list;
}

function sortedList(list: readonly string[], keepsEmpty: boolean): Labels {
  const byName = new Map(labelPairs(list));
  const names = [...byName.keys()].filter((name) => keepsEmpty || byName.get(name) !== '');
  return names.sort(byCodePoint).flatMap((name) => [name, byName.get(name) as string]);
}

/** Returns the label set with one label added or replaced. An empty value removes the label. */
export function withLabel(labels: Labels, name: string, value: string): Labels {
  let i = 0;
  while (i < labels.length && byCodePoint(labels[i] as string, name) < 0) i += 2;
  const replaced = labels[i] === name ? 2 : 0;
  return value === '' ? labels.toSpliced(i, replaced) : labels.toSpliced(i, replaced, name, value);
}

/** Returns the value of a label, or the empty string if the label is absent. */
export function labelValue(labels: Labels, name: string): string {
  for (let i = 0; i < labels.length; i += 2) {
    if (labels[i] === name) return labels[i + 1] as string;
  }
  return '';
}

/** Yields each name with its value. Every name has a value, because the schema rejects a list of odd length. */
export function* labelPairs(labels: Labels): Generator<readonly [string, string]> {
  for (let i = 0; i < labels.length; i += 2) yield [labels[i] as string, labels[i + 1] as string];
}

/** Formats a label set as Prometheus does: `{a="1", b="2"}`. */
export function labelsText(labels: Labels): string {
  const parts = [...labelPairs(labels)].map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `{${parts.join(', ')}}`;
}

/** Returns the total length of all names and values, in UTF-16 code units. */
export function textLengthOf(list: Labels): number {
  let length = 0;
  for (const part of list) length += part.length;
  return length;
}

export function sameLabels(a: Labels, b: Labels): boolean {
  return a.length === b.length && a.every((part, i) => part === b[i]);
}

/**
 * Returns the fingerprint of a label set as 16 hexadecimal digits. It is the 64-bit FNV-1a hash of name, 0xFF, value,
 * 0xFF for each label in order. This equals `LabelSet.Fingerprint` of Prometheus, so tools that compare fingerprints
 * find the same values.
 *
 * The 64 bits are kept in two 32-bit halves, because a JavaScript number holds only 53 bits and BigInt is twenty times
 * slower.
 */
export function fingerprint(labels: Labels): string {
  let low = 0x84222325 | 0;
  let high = 0xcbf29ce4 | 0;
  for (const part of labels) {
    let bytes: Uint8Array | null = null;
    let { length } = part;
    for (let i = 0; i <= length; i++) {
      let byte = i === length ? 0xff : bytes === null ? part.charCodeAt(i) : (bytes[i] as number);
      if (byte >= 0x80 && bytes === null && i < length) {
        // Switch to the UTF-8 bytes. The string was ASCII so far, so the index `i` stays valid.
        bytes = encoder.encode(part);
        ({ length } = bytes);
        byte = bytes[i] as number;
      }
      low ^= byte;
      // The prime is 2^40 + 0x1b3; `carry` is the part of low × 0x1b3 above 32 bits.
      const carry = ((low >>> 16) * 0x1b3 + (((low & 0xffff) * 0x1b3) >>> 16)) >>> 16;
      high = (Math.imul(high, 0x1b3) + carry + (low << 8)) | 0;
      low = Math.imul(low, 0x1b3);
    }
  }
  return fingerprintText(high, low);
}

/** Formats the upper and lower 32 bits of a fingerprint as 16 hexadecimal digits. */
export function fingerprintText(high: number, low: number): string {
  // One call builds the whole string, because joining several strings takes six times as long.
  return String.fromCharCode(
    digit(high, 28),
    digit(high, 24),
    digit(high, 20),
    digit(high, 16),
    digit(high, 12),
    digit(high, 8),
    digit(high, 4),
    digit(high, 0),
    digit(low, 28),
    digit(low, 24),
    digit(low, 20),
    digit(low, 16),
    digit(low, 12),
    digit(low, 8),
    digit(low, 4),
    digit(low, 0),
  );
}

export const labelsSchema: Schema<Labels> = {
  encode: (value, where) => checkedLabels(value, where, false),
  decode: (wire, where) => checkedLabels(wire, where, false),
};

/** Annotations are stored like labels, except that empty values are allowed. */
export const annotationsSchema: Schema<Labels> = {
  encode: (value, where) => checkedLabels(value, where, true),
  decode: (wire, where) => checkedLabels(wire, where, true),
};

const nameSchema = text(LIMITS.labelName);
const valueSchema = text(LIMITS.labelValue);

function checkedLabels(value: unknown, where: string, allowsEmpty: boolean): Labels {
  if (!Array.isArray(value) || value.length % 2 !== 0) {
    throw new MalformedCommand(where, 'is not a list of names and values');
  }
  if (value.length > 2 * LIMITS.labelsPerAlert) {
    throw new MalformedCommand(where, `has over ${LIMITS.labelsPerAlert} labels`);
  }
  let previous: string | null = null;
  for (let i = 0; i < value.length; i += 2) {
    const name = nameSchema.decode(value[i], where);
    if (name === '') throw new MalformedCommand(where, 'has a label without a name');
    try {
      if (valueSchema.decode(value[i + 1], '') === '' && !allowsEmpty) {
        throw new MalformedCommand('', 'is empty: leave the label out');
      }
    } catch (error) {
      rethrowWithin(error, `${where}.${name}`);
    }
    if (previous !== null && byCodePoint(previous, name) >= 0) {
      throw new MalformedCommand(where, 'is not sorted by name, or has a name twice');
    }
    previous = name;
  }
  return value as readonly string[];
}

/**
 * Compares strings by code point. This is the order of their UTF-8 bytes, which Go uses and on which the fingerprint
 * depends. The operator `<` differs: it compares UTF-16 units, and so sorts an emoji before U+FFFD.
 */
export function byCodePoint(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const unit = a.charCodeAt(i);
    const other = b.charCodeAt(i);
    if (unit !== other) return codePointRank(unit) - codePointRank(other);
  }
  return a.length - b.length;
}

/** Ranks surrogates after all other UTF-16 units, because they encode the highest code points. */
function codePointRank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}

const encoder = new TextEncoder();

/** Returns the character code of the hexadecimal digit for the four bits of `limb` that start at `bit`. */
function digit(limb: number, bit: number): number {
  const value = (limb >>> bit) & 0xf;
  return value < 10 ? 0x30 + value : 0x57 + value;
}
