/**
 * Replaces the secrets of a proposal with the secrets that are in force at the same places. A plan or what-if that
 * compared the two would tell a client with only the scope `what-if` whether its guess of a secret is right.
 *
 * Never print the result, not even redacted: redaction masks every repetition of a secret, and so would mark a right guess.
 */

import { asObject } from '#base/schema/fields.ts';
import { GLOBAL_DEFAULTS } from '#base/schema/global.ts';
import { isFields, Scalar, type Fields } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { nameOf, sectionsOf, textOf } from '#config/config-difference.ts';
import { maskedSections } from '#config/definitions/written.ts';
import { idsOf, isListOfMaps } from '#config/rebase.ts';
import { SECRET } from '#config/redact.ts';
import { isSecret } from '#config/secret-keys.ts';
import { labelHash } from '#fold/alerting/notifications/label-hash.ts';
import { ChangeRefused } from '#replay/what-if/changes.ts';
import { withSections } from './file-edits.ts';
import { withKeysOf } from './recorded-files.ts';
import { renamesBetween, withKeptItems, type Rename } from './renames.ts';

/** Parsed YAML or plain JSON, and the same value with its secrets masked. */
export type Masked = readonly [value: unknown, masked: unknown];

/** The keys that lead to a value. Each item of a list adds its name or its position, as a list of one element. */
type Place = readonly (string | readonly [string])[];

/** The end of the refusal of a proposal that is valid only with the client's own secrets. */
export const NOT_VALID_WITH_SECRETS =
  'is valid with its own secrets, but not with the secrets in force, which are used in their place (hint: to replay with your own secrets, run tocsin what-if on a data directory)';

/**
 * Returns a file of the client with the secrets of `inForce`. The client's hashes of the keys in files are dropped too.
 * `base` is the client's previous file, which shows what is renamed. Throws `ChangeRefused` if the result is not valid.
 */
export function withSecretsOf(sent: ApplyConfig, inForce: ApplyConfig, base?: string): ApplyConfig {
  const own = sectionsOf(sent.source);
  const renames = base === undefined ? [] : renamesBetween(sectionsOf(base), own);
  const sections = sectionsWithSecretsOf(own, sectionsOf(inForce.source), renames);
  const read = withSections(
    { ...sent, config: { ...sent.config, intakes: [], heartbeats: [] } },
    sections,
  );
  if (read === null) throw new ChangeRefused(`${sent.origin} ${NOT_VALID_WITH_SECRETS}`);
  return withKeysOf(read, inForce);
}

/** Returns a note for each item that counts as new, although it may be a renamed item. */
export function notesOnPossibleRenames(sent: ApplyConfig, inForce: ApplyConfig): readonly string[] {
  const [before, after] = [inForce, sent].map(({ source }) =>
    maskedSections(sectionsOf(source)),
  ) as [Fields, Fields];
  return renamesBetween(before, after)
    .filter(({ item }) => textOf(item).includes(SECRET))
    .map(
      ({ from, kind, to }) =>
        `if ${kind}/${to} is ${kind}/${from} under a new name, give the previous file with --base; without that file, the plan treats it as a new item with new secrets`,
    );
}

export function sectionsWithSecretsOf(
  own: Fields,
  inForce: Fields,
  renames: readonly Rename[],
): Fields {
  const masked = (sections: Fields): Masked => [sections, maskedSections(sections)];
  return withSecretsInForce(masked(own), masked(withKeptItems(inForce, own, renames))) as Fields;
}

/** Items of lists are paired by their masked forms, so no secret decides what is paired. A new secret gets a stand-in. */
export function withSecretsInForce(
  [own, masked]: Masked,
  [inForce, shown]: Masked,
  place: Place = [],
): unknown {
  if (isFields(own) && isFields(masked)) {
    const valueAt = (key: string): unknown => {
      const known = [child(inForce, key), child(shown, key)] as const;
      return withSecretsInForce([own[key], masked[key]], known, [...place, key]);
    };
    return asObject(Object.keys(own).map((key) => [key, valueAt(key)]));
  }
  if (isListOfMaps(own) && isListOfMaps(masked)) {
    const ids = idsOf(masked, isListOfMaps(shown) ? shown : []);
    return own.map((item, i) => {
      const known = [child(inForce, ids[i] ?? -1), child(shown, ids[i] ?? -1)] as const;
      return withSecretsInForce([item, masked[i]], known, [...place, [nameOf(item) ?? `${i}`]]);
    });
  }
  const asOwn = (text: string): unknown => (own instanceof Scalar ? new Scalar(text, false) : text);
  // Some settings of Slack are valid only with the URL of its API, which is no secret.
  if (isMask(masked) && isSlackApi(own) && !isSlackApi(inForce))
    return asOwn(GLOBAL_DEFAULTS.slack_app_url);
  if (masked !== undefined && textOf(masked) === textOf(shown)) return inForce;
  const standIn = isMask(masked) ? standInAt(place) : null;
  return standIn === null ? own : asOwn(standIn);
}

/**
 * The fold compares URLs, topics and keys to recognize a renamed or repeated item. For such a secret, returns a valid value
 * that equals no other secret, so that the comparison reveals nothing. Otherwise returns null.
 */
function standInAt(place: Place): string | null {
  const keys = place.filter((step) => typeof step === 'string');
  const path = keys.join('.');
  if (!isSecret(keys) || !/(?:url|\.topic|_key|^\w+\.key)$/.test(path)) return null;
  const text = `new-secret-${labelHash(place.flat())}`;
  return path.endsWith('url') ? `https://new.invalid/${text}` : text;
}

function child(value: unknown, step: number | string): unknown {
  if (Array.isArray(value)) return typeof step === 'number' ? value[step] : undefined;
  return isFields(value) && Object.hasOwn(value, step) ? value[step] : undefined;
}

const isSlackApi = (value: unknown): boolean =>
  String(value instanceof Scalar ? value.text : value).endsWith('/chat.postMessage');

const isMask = (value: unknown): boolean => textOf(value) === textOf(SECRET);
