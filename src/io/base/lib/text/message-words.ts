/** Formats users' texts and lists for the sentences of a message. */

import { inUnits, truncate } from './truncate.ts';

/** A name or a label value is cut to this many characters, so that it leaves space for the rest of its sentence. */
const NAME_MAX = 100;
/** The comment of an acknowledgement is cut to this many characters, so that it fits into a status line. */
export const COMMENT_MAX = 200;

/** Puts a user's text on one line of at most `max` characters. */
export function oneLine(text: string, max = NAME_MAX): string {
  const line = text
    .slice(0, 4 * max)
    .toWellFormed()
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim();
  return line.length <= max ? line : truncate(line, inUnits(max));
}

/** Lists the first items of `total`, such as `a, b and 3 more`. */
export function listText(first: readonly string[], total: number): string {
  return first.join(', ') + (total > first.length ? ` and ${total - first.length} more` : '');
}

/** Ends a text with a full stop, unless it already ends like a sentence. */
export function sentence(text: string): string {
  return /[.!?…]$/.test(text) ? text : `${text}.`;
}
