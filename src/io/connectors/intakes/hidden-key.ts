/** Removes the key of an intake from a text. Some senders repeat their key, or their whole URL, in the body. */

/** What is shown in place of a key. */
export const HIDDEN_KEY = '<key>';

/**
 * Replaces the key where it stands as it is, escaped as in JSON, escaped as in a URL, or with the spaces that a form has
 * made of each `+`. An empty key hides nothing.
 */
export function withoutKey(text: string, key: string): string {
  if (key === '' || text.length < key.length) return text;
  const hidden = text.replaceAll(key, HIDDEN_KEY);
  if (/^[\w-]+$/.test(key)) return hidden;
  const inJson = JSON.stringify(key).slice(1, -1);
  return [inJson, encodeURIComponent(key.toWellFormed()), key.replaceAll('+', ' ')].reduce(
    (rest, spelling) => rest.replaceAll(spelling, HIDDEN_KEY),
    hidden,
  );
}
