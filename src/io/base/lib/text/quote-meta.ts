/** Turns a text into a regular expression that matches this text. */

/** Escapes the same characters as Go's `regexp.QuoteMeta`. The result is valid both in RE2 and in JavaScript. */
export function quoteMeta(text: string): string {
  return text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&');
}
