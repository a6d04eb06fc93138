/**
 * Replaces the secrets of a proposal with the secrets that are in force at the same places. A plan or what-if that
 * compared the two would tell a client with only the scope `what-if` whether its guess of a secret is right.
 *
 * Never print the result, not even redacted: redaction masks every repetition of a secret, and so would mark a right guess.
 */

import { asObject } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { sectionsOf, textOf } from '#config/config-difference.ts';
import { yamlText } from '#config/definitions/yaml-text.ts';
import { idsOf, isListOfMaps } from '#config/rebase.ts';
import { redactSecrets, SECRET } from '#config/redact.ts';
import { withIntakeKeysOf } from '#replay/what-if/second-fold/intakes.ts';
import { withSections } from './file-edits.ts';

/** Parsed YAML or plain JSON, and the same value with its secrets masked. */
export type Masked = readonly [value: unknown, masked: unknown];

/** Stands for the ntfy topic of a new channel. The warning about moved topics would otherwise compare that topic. */
const NEW_TOPIC = 'topic-of-a-new-channel';

/** Returns a file of the client with the secrets of `inForce`. The client's hashes of the keys in files are dropped too. */
export function withSecretsOf(sent: ApplyConfig, inForce: ApplyConfig): ApplyConfig {
  const sections = sectionsWithSecretsOf(sectionsOf(sent.source), sectionsOf(inForce.source));
  const withoutKeys = { ...sent, config: { ...sent.config, intakes: [] } };
  return withKeysOf(withSections(withoutKeys, sections) ?? sent, inForce);
}

/** Gives each heartbeat and intake whose `key_file` was not read the key that it has now. */
export function withKeysOf(command: ApplyConfig, { config: inForce }: ApplyConfig): ApplyConfig {
  const keys = new Map(inForce.heartbeats?.map(({ keyHash, name }) => [name, keyHash]));
  const heartbeats = command.config.heartbeats?.map((each) => ({
    ...each,
    keyHash: each.keyHash || (keys.get(each.name) ?? ''),
  }));
  const config = withIntakeKeysOf(command.config, inForce);
  return { ...command, config: { ...config, ...(heartbeats && { heartbeats }) } };
}

export function sectionsWithSecretsOf(own: Fields, inForce: Fields): Fields {
  const masked = (sections: Fields): Masked => [sections, redactedSections(sections)];
  return withSecretsInForce(masked(own), masked(inForce)) as Fields;
}

export function redactedSections(sections: Fields): Fields {
  return sectionsOf(redactSecrets(yamlText(sections)));
}

/** Items of lists are paired by their masked forms, so no secret decides what is paired. A new secret stays as it is. */
export function withSecretsInForce([own, masked]: Masked, [inForce, shown]: Masked): unknown {
  if (masked !== undefined && textOf(masked) === textOf(shown)) return inForce;
  if (isFields(own) && isFields(masked)) {
    const valueAt = (key: string): unknown => {
      const known = [child(inForce, key), child(shown, key)] as const;
      const isNewTopic = key === 'topic' && isMask(masked[key]) && !isMask(known[1]);
      if (!isNewTopic) return withSecretsInForce([own[key], masked[key]], known);
      return own[key] instanceof Scalar ? new Scalar(NEW_TOPIC, false) : NEW_TOPIC;
    };
    return asObject(Object.keys(own).map((key) => [key, valueAt(key)]));
  }
  if (!isListOfMaps(own) || !isListOfMaps(masked)) return own;
  const ids = idsOf(masked, isListOfMaps(shown) ? shown : []);
  return own.map((item, i) => {
    const id = ids[i] ?? -1;
    return withSecretsInForce([item, masked[i]], [child(inForce, id), child(shown, id)]);
  });
}

function child(value: unknown, step: number | string): unknown {
  if (Array.isArray(value)) return typeof step === 'number' ? value[step] : undefined;
  return isFields(value) && Object.hasOwn(value, step) ? value[step] : undefined;
}

const isMask = (value: unknown): boolean => textOf(value) === textOf(SECRET);
