/**
 * The hash function for string keys. It determines the page of each row, so it is part of the snapshot format and must
 * not change.
 */

/** Returns the 32-bit FNV-1a hash of the string's UTF-16 code units. */
export function textHash(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}
