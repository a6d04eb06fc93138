/**
 * Accounts for every field of a vendor's item. A field is either in the reader's schema, or listed as harmless, or
 * reported. The report calls an item exact only if the item has no note, so no setting is lost in silence.
 */

import { z } from 'zod';
import { isObject } from '#base/lib/text/json-values.ts';
import type { AddNote } from './notes.ts';
import { innermostIssue } from './source/response.ts';

export interface Audited {
  /** What the vendor calls the item, with its article, such as "a route". */
  readonly title: string;
  /** The paths of the fields that have a value, and are neither in the schema nor harmless. */
  readonly unknownFields: readonly string[];
  /** The paths of the fields whose values do not fit the schema. The item was read as if these fields were absent. */
  readonly misshapenFields: readonly string[];
}

/** An item with more misshapen fields counts as unreadable. Each such field costs another pass over the item. */
const MISSHAPEN_MAX = 16;

/** The fields that only identify or describe an item, at every vendor. */
const DESCRIPTIVE = 'id type name description created_at updated_at createdAt updatedAt';

/**
 * Returns a schema that reads an item like `schema`, and also lists the fields that it could not read.
 *
 * `harmless` has the names of the fields that change nothing about who is paged or told, separated by white space. These
 * names apply at any depth. Everything inside a `z.looseObject` is harmless too. If one of the `identifying` fields is
 * misshapen, the whole item does not fit.
 */
export function audited<T extends object>(
  title: string,
  schema: z.ZodType<T>,
  harmless = '',
  identifying: readonly string[] = ['id'],
): z.ZodType<T & Audited> {
  const ignored = new Set(`${DESCRIPTIVE} ${harmless}`.split(/\s+/));
  return z.unknown().transform((given, context) => {
    const misshapen: (readonly PropertyKey[])[] = [];
    for (let value = given; ;) {
      const parsed = schema.safeParse(value);
      if (parsed.success) {
        const unknownFields = [...new Set(unknownFieldsOf(schema, value, ignored))];
        return { ...parsed.data, title, unknownFields, misshapenFields: misshapen.map(fieldText) };
      }
      const issue = innermostIssue(parsed.error.issues[0] as z.core.$ZodIssue);
      const path = presentPartOf(issue.path, value);
      const isLost = path.length === 0 || identifying.includes(String(path[0]));
      if (isLost || misshapen.push(path) > MISSHAPEN_MAX) {
        context.addIssue({ code: 'custom', message: issue.message, path: [...issue.path] });
        return z.NEVER;
      }
      value = without(path, value);
    }
  });
}

/** Reports the fields of the items that the import has not translated. It never shows a value, which may be a secret. */
export function noteFields(note: AddNote, ...items: readonly (Audited | null | undefined)[]): void {
  for (const { misshapenFields, title, unknownFields } of items.flatMap((item) => item ?? [])) {
    const advice =
      'Look up its value in the saved answers. If it decides who is paged or told, set up the same in Tocsin.';
    for (const field of unknownFields)
      note('action', `The field "${field}" of ${title} is not translated. ${advice}`);
    for (const field of misshapenFields)
      note(
        'action',
        `The field "${field}" of ${title} has an unexpected form, and is left out. ${advice}`,
      );
  }
}

function unknownFieldsOf(
  schema: z.core.$ZodType,
  value: unknown,
  harmless: ReadonlySet<string>,
): string[] {
  const within = (inner: z.core.$ZodType | undefined, part = value): string[] =>
    inner === undefined ? [] : unknownFieldsOf(inner, part, harmless);
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable)
    return within(schema.unwrap());
  if (schema instanceof z.ZodPipe) return within(schema.in);
  if (schema instanceof z.ZodUnion)
    return within(schema.options.find((option) => z.safeParse(option, value).success));
  if (schema instanceof z.ZodArray && Array.isArray(value))
    return value.flatMap((item: unknown) => within(schema.element, item ?? null));
  if (!(schema instanceof z.ZodObject) || schema.def.catchall || !isObject(value)) return [];
  return Object.entries(value).flatMap(([name, part]) => {
    if (Object.hasOwn(schema.shape, name))
      return within(schema.shape[name], part).map((field) => `${name}.${field}`);
    // A switch of the item itself is remarkable only if it is off.
    const isSet = name === 'enabled' || name === 'active' ? part === false : hasValue(part);
    return isSet && !harmless.has(name) ? [name] : [];
  });
}

/** Whether a field sets anything. Null, false, 0, an empty text and a setting that is turned off set nothing. */
export function hasValue(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0;
  if (!isObject(value)) return Boolean(value);
  return value['enabled'] !== false && Object.values(value).some(hasValue);
}

function fieldText(path: readonly PropertyKey[]): string {
  return path.filter((step) => typeof step === 'string').join('.');
}

/** Returns the longest beginning of `path` that exists in `value`. So a missing field leads to the object that lacks it. */
function presentPartOf([step, ...rest]: readonly PropertyKey[], value: unknown): PropertyKey[] {
  if (step === undefined || typeof value !== 'object' || value === null) return [];
  return Object.hasOwn(value, step) ? [step, ...presentPartOf(rest, Reflect.get(value, step))] : [];
}

/** Returns a copy of `value` without the field or the list item at `path`, which must exist. */
function without([step, ...rest]: readonly PropertyKey[], value: unknown): unknown {
  const entries = Object.entries(value as object).flatMap(([key, part]: [string, unknown]) => {
    if (key !== String(step)) return [[key, part] as const];
    return rest.length === 0 ? [] : [[key, without(rest, part)] as const];
  });
  return Array.isArray(value) ? entries.map(([, part]) => part) : Object.fromEntries(entries);
}
