/** The hash that spreads keys. It decides the page of a row, so it is a part of the snapshot format. */

/** 32-bit FNV-1a over the UTF-16 units. */
export function textHash(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}
