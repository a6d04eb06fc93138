/** Who is on call: schedules with their shifts, calendars and overrides. */

import { z } from 'zod';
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
  startsAt: time.optional().describe('Default: now.'),
  endsAt: time,
  author: z.string(),
  comment: z.string().optional(),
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
