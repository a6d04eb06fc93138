/** The order in which Tocsin sorts strings. */

/** Compares by UTF-16 code units, as `<` does. Unlike `localeCompare`, it gives the same order on every machine. */
export function compareStrings(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
