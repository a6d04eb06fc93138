/** Decodes the HTML entities that error pages and e-mail templates commonly have. */

const ENTITIES: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&quot;': '"',
  '&#34;': '"',
  '&#x27;': "'",
  '&#39;': "'",
  '&#039;': "'",
  '&#43;': '+',
  '&lt;': '<',
  '&gt;': '>',
  '&nbsp;': ' ',
};

/** Replaces each known entity with its character. Any other entity stays as it is. */
export function withoutEntities(text: string): string {
  return text.replaceAll(/&#?\w{2,4};/g, (entity) => ENTITIES[entity] ?? entity);
}
