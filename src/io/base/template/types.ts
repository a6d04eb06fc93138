/** The types of Go's built-in values in templates, and operations on any value. Pure. */

import { byteLength } from './bytes.ts';
import {
  GoList,
  GoMap,
  GoNamed,
  GoStruct,
  GoTime,
  type GoFunction,
  type GoListType,
  type GoMapType,
  type GoType,
  type GoValue,
} from './values.ts';

const NO_METHODS: ReadonlyMap<string, GoFunction> = new Map();

export const STRINGS: GoListType = { name: '[]string', methods: NO_METHODS, element: 'string' };
export const ANY_LIST: GoListType = {
  name: '[]interface {}',
  methods: NO_METHODS,
  element: 'any',
};
export const ANY_MAP: GoMapType = {
  name: 'map[string]interface {}',
  methods: NO_METHODS,
  missing: null,
};
export const STRING_MAP: GoMapType = {
  name: 'map[string]string',
  methods: NO_METHODS,
  missing: '',
};
/** The type of one byte of a string, as `index` returns it. */
export const UINT8: GoType = { name: 'uint8', methods: NO_METHODS };
/**
 * The types of values that `safeHtml` and `safeUrl` have marked as trusted. HTML rendering does not escape them again.
 */
export const HTML: GoType = { name: 'template.HTML', methods: NO_METHODS };
export const URL: GoType = { name: 'template.URL', methods: NO_METHODS };

/** Returns a method that takes no arguments. */
export function getter(get: (self: GoValue) => GoValue): GoFunction {
  return { parameters: [], call: (_args, _run, self) => get(self) };
}

export function typeName(value: GoValue): string {
  switch (typeof value) {
    case 'boolean':
      return 'bool';
    case 'bigint':
      return 'int';
    case 'number':
      return 'float64';
    case 'string':
      return 'string';
    default:
      if (value === null) return '<nil>';
      return value instanceof GoTime ? 'time.Time' : value.type.name;
  }
}

/**
 * Returns whether `if`, `and` and `not` treat a value as true. Every value is true except the empty value of its type.
 */
export function isTrue(value: GoValue): boolean {
  if (typeof value !== 'object') return Boolean(value);
  if (value === null) return false;
  if (value instanceof GoList) return value.items.length > 0;
  if (value instanceof GoMap) return !isEmpty(value);
  return value instanceof GoNamed ? Boolean(value.value) : true;
}

function isEmpty({ entries }: GoMap): boolean {
  for (const key in entries) if (Object.hasOwn(entries, key)) return false;
  return true;
}

/** Returns the result of `len`, or null if the value has no length. */
export function lengthOf(value: GoValue): number | null {
  if (typeof value === 'string') return byteLength(value);
  if (value instanceof GoList) return value.items.length;
  if (value instanceof GoMap) return Object.keys(value.entries).length;
  return value instanceof GoNamed && typeof value.value === 'string'
    ? byteLength(value.value)
    : null;
}

/**
 * The kinds of values in a comparison. Go compares only values of the same kind, except that signed and unsigned
 * integers can be compared.
 */
export type ComparedKind = 'bool' | 'int' | 'uint' | 'float' | 'string' | 'other';

export function comparedKind(value: GoValue): ComparedKind {
  switch (typeof value) {
    case 'boolean':
      return 'bool';
    case 'bigint':
      return 'int';
    case 'number':
      return 'float';
    case 'string':
      return 'string';
    default:
      if (!(value instanceof GoNamed)) return 'other';
      if (typeof value.value === 'string') return 'string';
      return value.type === UINT8 ? 'uint' : 'int';
  }
}

/** Unwraps a value of a named type to its number or string. Returns any other value unchanged. */
export function scalarOf(value: GoValue): GoValue {
  return value instanceof GoNamed ? value.value : value;
}

export function isStruct(value: GoValue): value is GoStruct | GoTime {
  return value instanceof GoStruct || value instanceof GoTime;
}
