/** The API schemas for secret links to the calendars of on-call schedules. */

import { z } from 'zod';
import { time } from './common-schemas.ts';
import { inPath, inQuery, json, type Operations } from './operation.ts';

/** The path of calendar links, relative to the server's prefix. A link is `EXTERNAL_URL/calendar/TOKEN.ics`. */
export const CALENDAR_PATH = '/calendar';

export const postedCalendarLinkSchema = z.object({
  schedule: z.string(),
  person: z.string().nullish().describe('Only the shifts of this person. Default: all shifts.'),
  author: z.string(),
  comment: z.string().nullish(),
});

export type PostedCalendarLink = z.infer<typeof postedCalendarLinkSchema>;

export const calendarLinkIdSchema = z.object({ id: z.string() });

export const createdCalendarLinkSchema = calendarLinkIdSchema.extend({
  url: z.string().describe('The secret link. It is returned only once.'),
});

export type CreatedCalendarLink = z.infer<typeof createdCalendarLinkSchema>;

export const calendarLinkSchema = calendarLinkIdSchema.extend({
  schedule: z.string(),
  person: z.string().nullable().describe('Null if the calendar has the shifts of all people.'),
  author: z.string(),
  comment: z.string(),
  createdAt: time,
});

export type ListedCalendarLink = z.infer<typeof calendarLinkSchema>;

export const CALENDAR_LINK_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/calendar-links',
    scope: 'read',
    summary: 'Lists the secret links to calendars, oldest first, without their URLs.',
    parameters: [inQuery('schedule', 'Only the links to this schedule.')],
    answer: json(z.array(calendarLinkSchema)),
  },
  create: {
    method: 'POST',
    path: '/calendar-links',
    scope: 'silence',
    summary:
      'Creates a secret link that reads one calendar without a credential. Also needs the scope `read`.',
    body: json(postedCalendarLinkSchema),
    answer: json(createdCalendarLinkSchema),
  },
  revoke: {
    method: 'DELETE',
    path: '/calendar-links/{id}',
    scope: 'silence',
    summary: 'Revokes a secret link to a calendar.',
    parameters: [inPath('id', 'The id of the link.')],
    answer: json(calendarLinkIdSchema),
  },
} as const satisfies Operations;
