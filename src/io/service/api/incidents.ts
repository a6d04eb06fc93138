/** The schema of a past incident, which `GET /history/incidents` and `tocsin incidents` share, and the search's operation. */

import { z } from 'zod';
import { labels, outageList, stringList, time } from './common-schemas.ts';
import { AT_ANY_TIME, inQuery, json, limitParameter, type Operation } from './operation.ts';

export const INCIDENT_ANSWERS = ['acknowledged', 'held', 'unanswered'] as const;

export const incidentSchema = z.lazy(() =>
  z
    .object({
      fingerprint: z.string(),
      labels,
      title: z.string(),
      summary: z.string(),
      description: z.string(),
      startedAt: time,
      isCarried: z
        .boolean()
        .describe(
          'Whether the incident began before the range or in an unknown part. Its earlier pages and notes are then missing.',
        ),
      endedAt: time.nullable().describe('Null if the alert still fires, or if its end is unknown.'),
      ending: z
        .string()
        .nullable()
        .describe(
          '`resolved` after a recovery; otherwise `expired`, `edited`, `closed`, `replaced` or `unknown`. Null while the alert fires.',
        ),
      dips: z.number().describe('How often the alert resolved briefly and returned.'),
      policies: stringList.describe('The policies of the alert, also after a reassignment.'),
      isUrgent: z
        .boolean()
        .describe(
          'Whether the firing began or joined an escalation of high urgency in the range. False for a test page.',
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
    })
    .describe('One firing of an alert, dips included.'),
);

export type IncidentAnswer = z.infer<typeof incidentSchema>;

const foundIncidentsSchema = z.object({
  incidents: z.array(incidentSchema).describe('Newest first.'),
  count: z.number().describe('The number of matching incidents, also beyond `limit`.'),
  medianMs: z
    .number()
    .nullable()
    .describe('The median duration of all matching incidents that have ended.'),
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
  summary: 'Searches the incidents whose alerts fired at any time of a range, newest first.',
  parameters: [
    inQuery('from', 'Start of the range, such as -30d (default: the start of the history).'),
    inQuery('to', 'End of the range (default: now).'),
    inQuery('text', 'Words that all occur in the title, labels, summary, description or notes.'),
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
    limitParameter('Maximum number of incidents, up to 1,000 (default: 100).'),
  ],
  answer: { ...json(foundIncidentsSchema), 'text/csv': null },
} as const satisfies Operation;
