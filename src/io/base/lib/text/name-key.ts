/** Decides which names read the same. The result depends on the Unicode version of Node.js, so the fold must not use it. */

/**
 * Returns a text that is equal for names which differ only in capitals, in the encoding or width of their letters, in
 * invisible characters, or in spaces at their ends. Accents count, so `Omer` and `Ömer` are two names.
 */
export function nameKey(name: string): string {
  const visible = name.replace(/\p{Default_Ignorable_Code_Point}/gu, '').normalize('NFKC');
  // The way through capitals also equates `ß` with `ss`, and the two forms of the Greek sigma.
  const lower = visible.toLowerCase().toUpperCase().toLowerCase();
  // The Turkish `İ` has become an `i` with a second dot.
  return lower.replaceAll('i\u0307', 'i').normalize().trim();
}
