/**
 * The items of the sections of a configuration that the API lists, each as it was written, in JSON.
 *
 * Promise: secrets are hidden as in the text of the file. A scalar is a number or a boolean where its key takes one, or
 * where that prints as it was written, so that no label or token is changed.
 */

import type { z } from 'zod';
import { labelsFrom, labelsText } from '../../commands/labels.ts';
import type { WrittenDefinition, WrittenDefinitions } from '../ports/definitions.ts';
import { asObject, flag, integer, number } from '../schema/fields.ts';
import { jsonSchemaOf, type JsonSchema } from '../schema/json-schema.ts';
import { isFields, Scalar, type Fields, type Value } from '../schema/tree.ts';
import { plainOf } from './files/json.ts';
import { parseYaml } from './files/yaml.ts';
import { HiddenTexts } from './hidden-texts.ts';
import { isSecret, SECRET, withoutUrlSecrets } from './redact.ts';
import { SECTIONS } from './sections.ts';

const ROUTE = jsonSchemaOf(SECTIONS.route);

/** `source` has been accepted by the reader. */
export function writtenDefinitions(source: string): WrittenDefinitions {
  const { root } = parseYaml(source);
  const sections: Fields = isFields(root) ? root : {};
  const hidden = new HiddenTexts(secretsIn(sections, [], false));
  const schemas: Readonly<Record<string, z.ZodType>> = SECTIONS;
  const of = (section: string): readonly WrittenDefinition[] => {
    const [items, schema] = [sections[section], schemas[section]];
    if (!Array.isArray(items) || schema === undefined) return [];
    const forms = below([jsonSchemaOf(schema)], null);
    return items.filter(isFields).map((item) => {
      const name = textOf(item['name']);
      const shown = shownValue(item, { keys: [section], forms, hidden, isHidden: false }) as object;
      const json = JSON.stringify({ ...shown, name });
      return { name, json, plainKey: section === 'checks' ? plainKeyOf(item) : null };
    });
  };
  return {
    checks: of('checks'),
    heartbeats: of('heartbeats'),
    monitors: of('monitors'),
    receivers: of('receivers'),
    time_intervals: [...of('mute_time_intervals'), ...of('time_intervals')],
  };
}

/** A check has no secret, and its inputs and levels may have any name, such as `tokens`. */
function isSecretAt(keys: readonly string[]): boolean {
  return keys[0] !== 'checks' && isSecret(keys);
}

function secretsIn(value: Value, keys: readonly string[], isHidden: boolean): readonly string[] {
  if (value === null) return [];
  if (value instanceof Scalar) return isHidden ? [value.text] : [];
  if (!isFields(value)) return value.flatMap((item) => secretsIn(item, keys, isHidden));
  return Object.entries(value).flatMap(([key, each]) =>
    secretsIn(each, [...keys, key], isHidden || isSecretAt([...keys, key])),
  );
}

interface Place {
  readonly keys: readonly string[];
  /** The forms that a value may have here. */
  readonly forms: readonly JsonSchema[];
  readonly hidden: HiddenTexts;
  /** Whether it is, or is part of, a secret. */
  readonly isHidden: boolean;
}

function shownValue(value: Value, place: Place): unknown {
  if (value === null) return null;
  if (value instanceof Scalar) return shownScalar(value, place);
  if (!isFields(value)) {
    const inner = { ...place, forms: below(place.forms, null) };
    return value.map((item) => shownValue(item, inner));
  }
  return asObject(
    Object.entries(value).map(([key, each]) => {
      const keys = [...place.keys, key];
      const isHidden = place.isHidden || isSecretAt(keys);
      return [key, shownValue(each, { ...place, keys, forms: below(place.forms, key), isHidden })];
    }),
  );
}

function shownScalar(scalar: Scalar, { forms, hidden, isHidden }: Place): unknown {
  if (isHidden && scalar.text !== '') return SECRET;
  const text = hidden.replace(withoutUrlSecrets(scalar.text, SECRET), SECRET);
  if (text !== scalar.text) return text;
  for (const { type = [] } of forms) {
    const read = readerOf(type)?.safeParse(scalar);
    if (read?.success === true) return read.data;
  }
  return plainOf(scalar);
}

/** A form with both `number` and `boolean` is text. */
function readerOf(types: readonly string[]): z.ZodType | null {
  if (types.includes('integer')) return integer;
  if (types.includes('number')) return types.includes('boolean') ? null : number;
  return types.includes('boolean') ? flag : null;
}

/** The forms of the value of a key, or with null of an item. */
function below(forms: readonly JsonSchema[], key: string | null): readonly JsonSchema[] {
  return forms.flatMap(alternatives).flatMap(({ additionalProperties, items, properties = {} }) => {
    const ofKey =
      key !== null && Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    const form = key === null ? items : ofKey;
    return form === undefined || form === false ? [] : alternatives(form);
  });
}

function alternatives(form: JsonSchema): readonly JsonSchema[] {
  // Only child routes refer to another schema.
  if ('$ref' in form) return [ROUTE];
  return form.anyOf?.flatMap(alternatives) ?? [form];
}

function plainKeyOf(check: Fields): string | null {
  if (['series', 'above', 'below', 'outside'].some((key) => isFields(check[key]))) return null;
  const { labels, name, severity } = check;
  const pairs = Object.entries({
    ...(isFields(labels) ? labels : {}),
    ...(severity instanceof Scalar ? { severity } : {}),
    alertname: name,
  });
  return labelsText(labelsFrom(pairs.map(([label, value]) => [label, textOf(value)])));
}

function textOf(value: Value | undefined): string {
  return value instanceof Scalar ? value.text : '';
}
