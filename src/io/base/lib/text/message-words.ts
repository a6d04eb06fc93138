/** Formats users' texts, lists and times for the sentences of a message. */

import { MINUTE_MS } from '../time/durations.ts';
import { counted } from './counted.ts';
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

/**
 * Formats a time such as `04:05 UTC (in 55 minutes)`. The distance from `now` is right in every time zone, and the time
 * of day stays right if the message is read later. A time on another day has its date.
 */
export function timeText(at: number, now: number): string {
  const [time, today] = [new Date(at).toISOString(), new Date(now).toISOString().slice(0, 10)];
  const date = time.startsWith(today) ? '' : `${time.slice(0, 10)} `;
  const span = spanText(Math.abs(at - now));
  return `${date}${time.slice(11, 16)} UTC (${at > now ? `in ${span}` : `${span} ago`})`;
}

function spanText(ms: number): string {
  if (ms < MINUTE_MS) return counted(Math.round(ms / 1_000), 'second');
  const minutes = Math.round(ms / MINUTE_MS);
  if (minutes < 120) return counted(minutes, 'minute');
  const hours = Math.round(minutes / 60);
  const span = hours < 48 ? `${hours} hours` : `${Math.round(hours / 24)} days`;
  return minutes % (hours < 48 ? 60 : 1_440) === 0 ? span : `about ${span}`;
}
