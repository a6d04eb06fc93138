/** The API schemas for a person who is away for a while, and for a person who leaves. */

import { z } from 'zod';
import { stringList, time } from '../common-schemas.ts';
import { inPath, json, type Operations } from '../operation.ts';
import { messageList } from '../problems.ts';
import {
  absenceSchema,
  overrideIdSchema,
  backupOffersSchema,
  calendarSchema,
  dryRunSchema as dryRun,
} from '../schedules.ts';

export const postedAwaySchema = z.object({
  startsAt: time.nullish().describe('Default: now. An earlier time counts as now.'),
  endsAt: time.describe('At most 400 days after the start.'),
  cover: z.string().describe('The person who takes the shifts.'),
  author: z.string(),
  comment: z.string().nullish().describe('Default: `NAME is away`.'),
  dryRun,
});

export type PostedAway = z.infer<typeof postedAwaySchema>;

export type ResultingCalendar = z.infer<typeof calendarSchema>;

export const awaySchema = z.lazy(() =>
  z.object({
    id: z.string().nullish().describe('The id of the absence. Null in a dry run.'),
    overrides: z
      .array(
        z.object({
          schedule: z.string(),
          id: z.string().nullable().describe('Null in a dry run.'),
          people: stringList,
          startsAt: time,
          endsAt: time,
        }),
      )
      .readonly()
      .describe(
        'The shifts that the cover takes, if the person has any. Cancelling one of these overrides gives back its shift.',
      ),
    partlyCovered: z
      .array(z.object({ schedule: z.string(), startsAt: time, endsAt: time }))
      .readonly()
      .optional()
      .describe('What the person keeps of the shifts in which the absence begins or ends.'),
    schedules: z
      .array(calendarSchema)
      .readonly()
      .describe('The resulting shifts during the absence, for the first 20 changed schedules.'),
    warningParts: messageList(
      'The warnings that say when the cover is away too, who is their own backup, and which policies name the person directly.',
    ),
    backupOffers: backupOffersSchema,
  }),
);

export type AwayAnswer = z.infer<typeof awaySchema>;

export const postedLeaveSchema = z.object({
  successor: z
    .string()
    .optional()
    .describe(
      'The person who takes the place of the leaver. Without a successor, the other people move up in the turns. A successor is needed if a shift, a step or an open page would be left to nobody.',
    ),
  dryRun,
});

export const leaveSchema = z.lazy(() =>
  z.object({
    changed: z
      .array(z.object({ kind: z.string(), name: z.string() }))
      .readonly()
      .describe('The definitions that named the leaver.'),
    handedOver: z
      .object({ overrides: z.number(), pages: z.number() })
      .describe('How many overrides and open pages by hand the successor takes.'),
    ended: z
      .object({
        acknowledgements: z.number(),
        sessions: z.number(),
        calendarLinks: z.number(),
        accounts: z.number().optional(),
        overrides: z.number().optional(),
      })
      .describe('How many of these end. Held alerts count as acknowledgements.'),
    schedules: z
      .array(calendarSchema)
      .readonly()
      .describe('The resulting shifts of the next 12 weeks, for the first 20 changed schedules.'),
    warningParts: messageList(
      'The warnings that say when the successor is away or their own backup, and which grant or password still lets the leaver in.',
    ),
    tokens: stringList
      .optional()
      .describe(
        'The tokens that the leaver has made, which keep working. Absent if there are none.',
      ),
    backupOffers: backupOffersSchema,
  }),
);

export type LeaveAnswer = z.infer<typeof leaveSchema>;

const NAME = inPath('name', 'The name of the person, percent-encoded.');

export const ABSENCE_OPERATIONS = {
  away: {
    method: 'POST',
    path: '/people/{name}/away',
    scope: 'silence',
    summary:
      'Enters an absence, during which a cover takes the place of this person in every schedule.',
    parameters: [NAME],
    body: json(postedAwaySchema),
    answer: json(awaySchema),
  },
  list: {
    method: 'GET',
    path: '/people/{name}/away',
    scope: 'read',
    summary: 'The running and coming absences of a person, earliest first.',
    parameters: [NAME],
    answer: json(z.array(absenceSchema)),
  },
  end: {
    method: 'DELETE',
    path: '/people/{name}/away/{id}',
    scope: 'silence',
    summary: 'Ends an absence. Past shifts stay as they were served.',
    parameters: [NAME, inPath('id', 'The id of an absence.')],
    answer: json(overrideIdSchema),
  },
  leave: {
    method: 'POST',
    path: '/people/{name}/leave',
    scope: 'admin',
    summary:
      'Deletes a person, gives their duties to a successor or to the other people in the turns, and ends their acknowledgements, sessions and links.',
    parameters: [NAME],
    body: json(postedLeaveSchema),
    answer: json(leaveSchema),
  },
} as const satisfies Operations;
