/**
 * Folds the commands that create and revoke secret links to on-call calendars.
 *
 * A link is kept until it is revoked, even while its schedule or its person is missing from the configuration.
 */

import {
  CALENDAR_LINKS_MAX,
  type CreateCalendarLink,
  type RevokeCalendarLink,
} from '#commands/on-call/schedules.ts';
import { audit } from '#state/audit.ts';
import type { CalendarLink } from '#state/tables/on-call/calendar-links.ts';
import type { Transaction } from '#state/transaction.ts';

export function createCalendarLink(tx: Transaction, command: CreateCalendarLink): void {
  const { actor, author, comment, id, person, schedule } = command;
  if (tx.get('calendarLinks', id) !== undefined) return ignore(tx, command, 'its id is in use');
  if (tx.base.calendarLinks.size + tx.added.calendarLinks >= CALENDAR_LINKS_MAX) {
    return ignore(tx, command, `the cluster has ${CALENDAR_LINKS_MAX} calendar links`);
  }
  const link = { schedule, person, author, comment, at: tx.at };
  tx.put('calendarLinks', id, link);
  tx.added.calendarLinks++;
  tx.note({ kind: 'calendarLinkCreated', id, link, actor: actor ?? null });
  const detail = detailOf(link);
  audit(tx, { action: 'createCalendarLink', subject: id, detail, actor, createdBy: author });
}

export function revokeCalendarLink(tx: Transaction, command: RevokeCalendarLink): void {
  const { actor, id } = command;
  const link = tx.get('calendarLinks', id);
  if (link === undefined) return ignore(tx, command, 'there is no such calendar link');
  tx.remove('calendarLinks', id);
  tx.note({ kind: 'calendarLinkRevoked', id, link, actor: actor ?? null });
  audit(tx, { action: 'revokeCalendarLink', subject: id, detail: detailOf(link), actor });
}

function detailOf({ comment, person, schedule }: CalendarLink): string {
  const shifts = person === null ? 'all shifts' : `the shifts of ${person}`;
  return `${shifts} in ${schedule}${comment === '' ? '' : `: ${comment}`}`;
}

function ignore(
  tx: Transaction,
  { id, kind }: CreateCalendarLink | RevokeCalendarLink,
  why: string,
): void {
  tx.note({ kind: 'ignored', command: kind, subject: id, why });
}
