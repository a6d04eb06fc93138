/**
 * Attaches a JSON Schema to each building block of `fields.ts`. `npm run docs` assembles the schema for editors from
 * them.
 *
 * The JSON Schema accepts everything that the configuration reader accepts. It checks only keys and types, so it also
 * accepts some invalid files.
 */

import { z } from 'zod';

export interface JsonSchema {
  readonly type?: readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | false;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  /** Marks the value as a secret. */
  readonly writeOnly?: true;
  readonly [keyword: string]: unknown;
}

/** Holds the JSON Schema of each zod schema. Zod also finds the entry for a schema that is derived by a refinement. */
const forms = z.registry<{ readonly form: unknown }>();

/**
 * Declares the JSON Schema of the input of `schema`, and returns `schema`. `form` is called only when the JSON Schema
 * is needed.
 */
export function writtenAs<S extends z.ZodType>(schema: S, form: () => JsonSchema): S {
  forms.add(schema, { form });
  return schema;
}

/** Returns the JSON Schema of the input of `schema`, as a YAML 1.2 parser sees that input. `{}` allows any value. */
export function jsonSchemaOf(schema: z.core.$ZodType): JsonSchema {
  const known = forms.get(schema);
  if (known !== undefined) return (known.form as () => JsonSchema)();
  if (!(schema instanceof z.ZodPipe)) return {};
  return { ...jsonSchemaOf(schema.out), ...jsonSchemaOf(schema.in) };
}

export function orNull(form: JsonSchema): JsonSchema {
  if (form.enum !== undefined) return { ...form, enum: [...form.enum, null] };
  if (form.anyOf !== undefined) return { ...form, anyOf: [...form.anyOf, { type: ['null'] }] };
  return form.type === undefined ? form : { ...form, type: [...new Set([...form.type, 'null'])] };
}

/** The JSON Schema of a string. The configuration reader also accepts `5` or `true` where it expects a string. */
export const TEXT: JsonSchema = { type: ['string', 'number', 'boolean'] };

/** Returns the keywords for a string that must match one of `patterns`. Editors show `message` if it does not. */
export function matching(patterns: readonly RegExp[], message: string): JsonSchema {
  return { pattern: patterns.map(({ source }) => source).join('|'), patternErrorMessage: message };
}
