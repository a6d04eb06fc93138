/**
 * Escapes a series name so that it can be a single part of another name, which one `*` then matches. Different names
 * stay different.
 */

/** The escaped characters with their codes, in the order in which they are decoded. */
export const PART_ESCAPES = [
  ['.', '%2E'],
  [';', '%3B'],
  ['%', '%25'],
] as const;

export function asOnePart(name: string): string {
  return PART_ESCAPES.reduceRight((text, [char, code]) => text.replaceAll(char, code), name);
}

export function nameInPart(part: string): string {
  return PART_ESCAPES.reduce((text, [char, code]) => text.replaceAll(code, char), part);
}
