/**
 * Recognizes secrets under keys that users choose themselves, such as `api_key` in the details of a message. No schema
 * marks such a key, so only its name can show that it holds a secret.
 */

export const SECRET_NAME =
  /(^|_|-)(password|passwd|secrets?|tokens?|token_id|credentials|key|api_?key|webhook_url)$/i;

/**
 * Returns the values under secret-looking keys in the maps of an integration's settings. A template is not treated as a
 * secret, because it prints parts of alerts.
 */
export function secretsInMaps(settings: object): readonly string[] {
  return Object.values(settings).flatMap((value) => secretsIn(value));
}

function secretsIn(tree: unknown): readonly string[] {
  if (typeof tree !== 'object' || tree === null) return [];
  return Object.entries(tree).flatMap(([key, value]) => {
    if (typeof value !== 'string') return secretsIn(value);
    return SECRET_NAME.test(key) && !value.includes('{{') ? [value] : [];
  });
}
