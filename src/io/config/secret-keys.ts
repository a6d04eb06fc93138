/**
 * Which keys of a configuration hold secrets.
 *
 * Promise: the schemas decide for every key that they name, by the mark of `secret` in `schema/fields.ts`. Only a key that a
 * user has chosen, such as the name of a header, is judged by its name.
 */

import { jsonSchemaOf, type JsonSchema } from '../schema/json-schema.ts';
import { SECRET_NAME } from '../schema/secret-names.ts';
import { below } from './definitions/tree.ts';
import { SECTIONS } from './sections.ts';

/** Headers whose values are secrets. */
const SECRET_HEADER = /auth(?!or\b)|cookie|token|secret|key|password|signature/i;

/** Maps whose values appear in alerts: a label called `key` is not a secret. */
const PUBLIC_MAPS = /^((external_)?labels|annotations|match|match_re|(source|target)_match(_re)?)$/;

/** A place in the schemas. A list has the place of its items. */
interface Place {
  readonly isSecret: boolean;
  /** The keys that the schemas name here. */
  readonly named: ReadonlyMap<string, () => Place>;
}

let top: Place | undefined;

/** Whether the value at this path of keys is a secret. The path begins with a section, and has no list positions. */
export function isSecret(path: readonly string[]): boolean {
  top ??= topPlace();
  const keys = path.filter((key) => key !== '<<');
  let [place, lastNamed]: [Place, Place] = [top, top];
  let isNamed = false;
  for (const key of keys) {
    const next = place.named.get(key)?.();
    isNamed = next !== undefined;
    if (place.named.size > 0) lastNamed = place;
    place = next ?? UNKNOWN;
  }
  return isNamed ? place.isSecret : looksSecret(keys, lastNamed);
}

/** `around` is the nearest map above the key whose keys a schema names. */
function looksSecret(keys: readonly string[], around: Place): boolean {
  const [key = '', parent = ''] = keys.toReversed();
  // The inputs and levels of a check may have any name, such as `tokens`.
  if (keys[0] === 'checks' || keys.slice(0, -1).some((each) => PUBLIC_MAPS.test(each)))
    return false;
  if (SECRET_NAME.test(key) || parent === 'proxy_connect_header') return true;
  if (parent.endsWith('headers')) return SECRET_HEADER.test(key);
  return around.named.get(key)?.().isSecret === true;
}

const UNKNOWN: Place = { isSecret: false, named: new Map() };

function topPlace(): Place {
  const sections = Object.entries(SECTIONS).map(
    ([key, each]) => [key, jsonSchemaOf(each)] as const,
  );
  return placeOf([{ properties: Object.fromEntries(sections) }]);
}

/** Places are made at their first use, because routes contain routes. */
function placeOf(own: readonly JsonSchema[]): Place {
  const forms = [...own, ...below(own, null)];
  const keys = forms.flatMap(({ properties = {} }) => Object.keys(properties));
  const named = keys.map((key) => {
    let place: Place | undefined;
    return [key, () => (place ??= placeOf(below(forms, key)))] as const;
  });
  return { isSecret: own.some(({ writeOnly }) => writeOnly), named: new Map(named) };
}
