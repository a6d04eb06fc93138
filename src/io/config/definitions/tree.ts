/**
 * Converts between the JSON of a definition and the tree of values that the `Reader` takes. It also looks up the JSON
 * Schemas ("forms") that apply at a path of the tree.
 *
 * A JSON string becomes a quoted YAML scalar, so an anchor, a tag or a merge key in it has no special meaning.
 */

import type { z } from 'zod';
import { isObject } from '#base/lib/text/json-values.ts';
import { asObject, flag, integer, number } from '#base/schema/fields.ts';
import { jsonSchemaOf, type JsonSchema } from '#base/schema/json-schema.ts';
import { isFields, Scalar, type Path, type Value } from '#base/schema/tree.ts';
import { DEPTH_MAX } from '../compose.ts';
import { plainOf } from '../files/json.ts';
import { SECTIONS } from '../sections.ts';

/** Converts JSON to a tree. The caller must have validated `json` with {@link faultOfJson}. */
export function treeOf(json: unknown): Value {
  if (Array.isArray(json)) return json.map(treeOf);
  if (isObject(json)) return asObject(Object.entries(json).map(([k, v]) => [k, treeOf(v)]));
  if (typeof json === 'string') return new Scalar(json, false);
  return json === null ? null : new Scalar(JSON.stringify(json), true);
}

/**
 * Converts a tree to JSON. A scalar becomes a number or a boolean if its schema expects one. Otherwise it is converted
 * only if it would print exactly as it was written.
 */
export function typedValue(value: Value, forms: readonly JsonSchema[]): unknown {
  if (value === null) return null;
  if (isFields(value)) {
    return asObject(
      Object.entries(value).map(([key, each]) => [key, typedValue(each, formsBelow(forms, key))]),
    );
  }
  if (!(value instanceof Scalar))
    return value.map((item) => typedValue(item, formsBelow(forms, null)));
  for (const { type = [] } of forms) {
    const read = readerOf(type)?.safeParse(value);
    if (read?.success === true) return read.data;
  }
  return plainOf(value);
}

/**
 * Returns the parser for a scalar whose schema allows `types`, or null for a string. A schema that allows both `number`
 * and `boolean` describes a string.
 */
function readerOf(types: readonly string[]): z.ZodType | null {
  if (types.includes('integer')) return integer;
  if (types.includes('number')) return types.includes('boolean') ? null : number;
  return types.includes('boolean') ? flag : null;
}

/**
 * The maximum depth of a definition. It is below the limit of a file, because there the item is nested in a section and
 * a list.
 */
const ITEM_DEPTH_MAX = DEPTH_MAX - 4;

/**
 * Returns the path and the problem of the first value that a configuration file could not hold. Returns null if there
 * is no such value.
 */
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

/** Returns the alternative schemas that an item of `section` may match. */
export function formsOf(section: string): readonly JsonSchema[] {
  const schemas: Readonly<Record<string, z.ZodType>> = SECTIONS;
  const schema = schemas[section];
  const forms =
    formsBySection.get(section) ??
    (schema === undefined ? [] : formsBelow([jsonSchemaOf(schema)], null));
  formsBySection.set(section, forms);
  return forms;
}

/**
 * Given the alternative schemas of a value, returns the schemas of its field `key`. If `key` is null, returns the
 * schemas of its list items.
 */
export function formsBelow(
  forms: readonly JsonSchema[],
  key: string | null,
): readonly JsonSchema[] {
  return forms.flatMap(alternatives).flatMap(({ additionalProperties, items, properties = {} }) => {
    const ofKey =
      key !== null && Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    const form = key === null ? items : ofKey;
    return form === undefined || form === false ? [] : alternatives(form);
  });
}

const ROUTE = jsonSchemaOf(SECTIONS.route);

function alternatives(form: JsonSchema): readonly JsonSchema[] {
  // The only `$ref` in the schemas is the one for child routes.
  if ('$ref' in form) return [ROUTE];
  return form.anyOf?.flatMap(alternatives) ?? [form];
}
