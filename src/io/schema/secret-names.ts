/** Keys that a user has chosen, such as `api_key` in the details of a message. Only their names can show that they hold a secret. */

export const SECRET_NAME =
  /(^|_|-)(password|passwd|secrets?|tokens?|token_id|credentials|key|api_?key|webhook_url)$/i;

/** The values under such names in the maps of an integration's settings. A template is no secret: it prints parts of alerts. */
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
