/**
 * Returns the items of a configuration file as JSON, in the form in which they were written, for the API that lists
 * definitions. Also masks the secrets in definitions of the API.
 *
 * Secrets are masked as in the redacted text of the file. A scalar becomes a number or a boolean only if its key
 * expects one, or if it would print exactly as it was written. So no label or token is altered.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import type { WrittenDefinition, WrittenDefinitions } from '#base/ports/definitions.ts';
import { asObject } from '#base/schema/fields.ts';
import type { JsonSchema } from '#base/schema/json-schema.ts';
import {
  scalarText,
  isFields,
  Scalar,
  type Fields,
  type Path,
  type Value,
} from '#base/schema/tree.ts';
import { DEFINITION_KINDS, KINDS, type DefinitionKind } from '#commands/config/definitions.ts';
import { labelsFrom, labelsText } from '#commands/labels.ts';
import { parseYaml } from '../files/yaml.ts';
import { isPlainTopic, SECRET, withoutUrlSecrets } from '../redact.ts';
import { isSecret, keysOfItem } from '../secret-keys.ts';
import { SecretMasker } from '../secret-masker.ts';
import { taggedMaskIn, withoutTags, withTags } from './tags.ts';
import { formsBelow, formsOf, treeOf, typedValue } from './tree.ts';

/** Returns the items of each kind. `source` must be a valid configuration. */
export function writtenDefinitions(source: string): WrittenDefinitions {
  const { root } = parseYaml(source, { ignoresLater: () => true });
  const sections: Fields = isFields(root) ? root : {};
  const hidden = new SecretMasker(secretsIn(sections, [], false));
  const of = (section: string): readonly WrittenDefinition[] => {
    const items = sections[section];
    if (!Array.isArray(items)) return [];
    const forms = formsOf(section);
    return items.filter(isFields).map((item) => {
      const name = scalarText(item['name']);
      const keys = keysOfItem([section], name);
      const shown = shownValue(item, { keys, forms, hidden, isHidden: false }) as object;
      const json = JSON.stringify({ ...shown, name });
      return { name, json, plainKey: section === 'checks' ? plainKeyOf(item) : null };
    });
  };
  const byKind = Object.fromEntries(DEFINITION_KINDS.map((kind) => [kind, of(kind)]));
  return {
    ...(byKind as WrittenDefinitions),
    time_intervals: [...of('mute_time_intervals'), ...of('time_intervals')],
  };
}

/** Returns the JSON of a definition of the API with its secrets masked. With `tagKey`, the masks have tags. */
export function shownDefinition(kind: DefinitionKind, text: string, tagKey?: string): string {
  if (!hasSecrets(kind)) return text;
  const stored: unknown = JSON.parse(text);
  const shown = hiddenValue(kind, stored);
  return JSON.stringify(tagKey === undefined ? shown : withTags(shown, stored, tagKey));
}

/**
 * Returns whether a kind of definition can have secrets. The other kinds are never masked: their strings
 * appear in alerts or views anyway, and a masked item could not be copied into the file.
 */
export function hasSecrets(kind: DefinitionKind): boolean {
  return KINDS[kind].secrets !== 'none';
}

/** Keys whose values are never masked, because other definitions or alerts show them anyway. */
const PUBLIC_KEYS: readonly unknown[] = [
  'name',
  'team',
  'fallback',
  'routes',
  'labels',
  'mapping',
  'severity',
];

/** Returns a copy of a definition of the API in which each secret is replaced with `<secret>`. */
export function hiddenValue(kind: DefinitionKind, json: unknown): unknown {
  if (!hasSecrets(kind)) return json;
  return masked(json, [kind], new SecretMasker(secretsIn(treeOf(json), [kind], false)));
}

/**
 * Masks the secrets of a parsed file by the rules of {@link hiddenValue}. Unlike the redacted text, the result keeps all keys,
 * names and matchers, even if a secret is the same word. So two masked files differ wherever their routing differs.
 */
export function maskedSections(sections: Fields): Fields {
  return masked(
    sections,
    [],
    new SecretMasker(secretsIn(sections, [], false, isPlainTopic)),
  ) as Fields;
}

/** The sections that have no secrets, besides some kinds of definitions. */
const PUBLIC_SECTIONS = ['route', 'inhibit_rules', 'mute_time_intervals', 'delivery_failures'];

/** Annotations are never public, because one may quote a secret, such as the URL of a heartbeat. */
function isPublic([section = '', key]: readonly string[]): boolean {
  if (key === undefined || key === 'annotations') return false;
  return (
    PUBLIC_KEYS.includes(key) ||
    PUBLIC_SECTIONS.includes(section) ||
    DEFINITION_KINDS.some((kind) => kind === section && !hasSecrets(kind))
  );
}

/** Masks the secrets in JSON or parsed YAML. `masker` finds the repetitions of secrets under other keys. */
function masked(
  value: unknown,
  keys: readonly string[],
  masker: SecretMasker,
  isHidden = false,
): unknown {
  if (value === null || value === '' || isPublic(keys)) return value;
  if (value instanceof Scalar) {
    const text = masked(value.text, keys, masker, isHidden) as string;
    return text === value.text ? value : new Scalar(text, false);
  }
  if (Array.isArray(value)) return value.map((item) => masked(item, keys, masker, isHidden));
  if (isObject(value)) {
    const { name } = value;
    const ownKeys = keysOfItem(keys, name instanceof Scalar ? name.text : name);
    return asObject(
      Object.entries(value).map(([key, each]) => {
        const inner = [...ownKeys, key];
        return [key, masked(each, inner, masker, isHidden || isSecret(inner))];
      }),
    );
  }
  if (isHidden) return SECRET;
  if (typeof value !== 'string') return value;
  return masker.replace(withoutUrlSecrets(value, SECRET), SECRET);
}

/**
 * Returns whether `text`, at `path` of an item, has `<secret>` in a place where a secret belongs. Elsewhere `<secret>`
 * is ordinary text.
 */
export function isMasked(section: string, path: Path, text: string): boolean {
  if (taggedMaskIn(text) !== undefined) return isMasked(section, path, withoutTags(text));
  if (!text.includes(SECRET) || section === 'checks') return false;
  const keys = [section, ...path.filter((step) => typeof step === 'string')];
  if (PUBLIC_KEYS.includes(keys[1])) return false;
  if (keys.some((_, i) => isSecret(keys.slice(0, i + 1)))) return true;
  return withoutUrlSecrets(text, '').split(SECRET).length < text.split(SECRET).length;
}

function secretsIn(
  value: Value,
  keys: readonly string[],
  isHidden: boolean,
  skips?: typeof isPlainTopic,
): readonly string[] {
  if (value === null) return [];
  if (value instanceof Scalar)
    return isHidden && skips?.(keys, value.text) !== true ? [value.text] : [];
  if (!isFields(value)) return value.flatMap((item) => secretsIn(item, keys, isHidden, skips));
  const ownKeys = keysOfItem(keys, scalarText(value['name']));
  return Object.entries(value).flatMap(([key, each]) =>
    secretsIn(each, [...ownKeys, key], isHidden || isSecret([...ownKeys, key]), skips),
  );
}

interface Place {
  readonly keys: readonly string[];
  /** The alternative schemas that the value may match. */
  readonly forms: readonly JsonSchema[];
  readonly hidden: SecretMasker;
  /** True if the value is a secret, or is nested in a secret. */
  readonly isHidden: boolean;
}

function shownValue(value: Value, place: Place): unknown {
  if (value === null) return null;
  if (value instanceof Scalar) return shownScalar(value, place);
  if (!isFields(value)) {
    const inner = { ...place, forms: formsBelow(place.forms, null) };
    return value.map((item) => shownValue(item, inner));
  }
  return asObject(
    Object.entries(value).map(([key, each]) => {
      const keys = [...place.keys, key];
      const isHidden = place.isHidden || isSecret(keys);
      return [
        key,
        shownValue(each, { ...place, keys, forms: formsBelow(place.forms, key), isHidden }),
      ];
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
