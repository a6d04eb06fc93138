/** An item of the configuration as JSON. A scalar is a number or a boolean where its key takes one, as in the file. */

import type { z } from 'zod';
import type { DefinitionKind } from '../../api/definitions.ts';
import { below, formsOf } from '../../config/definitions/tree.ts';
import { plainOf } from '../../config/files/json.ts';
import { asObject, flag, integer, number } from '../../schema/fields.ts';
import type { JsonSchema } from '../../schema/json-schema.ts';
import { isFields, Scalar, type Fields, type Value } from '../../schema/tree.ts';

export function typedItem(kind: DefinitionKind, item: Fields): Record<string, unknown> {
  return typed(item, formsOf(kind)) as Record<string, unknown>;
}

function typed(value: Value, forms: readonly JsonSchema[]): unknown {
  if (value === null) return null;
  if (isFields(value)) {
    return asObject(
      Object.entries(value).map(([key, each]) => [key, typed(each, below(forms, key))]),
    );
  }
  if (!(value instanceof Scalar)) return value.map((item) => typed(item, below(forms, null)));
  for (const { type = [] } of forms) {
    const read = readerOf(type)?.safeParse(value);
    if (read?.success === true) return read.data;
  }
  return plainOf(value);
}

function readerOf(types: readonly string[]): z.ZodType | null {
  if (types.includes('integer')) return integer;
  if (types.includes('number')) return types.includes('boolean') ? null : number;
  return types.includes('boolean') ? flag : null;
}
