/**
 * A definition in JSON as the tree that the reader takes, and the schemas of the places in it.
 *
 * Promise: a JSON string is what a quoted scalar is in YAML, so that no anchor, tag or merge key in it has a meaning.
 */

import type { z } from 'zod';
import { asObject, flag, integer, number } from '../../schema/fields.ts';
import { jsonSchemaOf, type JsonSchema } from '../../schema/json-schema.ts';
import { isFields, Scalar, type Path, type Value } from '../../schema/tree.ts';
import { DEPTH_MAX } from '../compose.ts';
import { plainOf } from '../files/json.ts';
import { SECTIONS } from '../sections.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** `json` has no {@link faultOfJson}. */
export function treeOf(json: unknown): Value {
  if (Array.isArray(json)) return json.map(treeOf);
  if (isObject(json)) return asObject(Object.entries(json).map(([k, v]) => [k, treeOf(v)]));
  if (typeof json === 'string') return new Scalar(json, false);
  return json === null ? null : new Scalar(JSON.stringify(json), true);
}

/** A tree as JSON. A scalar is a number or a boolean where its key takes one, or where that prints as it was written. */
export function typedValue(value: Value, forms: readonly JsonSchema[]): unknown {
  if (value === null) return null;
  if (isFields(value)) {
    return asObject(
      Object.entries(value).map(([key, each]) => [key, typedValue(each, below(forms, key))]),
    );
  }
  if (!(value instanceof Scalar)) return value.map((item) => typedValue(item, below(forms, null)));
  for (const { type = [] } of forms) {
    const read = readerOf(type)?.safeParse(value);
    if (read?.success === true) return read.data;
  }
  return plainOf(value);
}

/** A form with both `number` and `boolean` is text. */
function readerOf(types: readonly string[]): z.ZodType | null {
  if (types.includes('integer')) return integer;
  if (types.includes('number')) return types.includes('boolean') ? null : number;
  return types.includes('boolean') ? flag : null;
}

/** In a file, an item stands below its section and the list. */
const ITEM_DEPTH_MAX = DEPTH_MAX - 4;

/** The first value that no file could hold. */
export function faultOfJson(
  json: unknown,
  path: Path = [],
): { readonly path: Path; readonly message: string } | null {
  if (path.length > ITEM_DEPTH_MAX) {
    return { path: path.slice(0, 1), message: `values are nested over ${ITEM_DEPTH_MAX} deep` };
  }
  if (typeof json === 'number' && !Number.isFinite(json)) return { path, message: 'is too large' };
  if ([json, path.at(-1)].some((text) => typeof text === 'string' && !text.isWellFormed())) {
    return { path, message: 'has half of a surrogate pair' };
  }
  const inner = Array.isArray(json) ? json.entries() : Object.entries(isObject(json) ? json : {});
  for (const [step, each] of inner) {
    const fault = faultOfJson(each, [...path, step]);
    if (fault !== null) return fault;
  }
  return null;
}

const formsBySection = new Map<string, readonly JsonSchema[]>();

/** The forms that an item of a section may have. */
export function formsOf(section: string): readonly JsonSchema[] {
  const schemas: Readonly<Record<string, z.ZodType>> = SECTIONS;
  const schema = schemas[section];
  const forms =
    formsBySection.get(section) ??
    (schema === undefined ? [] : below([jsonSchemaOf(schema)], null));
  formsBySection.set(section, forms);
  return forms;
}

/** The forms of the value of a key, or with null of an item. */
export function below(forms: readonly JsonSchema[], key: string | null): readonly JsonSchema[] {
  return forms.flatMap(alternatives).flatMap(({ additionalProperties, items, properties = {} }) => {
    const ofKey =
      key !== null && Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    const form = key === null ? items : ofKey;
    return form === undefined || form === false ? [] : alternatives(form);
  });
}

const ROUTE = jsonSchemaOf(SECTIONS.route);

function alternatives(form: JsonSchema): readonly JsonSchema[] {
  // Only child routes refer to another schema.
  if ('$ref' in form) return [ROUTE];
  return form.anyOf?.flatMap(alternatives) ?? [form];
}
