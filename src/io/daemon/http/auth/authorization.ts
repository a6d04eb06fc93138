/** Reads the header `Authorization` of a request. */

/**
 * Splits an `Authorization` header into its scheme and its credentials.
 *
 * A single regular expression is avoided on purpose. Any unauthenticated client can send this header, and with
 * thousands of spaces the match would take a third of a second.
 */
export function schemeAndCredentials(header: string): readonly [string, string] {
  const text = header.trim();
  const end = text.search(/\s/);
  return end < 0 ? [text, ''] : [text.slice(0, end), text.slice(end).trim()];
}
