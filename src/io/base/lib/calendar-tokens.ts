/**
 * Handles the tokens of secret calendar links, `EXTERNAL_URL/calendar/TOKEN.ics`.
 *
 * The id of a link is a hash of its token, so the id can be stored and shown without revealing the link.
 */

import { createHash } from 'node:crypto';

/** The number of hex digits in the id of a link, which makes 128 bits. */
const ID_DIGITS = 32;

export function calendarLinkId(token: string): string {
  return createHash('sha256').update(token).digest('hex').slice(0, ID_DIGITS);
}

/** Returns the token from the last segment of a link's path, or null if the segment is not `TOKEN.ics`. */
export function tokenOfFileName(name: string): string | null {
  return /^([0-9a-z]{1,64})\.ics$/.exec(name)?.[1] ?? null;
}
