/**
 * Replaces the secrets of a proposal with the secrets that are in force at the same places. A plan that compared the two
 * would tell a client with only the scope `what-if` whether its guess of a secret is right.
 *
 * Never print the result, not even redacted: redaction masks every repetition of a secret, and so would mark a right guess.
 */

import { asObject } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields } from '#base/schema/tree.ts';
import { sectionsOf, textOf } from '#config/config-difference.ts';
import { yamlText } from '#config/definitions/yaml-text.ts';
import { idsOf, isListOfMaps } from '#config/rebase.ts';
import { redactSecrets, SECRET } from '#config/redact.ts';

/** Parsed YAML or plain JSON, and the same value with its secrets masked. */
type Masked = readonly [value: unknown, masked: unknown];

/** Stands for the ntfy topic of a new channel. The warning about moved topics would otherwise compare that topic. */
const NEW_TOPIC = 'topic-of-a-new-channel';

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
