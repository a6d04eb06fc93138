/**
 * Words the error of `JSON.parse`. For most errors, Node.js gives a cause and an offset. For an unexpected token, it
 * gives no offset, and quotes the text around the token instead. That text may be a secret.
 */

import { printable } from './characters.ts';
import { positionAfter } from './text.ts';

/** Matches an error that has an offset. An error that quotes the text has a double quote, and so never matches. */
const CAUSE_AND_OFFSET = /^([^"]+?)(?: in JSON)? at position (\d+)/;

/**
 * Returns why `text` is not JSON, worded to follow the name of a file or body. Returns null if `text` is JSON. Set
 * `mayQuote` only if the result goes to the terminal of the person who gave the text.
 */
export function jsonProblem(text: string, { mayQuote = false } = {}): string | null {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    const { message } = error as SyntaxError;
    const [, cause, offset] = CAUSE_AND_OFFSET.exec(message) ?? [];
    if (cause !== undefined) {
      const { column, line } = positionAfter(Buffer.from(text.slice(0, Number(offset))));
      return `is not JSON: ${cause}, at line ${line}, column ${column}`;
    }
    if (message.includes('"') && !mayQuote) return `is not JSON (hint: ${JSON_HINT})`;
    return `is not JSON: ${printable(message.replace(/[\t\r\n]/g, ' '))}`;
  }
}

/** The hint for JSON whose error is not known. */
export const JSON_HINT = 'check its quotes, commas and brackets';
