/**
 * The timeline events for creating and revoking a secret link to a calendar. No event contains the token of the link.
 */

import { z } from 'zod';
import { authorName, bySuffix, worded } from '#service/queries/wording/sentences.ts';
import type { CalendarLink } from '#state/tables/on-call/calendar-links.ts';
import { defineEvent } from '../event-definition.ts';
import { actorField } from '../event-fields.ts';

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
    label: ({ what }) => (what === 'link' ? 'calendar link' : 'revoked'),
    sentence(event) {
      const { actor, id, person, what } = event;
      const details = `calendar link ${id}`;
      if (what === 'revoke')
        return worded(`a calendar link is revoked${bySuffix(actor)}`, { details });
      const shifts = person === null ? 'all shifts' : `the shifts of ${person}`;
      return worded(`the link of ${authorName(event)} shows ${shifts}`, { details });
    },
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
