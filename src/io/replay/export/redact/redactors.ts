/**
 * Redacts a command or a row by a table that says what happens to each of its fields.
 *
 * The compiler requires an entry in that table for every field that can hold an arbitrary string, at any depth. So a new
 * field cannot reach a redacted export until somebody has decided to replace it, omit it or keep it. Numbers, booleans
 * and unions of fixed strings need no entry, and are copied.
 */

import type { Context } from './context.ts';

/** Returns the redacted form of a value. */
export type Redactor<Value, C = Context> = (value: Value, context: C) => Value;

/**
 * The table for one type. An entry is a function, which also gets the original object that has the field. If the field
 * holds an object or a list of objects, the entry can instead be the table for these objects.
 */
export type Redactors<Owner, C = Context> = {
  readonly [Field in keyof Owner as true extends HasString<Owner[Field]> ? Field : never]-?:
    | ((value: NonNullable<Owner[Field]>, context: C, owner: Owner) => Owner[Field])
    | NestedRedactors<NonNullable<Owner[Field]>, C>;
};

/** A string, and a map with arbitrary keys, have no fields that a table could name. They need a function. */
type NestedRedactors<Value, C> = [Value] extends [readonly (infer Item)[]]
  ? NestedRedactors<NonNullable<Item>, C>
  : number extends keyof Value
    ? never
    : string extends keyof Value
      ? never
      : Redactors<Value, C>;

/** Includes `true` if a value of the type can hold an arbitrary string, also as the key of a map. */
type HasString<Value> = string extends Value
  ? true
  : Value extends readonly (infer Item)[]
    ? HasString<Item>
    : Value extends ArrayBufferView
      ? false
      : Value extends object
        ? HasString<keyof Value | Value[keyof Value]>
        : false;

/**
 * Returns a redacted copy of an object. A field that is null or absent stays so. The fields are visited in the order of
 * the table, and this order decides the numbers of new pseudonyms.
 */
export function redact<Value, C>(
  value: Value,
  redactors: NoInfer<Redactors<Value, C>>,
  context: C,
): Value {
  return redactObject(value, redactors, context) as Value;
}

type FieldFunction = (value: unknown, context: unknown, owner: unknown) => unknown;

function redactObject(value: unknown, redactors: object, context: unknown): unknown {
  if (value === null) return null;
  if (Array.isArray(value)) return value.map((item) => redactObject(item, redactors, context));
  const copy: Record<string, unknown> = { ...(value as object) };
  for (const [field, redactor] of Object.entries(redactors) as [string, object][]) {
    const original = copy[field];
    if (original === undefined || original === null) continue;
    copy[field] =
      typeof redactor === 'function'
        ? (redactor as FieldFunction)(original, context, value)
        : redactObject(original, redactor, context);
    if (copy[field] === undefined) delete copy[field];
  }
  return copy;
}

/** Copies a string that reveals nothing, such as a random id. It does not accept objects, which can gain fields. */
export const keep = <Value extends string | readonly string[]>(value: Value): Value => value;

export const omit = (): undefined => undefined;
export const emptyString = (): string => '';
export const emptyList = (): readonly never[] => [];

/** Returns a redactor for a list of strings. */
export function each<C>(redactor: Redactor<string, C>): Redactor<readonly string[], C> {
  return (values, context) => values.map((value) => redactor(value, context));
}
