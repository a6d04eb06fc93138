/** The schema of the review, which `GET /history/review` and `tocsin review -o json` share, and its operation. */

import { z } from 'zod';
import { outageList, stringList, time } from './common-schemas.ts';
import { BY_PARAMETER } from './incidents.ts';
import { AT_ANY_TIME, inQuery, json, type Operation } from './operation.ts';

/** The tables of a review. Each is also available as CSV. */
export const REVIEW_TABLES = [
  'summary',
  'teams',
  'people',
  'schedules',
  'alerts',
  'days',
  'hours',
  'availability',
] as const;

export type ReviewTable = (typeof REVIEW_TABLES)[number];

/** The figures of both periods. */
export interface Compared<Figures> {
  readonly current: Figures | null;
  readonly previous: Figures | null;
}

const compared = <Figures extends z.ZodType>(figures: Figures) => ({
  current: figures.nullable().describe('Null if nothing is known about the period.'),
  previous: figures.nullable().describe('The same for the period before.'),
});

const percentiles = z
  .object({ medianMs: z.number(), p90Ms: z.number() })
  .nullable()
  .describe(
    'Measured from the start, or for a team from the reassignment to that team. Null if no incident has such a time.',
  );

const incidentFigures = z.object({
  incidents: z.number().describe('Incidents with an urgent firing, except test pages.'),
  firings: z
    .number()
    .describe('How often the alerts of these incidents fired, including their returns from dips.'),
  acknowledged: z.number().describe('Incidents that a person acknowledged, and no hold before.'),
  held: z.number().describe('Incidents that a hold took before any person answered.'),
  unanswered: z.number().describe('The other incidents.'),
  unresolved: z
    .number()
    .describe('Incidents that have expired, have not ended yet, or whose end is not known.'),
  expired: z
    .number()
    .describe('Incidents in which an alert ended by expiring. Their problem may remain.'),
  toAcknowledge: percentiles,
  toResolve: percentiles.describe('Of the acknowledged incidents.'),
  toResolveUnacknowledged: percentiles.describe('Of the held and the unanswered incidents.'),
});

const loadFigures = z.object({
  interruptions: z
    .number()
    .describe('Delivered pages. The pages of a person within five minutes count once.'),
  working: z.number().describe('Interruptions from 08:00 to 18:00, Monday to Friday.'),
  sleep: z.number().describe('Interruptions from 22:00 to 08:00.'),
  other: z.number().describe('The other interruptions.'),
  unconfirmed: z.number().describe('Further interruptions by pages that may have arrived.'),
  onCallMs: z.number().describe('Time on call. Overlapping shifts of a person count once.'),
});

const totals = z.object({ ...incidentFigures.shape, ...loadFigures.shape });

const alertFigures = z.object({
  interruptions: z.number(),
  sleep: z.number().describe('Interruptions from 22:00 to 08:00.'),
  incidents: z.number(),
  healed: z.number().describe('Incidents that recovered before anybody answered.'),
});

const availability = z
  .object({
    percent: z
      .number()
      .nullable()
      .describe(
        'The share of the known time without an outage, rounded down to three decimals. Null if no time is known.',
      ),
    upMs: z.number(),
    downMs: z.number(),
    unknownMs: z.number().describe('The time that counts neither as up nor as down.'),
  })
  .describe("Tocsin's own availability.");

const periodSchema = z.lazy(() =>
  z.object({
    from: time,
    to: time.describe('The period ends just before this time.'),
    unknown: z
      .array(z.object({ from: time, to: time, reason: z.string() }))
      .describe('The times that the history lacks. The figures may then be too low.'),
    outages: outageList,
    availability,
    days: z.array(
      z.object({
        day: z.string().describe('The date in `zone`.'),
        from: time,
        to: time,
        isComplete: z.boolean().describe('False if a part of the day is unknown.'),
        incidents: z.number().nullable().describe('Null in place of 0 if the day is not complete.'),
      }),
    ),
    dominantDay: z
      .string()
      .optional()
      .describe(
        'The day that has most of the incidents, as after a storm. Absent if there is no such day, or if the period is short or quiet.',
      ),
    hours: z
      .array(z.array(z.number()))
      .nullable()
      .describe('Interruptions by weekday, from Monday on, and by hour. Null if nothing is known.'),
  }),
);

export const reviewSchema = z.lazy(() =>
  z.object({
    schema: z.literal('tocsin.review/2'),
    zone: z.string().describe('The time zone of the days.'),
    hoursZone: z
      .string()
      .nullable()
      .describe("The time zone of people's hours. Null means the zone of each person's schedule."),
    team: z.string().optional().describe('The team to which the review is limited.'),
    periods: z.object({ current: periodSchema, previous: periodSchema }),
    summary: z.object(compared(totals)),
    teams: z
      .array(
        z.object({
          team: z.string().nullable().describe('Null for whatever belongs to no team.'),
          policies: stringList.describe("The names that the policies of the team's incidents had."),
          ...compared(totals),
        }),
      )
      .optional()
      .describe('Absent if there are no teams. What belongs to several teams counts for each.'),
    people: z.array(
      z.object({
        person: z.string().describe('The latest name of the person.'),
        formerNames: stringList.describe('Other names under which the person was paged.'),
        ...compared(loadFigures),
        schedules: z.array(
          z.object({ schedule: z.string(), ...compared(z.object({ onCallMs: z.number() })) }),
        ),
      }),
    ),
    alerts: z
      .array(
        z.object({
          alertname: z.string(),
          ...compared(alertFigures),
          flaps: z.number().describe('As in `tocsin noise`, for the current period.'),
          quietForMs: z
            .number()
            .nullable()
            .describe('The `for` with which the alerts that flapped would not have fired.'),
        }),
      )
      .describe('The ten alerts with the most interruptions during sleep, and then at any time.'),
  }),
);

export type Review = z.infer<typeof reviewSchema>;
export type ReviewPeriod = z.infer<typeof periodSchema>;
export type Availability = z.infer<typeof availability>;
export type IncidentFigures = z.infer<typeof incidentFigures>;
export type LoadFigures = z.infer<typeof loadFigures>;
export type AlertFigures = z.infer<typeof alertFigures>;
export type Totals = z.infer<typeof totals>;

export const REVIEW_OPERATION = {
  method: 'GET',
  path: '/history/review',
  scope: 'read',
  ...AT_ANY_TIME,
  summary: 'Incidents, interruptions and hours on call of a period, beside the period before.',
  parameters: [
    BY_PARAMETER,
    inQuery('from', 'Start of the period, such as 2026-01-01 (default: 30 days before its end).'),
    inQuery('to', 'The period ends just before this time (default: now).'),
    inQuery('team', 'Only the incidents, pages and schedules of this team.'),
    inQuery('tz', "The time zone of dates, days and people's hours, as `--tz`."),
    inQuery(
      'days_tz',
      "The time zone of dates and days alone. People's hours then follow their schedules.",
    ),
    inQuery('csv', 'Answers with this table as CSV.', z.enum(REVIEW_TABLES)),
    inQuery(
      'bom',
      'With `csv`: begins with a byte order mark, without which Excel does not read UTF-8.',
      z.boolean(),
    ),
  ],
  answer: { ...json(reviewSchema), 'text/csv': null },
} as const satisfies Operation;
