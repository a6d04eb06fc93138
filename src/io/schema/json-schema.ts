/**
 * The JSON Schema of each building block of `fields.ts`, from which `npm run docs` makes the schema
 * for editors.
 *
 * Promise: it accepts what the reader accepts. It checks keys and types alone, so it accepts more.
 */

import { z } from 'zod';

export interface JsonSchema {
  readonly type?: readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | false;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  /** The mark of a secret. */
  readonly writeOnly?: true;
  readonly [keyword: string]: unknown;
}

/** Zod passes an entry on to what a refinement makes of the schema. */
const forms = z.registry<{ readonly form: unknown }>();

/** Declares what `schema` takes. `form` runs only when a JSON Schema is made. */
export function writtenAs<S extends z.ZodType>(schema: S, form: () => JsonSchema): S {
  forms.add(schema, { form });
  return schema;
}

/** What `schema` takes, as a YAML 1.2 parser reads it; `{}` for any value. */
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

/** The reader takes `5` and `true` as text where it expects text. */
export const TEXT: JsonSchema = { type: ['string', 'number', 'boolean'] };

/** Text that matches one of `patterns`; editors show `message` for other text. */
export function matching(patterns: readonly RegExp[], message: string): JsonSchema {
  return { pattern: patterns.map(({ source }) => source).join('|'), patternErrorMessage: message };
}
