/**
 * Tagged masks, such as `<secret 3f9a1c07>`. The tag identifies one stored value, wherever its list item has moved and
 * whatever else has changed. A plain `<secret>` cannot say which of two channels it stands for.
 *
 * A tag is a hash with a key that only the cluster has, so a reader cannot use a tag to test guesses of the secret.
 */

import { createHmac } from 'node:crypto';
import { isObject } from '#base/lib/text/json-values.ts';
import { asObject } from '#base/schema/fields.ts';
import { SECRET } from '../redact.ts';

const TAG_DIGITS = 8;
/** This also matches a mask that an edit has damaged, so that such a mask is refused, and not stored as a secret. */
const TAGGED_MASK = /(?!<secret>)<(?:[Ss]ecret|SECRET) ?[0-9a-f]{0,16}\b>?/g;

/** Returns the first tagged mask in `text`, if there is one. */
export function taggedMaskIn(text: string): string | undefined {
  return text.match(TAGGED_MASK)?.[0];
}

/** Returns `text` with `<secret>` in place of each tagged mask. */
export function withoutTags(text: string): string {
  return text.replaceAll(TAGGED_MASK, SECRET);
}

/**
 * Adds a tag to each mask in `shown`, which is the definition `stored` with its secrets masked. The tag depends on the
 * keys that lead to the value, but not on list positions.
 */
export function withTags(shown: unknown, stored: unknown, tagKey: string): unknown {
  const tagged = (each: unknown, value: unknown, keys: readonly string[]): unknown => {
    const inner = (step: string | number): unknown => Reflect.get(value as object, step);
    if (Array.isArray(each)) return each.map((item, i) => tagged(item, inner(i), keys));
    if (isObject(each))
      return asObject(Object.entries(each).map(([k, v]) => [k, tagged(v, inner(k), [...keys, k])]));
    if (typeof each !== 'string' || each === value) return each;
    const hash = createHmac('sha256', tagKey).update(JSON.stringify(['mask', keys, value]));
    return each.replaceAll(SECRET, `<secret ${hash.digest('hex').slice(0, TAG_DIGITS)}>`);
  };
  return tagged(shown, stored, []);
}
