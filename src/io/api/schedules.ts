/** Who is on call: schedules with their shifts, calendars and overrides. */

import { z } from 'zod';
import { inPath, inQuery, json, type Operation } from './operation.ts';
import { optionalTime, time } from './words.ts';

const person = z.string().nullable().describe('Null for nobody.');

export const onCallNowSchema = z.object({
  name: z.string(),
  person,
  until: optionalTime.describe('When that changes; null if not within 400 days.'),
});

export type OnCallNow = z.infer<typeof onCallNowSchema>;

export const shiftSchema = z.object({
  person,
  startsAt: time,
  endsAt: time,
  override: z.string().optional().describe('The id of the override; absent for a rotation.'),
});

export type ListedShift = z.infer<typeof shiftSchema>;

export const postedOverrideSchema = z.object({
  person: z.string().describe('A name in `people`.'),
  startsAt: time.nullish().describe('Default: now.'),
  endsAt: time,
  author: z.string(),
  comment: z.string().nullish(),
});

export type PostedOverride = z.infer<typeof postedOverrideSchema>;

export const overrideIdSchema = z.object({ id: z.string() });

const overrideSchema = z.object({
  id: z.string(),
  person: z.string(),
  startsAt: time,
  endsAt: time,
  author: z.string(),
  comment: z.string(),
  createdAt: time,
  ignored: z.boolean().describe('Whether its person has left the configuration.'),
});

export type ListedOverride = z.infer<typeof overrideSchema>;

const scheduleSchema = onCallNowSchema.extend({
  location: z.string().describe('Its IANA time zone.'),
  override: z.string().nullable().describe('The id of the override that is in force.'),
  next: z
    .object({ person: z.string(), startsAt: time, endsAt: optionalTime })
    .nullable()
    .describe('The first person on call from `until` on; null if none within 400 days.'),
  people: z.array(z.string()).readonly().describe('Those whom its rotations name.'),
  overrides: z
    .array(overrideSchema)
    .readonly()
    .describe('The newest first. Each is kept for 30 days after its end.'),
});

export type ScheduleDetails = z.infer<typeof scheduleSchema>;

export const onCallSchema = z.object({
  now: time,
  people: z.array(z.string()).readonly().describe('All whom an override can name.'),
  schedules: z.array(scheduleSchema).readonly(),
});

export type OnCallAnswer = z.infer<typeof onCallSchema>;

const NAME = inPath('name', 'A schedule; percent-encoded.');

const RANGE = [
  inQuery('from', 'RFC 3339. Default: now.'),
  inQuery('to', 'Default: 4 weeks after `from`. At most 400 days and 10,000 shifts.'),
];

export const SCHEDULE_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/schedules',
    scope: 'read',
    hasPast: true,
    summary: 'Who is on call in each schedule, and until when.',
    answer: json(z.array(onCallNowSchema)),
  },
  {
    method: 'GET',
    path: '/on-call',
    scope: 'read',
    hasPast: true,
    summary: 'People, and schedules with their zones, who is next, and their overrides.',
    parameters: [inQuery('schedule', 'Only the one with this name.')],
    answer: json(onCallSchema),
  },
  {
    method: 'GET',
    path: '/schedules/{name}/shifts',
    scope: 'read',
    hasPast: true,
    summary: 'The shifts of a schedule: cut to the range, without holes, equal neighbours merged.',
    parameters: [NAME, ...RANGE],
    answer: json(z.array(shiftSchema)),
  },
  {
    method: 'GET',
    path: '/schedules/{name}/calendar.ics',
    scope: 'read',
    summary:
      'The shifts that have a person, as iCalendar. Without `from` and `to`: the whole shifts of the last four weeks and the next year.',
    parameters: [
      NAME,
      inQuery('from', 'RFC 3339. Cuts the shifts. Default if `to` is given: now.'),
      inQuery(
        'to',
        'Cuts the shifts. Default if `from` is given: 4 weeks later. At most 400 days and 10,000 shifts.',
      ),
      inQuery('person', 'Only the shifts of this person.'),
    ],
    answer: { 'text/calendar': null },
  },
  {
    method: 'POST',
    path: '/schedules/{name}/overrides',
    scope: 'silence',
    summary: 'Puts a person on call for a time, before all rotations and older overrides.',
    parameters: [NAME],
    body: json(postedOverrideSchema),
    answer: json(overrideIdSchema),
  },
  {
    method: 'DELETE',
    path: '/schedules/{name}/overrides/{id}',
    scope: 'silence',
    summary: 'Cancels an override.',
    parameters: [NAME, inPath('id', 'The id of an override.')],
    answer: json(overrideIdSchema),
  },
];
