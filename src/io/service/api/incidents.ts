/** The rows that `GET /history/incidents` and `tocsin incidents` share, and the search's operation. */

import { z } from 'zod';
import { labels, optionalTime, outageList, stringList, time } from './common-schemas.ts';
import { AT_ANY_TIME, inQuery, json, limitParameter, type Operation } from './operation.ts';

export const INCIDENT_ANSWERS = ['acknowledged', 'held', 'unanswered'] as const;

/** The endings for which a search can ask. `none` means that an alert still fires. */
export const INCIDENT_ENDINGS = [
  'resolved',
  'expired',
  'edited',
  'closed',
  'replaced',
  'unknown',
  'none',
] as const;

export const BY_PARAMETER = inQuery(
  'by',
  'What to count. The only value is also the default.',
  z.enum(['incident']),
);

export const timedFrom = optionalTime.describe(
  'When the time to acknowledge begins. That is `startedAt`, unless the alerts were muted at first. Null if they were muted throughout.',
);

export const incidentRowSchema = z.lazy(() =>
  z
    .object({
      id: z.string().nullable().describe('Null if the incident began before what was read.'),
      address: z
        .string()
        .describe('Opens the incident, also if `id` is null. Otherwise it equals `id`.'),
      fingerprint: z.string().describe('The alert that began the incident.'),
      labels: labels.describe('The labels that all alerts have.'),
      title: z.string(),
      summary: z.string(),
      description: z.string(),
      startedAt: time,
      timedFrom,
      isCarried: z
        .boolean()
        .describe(
          'Whether it began before what was read, or in an unknown part. Its earlier pages and notes are then missing.',
        ),
      endedAt: time.nullable().describe('Null if an alert still fires, or if the end is unknown.'),
      ending: z
        .string()
        .nullable()
        .describe(
          '`resolved` after a recovery; otherwise `expired`, `edited`, `closed`, `replaced` or `unknown`. Null while an alert fires.',
        ),
      dips: z.number().describe('How often an alert resolved briefly and returned.'),
      policies: stringList.describe('The policies of the alerts, also after a reassignment.'),
      isUrgent: z
        .boolean()
        .describe(
          'Whether one of its firings began or joined an escalation of high urgency in the range. False for a test page.',
        ),
      answer: z.enum(INCIDENT_ANSWERS).describe('`held` means that a hold took the alert first.'),
      acknowledged: z
        .object({ at: time, by: z.string() })
        .nullable()
        .describe('The first acknowledgement by a person.'),
      lastOwner: z.string().nullable().describe('The author of the last acknowledgement or hold.'),
      pages: z
        .array(
          z.object({ at: time, person: z.string(), result: z.enum(['delivered', 'unconfirmed']) }),
        )
        .describe('The first 100 pages, oldest first.'),
      notes: z
        .array(z.object({ at: time, author: z.string(), text: z.string() }))
        .describe('The newest 20 notes and comments, oldest first.'),
      alertCount: z.number(),
      firingCount: z
        .number()
        .describe('How often these alerts fired, including their returns from dips.'),
    })
    .describe('One incident: the alerts of one group that began to fire together.'),
);

export type IncidentRow = z.infer<typeof incidentRowSchema>;

const foundIncidentsSchema = z.object({
  incidents: z.array(incidentRowSchema).describe('Newest first.'),
  count: z.number().describe('The number of matches, also beyond `limit`.'),
  medianMs: z.number().nullable().describe('The median duration of all matches that have ended.'),
  unknown: stringList.describe('Parts of the range that are not known. They may hide incidents.'),
  outages: outageList,
});

export type FoundIncidents = z.infer<typeof foundIncidentsSchema>;

const several = z.array(z.string());

export const INCIDENTS_OPERATION = {
  method: 'GET',
  path: '/history/incidents',
  scope: 'read',
  ...AT_ANY_TIME,
  summary: 'Searches the incidents of a range, newest first.',
  parameters: [
    BY_PARAMETER,
    inQuery('from', 'Start of the range, such as -30d (default: the start of the history).'),
    inQuery('to', 'End of the range (default: now).'),
    inQuery(
      'text',
      'Words, or phrases in quotes, that all occur in the title, labels, summary, description, notes or names of the people.',
    ),
    inQuery('filter', 'The name of an alert, or matchers on its labels.', several),
    inQuery('fingerprint', 'The fingerprint of an alert.'),
    inQuery(
      'like',
      'The labels of an alert, as `{alertname="A"}`. Selects the alerts with the same name, severity and environment.',
    ),
    inQuery('person', 'A person who was paged, acknowledged or wrote a note.', several),
    inQuery('policy', 'A policy of the alert.', several),
    inQuery('urgency', 'Only the incidents that the review counts.', z.enum(['high'])),
    inQuery('answer', 'How the incident was first answered.', z.enum(INCIDENT_ANSWERS)),
    inQuery('ended', 'Whether the incident is over.', z.boolean()),
    inQuery(
      'ending',
      'How the incident ended; `none` if an alert still fires.',
      z.array(z.enum(INCIDENT_ENDINGS)),
    ),
    inQuery('hour', 'Only incidents with a page in these hours, such as `3` or `22-7`.'),
    inQuery('weekday', 'Only incidents with a page on these days, such as `6,7`. Monday is 1.'),
    inQuery('tz', "The time zone of `hour` and `weekday` (default: the paged person's zone)."),
    inQuery(
      'csv',
      'Answers with CSV, as `tocsin incidents -o csv` prints it. The header `Tocsin-Unknown` then names the unknown parts of the range.',
      z.boolean(),
    ),
    inQuery(
      'bom',
      'With `csv`: begins with a byte order mark, without which Excel does not read UTF-8.',
      z.boolean(),
    ),
    limitParameter('Maximum number of rows, up to 1,000 (default: 100).'),
  ],
  answer: { ...json(foundIncidentsSchema), 'text/csv': null },
} as const satisfies Operation;
