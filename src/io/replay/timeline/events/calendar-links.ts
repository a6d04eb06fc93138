/**
 * The timeline events for creating and revoking a secret link to a calendar. No event contains the token of the link.
 */

import { z } from 'zod';
import type { Actor } from '#commands/actor.ts';
import { authorName, bySuffix } from '#service/queries/wording/sentences.ts';
import type { CalendarLink } from '#state/tables/on-call/calendar-links.ts';
import { defineEvent } from '../event-definition.ts';
import { actorField, actorSuffix } from '../event-fields.ts';

function linkText(
  event: {
    readonly what: 'link' | 'revoke';
    readonly actor: Actor | null;
    readonly author: string;
    readonly person: string | null;
  },
  by: string,
): string {
  if (event.what === 'revoke') return `is revoked${by}`;
  const shifts = event.person === null ? 'all shifts' : `the shifts of ${event.person}`;
  return `of ${event.author}${by} shows ${shifts}`;
}

export const calendarLink = defineEvent(
  ['link', 'revoke'],
  {
    id: z.string(),
    /** If the state is unknown, a revocation has an empty `schedule` and `author`. */
    schedule: z.string(),
    author: z.string(),
    /** Null if the calendar has the shifts of all people. */
    person: z.string().nullable(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ id, schedule }) => schedule || id,
    text: (event) =>
      `calendar link ${event.id} ${linkText(event, actorSuffix(event.actor ?? undefined))}`,
    label: ({ what }) => (what === 'link' ? 'calendar link' : 'revoked'),
    shortText: (event) =>
      event.what === 'link'
        ? `the link ${linkText({ ...event, author: authorName(event) }, '')}`
        : `a calendar link ${linkText(event, bySuffix(event.actor))}`,
    concerns: () => false,
    fromTransition: {
      calendarLinkCreated: ({ actor, id, link }, position) => [
        { ...position, what: 'link', id, ...linkFields(link), actor },
      ],
      calendarLinkRevoked: ({ actor, id, link }, position) => [
        { ...position, what: 'revoke', id, ...linkFields(link), actor },
      ],
    },
    fromCommand: {
      calendarLink({ actor = null, id, ...link }, position) {
        return [{ ...position, what: 'link', id, ...linkFields(link), actor }];
      },
      revokeCalendarLink({ actor = null, id }, position) {
        return [{ ...position, what: 'revoke', id, schedule: '', author: '', person: null, actor }];
      },
    },
  },
);

type LinkFields = Pick<CalendarLink, 'author' | 'person' | 'schedule'>;

function linkFields({ author, person, schedule }: LinkFields): LinkFields {
  return { schedule, author, person };
}
