/**
 * Decides which masks have a tag in an export that did not ask for tags. A person's channels of one type often differ
 * only in their secrets, and only a tag can tell such channels apart. Every other mask stays plain, so that one search
 * finds all copies of a shared token.
 */

import { isObject } from './json-values.ts';

/** `plain` and `tagged` are the JSON of one person, with plain masks and with tagged masks. */
export function withNeededTags(plain: string, tagged: string): string {
  const [person, withTags] = [JSON.parse(plain), JSON.parse(tagged)] as Record<string, unknown>[];
  const entries = Object.entries(person ?? {}).map(([key, value]) => {
    const channels = withTags?.[key];
    if (!Array.isArray(value) || !Array.isArray(channels)) return [key, value];
    return [key, value.map((channel, i) => merged(channel, channels[i], channels))];
  });
  return JSON.stringify(Object.fromEntries(entries));
}

/** `rivals` are the tagged values that all channels of the list have at the same key. */
function merged(plain: unknown, tagged: unknown, rivals: readonly unknown[]): unknown {
  if (!isObject(plain) || !isObject(tagged)) {
    const own = JSON.stringify(tagged);
    return rivals.every((rival) => JSON.stringify(rival) === own) ? plain : tagged;
  }
  const rivalsAt = (key: string): readonly unknown[] =>
    rivals.map((rival) => (isObject(rival) ? rival[key] : undefined));
  return Object.fromEntries(
    Object.entries(plain).map(([key, value]) => [key, merged(value, tagged[key], rivalsAt(key))]),
  );
}
