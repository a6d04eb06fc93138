/**
 * The items of the sections of a configuration that the API lists, each as it was written, in JSON.
 *
 * Promise: secrets are hidden as in the text of the file. A scalar is a number or a boolean where its key takes one, or
 * where that prints as it was written, so that no label or token is changed.
 */

import type { DefinitionKind } from '../../../commands/definitions.ts';
import { labelsFrom, labelsText } from '../../../commands/labels.ts';
import type { WrittenDefinition, WrittenDefinitions } from '../../ports/definitions.ts';
import { asObject } from '../../schema/fields.ts';
import type { JsonSchema } from '../../schema/json-schema.ts';
import {
  scalarText,
  isFields,
  Scalar,
  type Fields,
  type Path,
  type Value,
} from '../../schema/tree.ts';
import { below, formsOf, isObject, treeOf, typedValue } from './tree.ts';
import { parseYaml } from '../files/yaml.ts';
import { HiddenTexts } from '../hidden-texts.ts';
import { SECRET, withoutUrlSecrets } from '../redact.ts';
import { isSecret } from '../secret-keys.ts';

/** `source` has been accepted by the reader. */
export function writtenDefinitions(source: string): WrittenDefinitions {
  const { root } = parseYaml(source, { ignoresLater: () => true });
  const sections: Fields = isFields(root) ? root : {};
  const hidden = new HiddenTexts(secretsIn(sections, [], false));
  const of = (section: string): readonly WrittenDefinition[] => {
    const items = sections[section];
    if (!Array.isArray(items)) return [];
    const forms = formsOf(section);
    return items.filter(isFields).map((item) => {
      const name = scalarText(item['name']);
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

/** The JSON of a definition of the API without its secrets. */
export function shownDefinition(kind: DefinitionKind, text: string): string {
  return hasSecrets(kind) ? JSON.stringify(hiddenValue(kind, JSON.parse(text))) : text;
}

/** All texts of the other kinds appear in alerts, and one that is changed would not move into the file. */
function hasSecrets(kind: DefinitionKind): boolean {
  return kind !== 'checks' && kind !== 'time_intervals';
}

/** Keys whose texts other definitions or alerts repeat. */
const PUBLIC_KEYS: readonly unknown[] = ['name', 'fallback', 'routes', 'labels', 'severity'];

/** A definition of the API with the same structure, and `<secret>` for each secret. */
export function hiddenValue(kind: DefinitionKind, json: unknown): unknown {
  if (!hasSecrets(kind)) return json;
  const hidden = new HiddenTexts(secretsIn(treeOf(json), [kind], false));
  const shown = (value: unknown, keys: readonly string[], isHidden: boolean): unknown => {
    if (value === null || value === '' || PUBLIC_KEYS.includes(keys[1])) return value;
    if (Array.isArray(value)) return value.map((item) => shown(item, keys, isHidden));
    if (isObject(value)) {
      return asObject(
        Object.entries(value).map(([key, each]) => {
          const inner = [...keys, key];
          return [key, shown(each, inner, isHidden || isSecret(inner))];
        }),
      );
    }
    if (isHidden) return SECRET;
    if (typeof value !== 'string') return value;
    return hidden.replace(withoutUrlSecrets(value, SECRET), SECRET);
  };
  return shown(json, [kind], false);
}

/** Whether `<secret>` in a text at this path of an item stands for a secret, and is not just text. */
export function isMasked(section: string, path: Path, text: string): boolean {
  if (!text.includes(SECRET) || section === 'checks') return false;
  const keys = [section, ...path.filter((step) => typeof step === 'string')];
  if (PUBLIC_KEYS.includes(keys[1])) return false;
  if (keys.some((_, i) => isSecret(keys.slice(0, i + 1)))) return true;
  return withoutUrlSecrets(text, '').split(SECRET).length < text.split(SECRET).length;
}

function secretsIn(value: Value, keys: readonly string[], isHidden: boolean): readonly string[] {
  if (value === null) return [];
  if (value instanceof Scalar) return isHidden ? [value.text] : [];
  if (!isFields(value)) return value.flatMap((item) => secretsIn(item, keys, isHidden));
  return Object.entries(value).flatMap(([key, each]) =>
    secretsIn(each, [...keys, key], isHidden || isSecret([...keys, key])),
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
      const isHidden = place.isHidden || isSecret(keys);
      return [key, shownValue(each, { ...place, keys, forms: below(place.forms, key), isHidden })];
    }),
  );
}

function shownScalar(scalar: Scalar, { forms, hidden, isHidden }: Place): unknown {
  if (isHidden && scalar.text !== '') return SECRET;
  const text = hidden.replace(withoutUrlSecrets(scalar.text, SECRET), SECRET);
  if (text !== scalar.text) return text;
  return typedValue(scalar, forms);
}

function plainKeyOf(check: Fields): string | null {
  if (['series', 'above', 'below', 'outside'].some((key) => isFields(check[key]))) return null;
  const { labels, name, severity } = check;
  const pairs = Object.entries({
    ...(isFields(labels) ? labels : {}),
    ...(severity instanceof Scalar ? { severity } : {}),
    alertname: name,
  });
  return labelsText(labelsFrom(pairs.map(([label, value]) => [label, scalarText(value)])));
}
