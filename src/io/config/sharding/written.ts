/**
 * Lookups in a parsed file that never fail. A value of the wrong type counts as empty, because the readers of the
 * sections report such values.
 */

import { asObject } from '#base/schema/fields.ts';
import { scalarText, isFields, type Fields, type Value } from '#base/schema/tree.ts';

export function fieldsOf(value: Value | undefined): Fields {
  return isFields(value) ? value : {};
}

export function itemsOf(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}

export function withoutKey(fields: Fields, key: string): Fields {
  return asObject(Object.entries(fields).filter(([each]) => each !== key));
}

/** Returns the series patterns of a check: its `series`, or the pattern of each named input. */
export function patternsOf({ series }: Fields): readonly string[] {
  return isFields(series) ? Object.values(series).map(scalarText) : [scalarText(series)];
}
