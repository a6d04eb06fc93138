/**
 * The built-in functions of Go templates. `and` and `or` are not here: operands.ts implements them, because they
 * evaluate their arguments lazily. Pure.
 */

import { byBytes, bytesOf, isAscii, textOfBytes } from '../bytes.ts';
import { escapeHtml, escapeJs, escapeQuery } from '../quoting.ts';
import { comparedKind, isStruct, isTrue, lengthOf, scalarOf, typeName, UINT8 } from '../types.ts';
import {
  GoList,
  GoMap,
  GoNamed,
  GoStruct,
  GoTime,
  textArgument,
  type GoFunction,
  type GoRun,
  type GoValue,
} from '../values.ts';
import { sprint, sprintf, sprintln } from './printf.ts';

export const BUILTINS: Readonly<Record<string, GoFunction>> = {
  not: { parameters: ['value'], call: ([value = null]) => !isTrue(value) },
  len: { parameters: ['value'], call: ([value = null], run) => length(value, run) },
  index: { parameters: ['value'], rest: 'value', call: index },
  slice: { parameters: ['value'], rest: 'value', call: slice },
  call: { parameters: ['value'], rest: 'value', call: ([value = null]) => refuseCall(value) },
  print: { parameters: [], rest: 'any', call: (values, run) => sprint(values, run) },
  println: { parameters: [], rest: 'any', call: (values, run) => sprintln(values, run) },
  printf: {
    parameters: ['string'],
    rest: 'any',
    call: ([format, ...values], run) => sprintf(textArgument(format), values, run),
  },
  html: escaper(escapeHtml),
  js: escaper(escapeJs),
  urlquery: escaper(escapeQuery),
  eq: {
    parameters: ['value'],
    rest: 'value',
    call: ([first = null, ...others], run) => {
      if (others.length === 0) throw new Error('missing argument for comparison');
      return others.some((other) => {
        spendOnComparison(first, other, run);
        return isEqual(first, other);
      });
    },
  },
  ne: comparison((a, b) => !isEqual(a, b)),
  lt: comparison(isLess),
  le: comparison((a, b) => isLess(a, b) || isEqual(a, b)),
  gt: comparison((a, b) => !isLess(a, b) && !isEqual(a, b)),
  ge: comparison((a, b) => !isLess(a, b)),
};

function comparison(compare: (a: GoValue, b: GoValue) => boolean): GoFunction {
  return {
    parameters: ['value', 'value'],
    call: ([a = null, b = null], run) => {
      spendOnComparison(a, b, run);
      return compare(a, b);
    },
  };
}

/** Comparing strings is charged one step for this many characters. */
const COMPARED_PER_STEP = 64;

function spendOnComparison(a: GoValue, b: GoValue, run: GoRun): void {
  const text = scalarOf(a);
  const other = scalarOf(b);
  if (typeof text !== 'string' || typeof other !== 'string') return;
  run.spend(Math.min(text.length, other.length) / COMPARED_PER_STEP);
}

/** The cost in steps of escaping one character, in the worst case. */
const ESCAPE_STEPS = 2;

function escaper(escape: (text: string) => string): GoFunction {
  return {
    parameters: [],
    rest: 'any',
    call: (values, run) => {
      const [only] = values;
      const text =
        values.length === 1 && typeof only === 'string'
          ? only
          : sprint(
              values.map((value) => value ?? '<no value>'),
              run,
            );
      run.spend(text.length * ESCAPE_STEPS);
      return escape(text);
    },
  };
}

function length(value: GoValue, run: GoRun): bigint {
  if (value === null) throw new Error('len of nil pointer');
  if (typeof value === 'string') run.spend(value.length / 16);
  const count = lengthOf(value);
  if (count === null) throw new Error(`len of type ${typeName(value)}`);
  if (value instanceof GoMap) run.spend(count / 8);
  return BigInt(count);
}

function refuseCall(value: GoValue): never {
  throw new Error(value === null ? 'call of nil' : `non-function of type ${typeName(value)}`);
}

function index([value = null, ...indexes]: readonly GoValue[], run: GoRun): GoValue {
  if (value === null) throw new Error('index of untyped nil');
  let item: GoValue = value;
  for (const at of indexes) item = elementOf(item, at, run);
  return item;
}

function elementOf(item: GoValue, at: GoValue, run: GoRun): GoValue {
  if (item === null) throw new Error('index of nil pointer');
  if (item instanceof GoMap) {
    if (at === null) throw new Error('value is nil; should be of type string');
    if (typeof at !== 'string') {
      throw new Error(`value has type ${typeName(at)}; should be string`);
    }
    return Object.hasOwn(item.entries, at) ? (item.entries[at] ?? null) : item.type.missing;
  }
  const text = scalarOf(item);
  if (typeof text === 'string') {
    const bytes = asBytes(text, run);
    const byte = bytes[position(at, bytes.length - 1)] ?? 0;
    return new GoNamed(UINT8, BigInt(byte));
  }
  if (item instanceof GoList) return item.items[position(at, item.items.length - 1)] ?? null;
  throw new Error(`can't index item of type ${typeName(item)}`);
}

function position(at: GoValue, most: number): number {
  const number = scalarOf(at);
  if (at === null) throw new Error('cannot index slice/array with nil');
  if (typeof number !== 'bigint') {
    throw new Error(`cannot index slice/array with type ${typeName(at)}`);
  }
  if (number < 0n || number > BigInt(most)) throw new Error(`index out of range: ${number}`);
  return Number(number);
}

function slice([value = null, ...indexes]: readonly GoValue[], run: GoRun): GoValue {
  if (value === null) throw new Error('slice of untyped nil');
  if (indexes.length > 3) throw new Error(`too many slice indexes: ${indexes.length}`);
  const text = scalarOf(value);
  if (typeof text === 'string') {
    if (indexes.length === 3) throw new Error('cannot 3-index slice a string');
    const bytes = asBytes(text, run);
    const [from, to] = bounds(indexes, bytes.length);
    const part = isAscii(text) ? text.slice(from, to) : textOfBytes(bytes.subarray(from, to));
    return value instanceof GoNamed ? new GoNamed(value.type, part) : part;
  }
  if (!(value instanceof GoList)) throw new Error(`can't slice item of type ${typeName(value)}`);
  const [from, to] = bounds(indexes, value.items.length);
  run.spend(to - from);
  return new GoList(value.type, value.items.slice(from, to));
}

function bounds(indexes: readonly GoValue[], length: number): readonly [number, number] {
  const [from = 0, to = length, most = length] = indexes.map((at) => position(at, length));
  if (from > to) throw new Error(`invalid slice index: ${from} > ${to}`);
  if (to > most) throw new Error(`invalid slice index: ${to} > ${most}`);
  return [from, to];
}

function asBytes(text: string, run: GoRun): Uint8Array {
  run.spend(text.length / 4);
  return bytesOf(text);
}

function isEqual(a: GoValue, b: GoValue): boolean {
  const kind = comparedKind(a);
  const other = comparedKind(b);
  const isWhole = /int/.test(kind) && /int/.test(other);
  if (kind !== other && !isWhole) {
    if (a === null || b === null) return false;
    throw new Error(`incompatible types for comparison: ${typeName(a)} and ${typeName(b)}`);
  }
  if (kind !== 'other') return scalarOf(a) === scalarOf(b);
  if (a === null || b === null) return a === b;
  if (a instanceof GoTime && b instanceof GoTime) {
    return a.seconds === b.seconds && a.nanoseconds === b.nanoseconds && a.zone === b.zone;
  }
  if (isStruct(a) !== isStruct(b)) {
    throw new Error(`non-comparable types ${typeName(a)} and ${typeName(b)}`);
  }
  return sameFields(a, b);
}

/** Compares two structs field by field. As in Go, this throws if a field is a list or a map. */
function sameFields(a: GoValue, b: GoValue): boolean {
  if (!(a instanceof GoStruct) || !(b instanceof GoStruct)) {
    throw new Error(`non-comparable type ${typeName(a)}`);
  }
  if (a.type !== b.type) return false;
  return a.type.fields.every((name) => isEqual(a.fields[name] ?? null, b.fields[name] ?? null));
}

function isLess(a: GoValue, b: GoValue): boolean {
  const kind = comparedKind(a);
  const other = comparedKind(b);
  if (kind === 'other' || other === 'other' || kind === 'bool') {
    if (kind === 'bool' && other !== 'bool' && other !== 'other') {
      throw new Error(`incompatible types for comparison: ${typeName(a)} and ${typeName(b)}`);
    }
    throw new Error('invalid type for comparison');
  }
  if (kind !== other && !(/int/.test(kind) && /int/.test(other))) {
    throw new Error(`incompatible types for comparison: ${typeName(a)} and ${typeName(b)}`);
  }
  const x = scalarOf(a);
  const y = scalarOf(b);
  if (typeof x === 'string' && typeof y === 'string') return byBytes(x, y) < 0;
  return Number.isNaN(x) || Number.isNaN(y) ? false : (x as number) < (y as number);
}
