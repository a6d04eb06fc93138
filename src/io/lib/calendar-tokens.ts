/**
 * The tokens of secret links to calendars, `EXTERNAL_URL/calendar/TOKEN.ics`.
 *
 * Promise: the id of a link is a hash of its token, so an id can be stored and shown without revealing the link.
 */

import { createHash } from 'node:crypto';

/** 128 bits. */
const ID_DIGITS = 32;

export function calendarLinkId(token: string): string {
  return createHash('sha256').update(token).digest('hex').slice(0, ID_DIGITS);
}

/** The token in the last part of a link's path; null if that part is not `TOKEN.ics`. */
export function tokenOfFileName(name: string): string | null {
  return /^([0-9a-z]{1,64})\.ics$/.exec(name)?.[1] ?? null;
}
