/**
 * The schema of one incident, which its page, its Markdown and `tocsin report ID` render, and its operation.
 * `incident-markdown.ts` writes the Markdown.
 */

import { z } from 'zod';
import { labels, optionalTime, outageList, stringList, time } from './common-schemas.ts';
import { incidentGraphSchema } from './incident-graph.ts';
import { timedFrom } from './incidents.ts';
import { AT_ANY_TIME, inPath, json, type Operation } from './operation.ts';

const ending = z
  .string()
  .nullable()
  .describe(
    '`resolved` after a recovery; otherwise `expired`, `edited`, `closed`, `replaced` or `unknown`. Null while an alert fires.',
  );

const acknowledged = z.object({ at: time, by: z.string() }).nullable();

const memberSchema = z.object({
  fingerprint: z.string(),
  labels,
  title: z.string(),
  startedAt: time.describe('When the alert first fired in this incident.'),
  endedAt: optionalTime,
  ending,
  firings: z.number().describe('How often the alert fired, including its returns from dips.'),
});

const answerSchema = z.object({
  kind: z.enum(['acknowledged', 'escalated', 'reassigned']),
  at: time,
  pagedAt: optionalTime.describe('The delivered page that the person answered, if any.'),
});

const personSchema = z.object({
  person: z.string().describe('The name that the person had then.'),
  failedAt: optionalTime.describe(
    'If failures delayed or prevented the first page: the first failed attempt. The person was not reached until `pagedAt`.',
  ),
  pagedAt: optionalTime.describe('The first delivered page. Null if no delivery is confirmed.'),
  pages: z.number().describe('The number of delivered pages.'),
  channels: stringList.describe('The channels that delivered a page, such as `ntfy` or `SMS`.'),
  unconfirmedAt: optionalTime.describe('The first of the `unconfirmedPages`.'),
  unconfirmedPages: z.number().describe('The number of pages that may or may not have arrived.'),
  wasWoken: z
    .boolean()
    .describe('Whether a page arrived from 22:00 to 08:00 in the zone of the person.'),
  answers: z.array(answerSchema).describe("The person's first answer of each kind, oldest first."),
});

const responderSchema = z.object({
  fingerprint: z
    .string()
    .describe('The fingerprint of the page by hand, with which it can be closed.'),
  to: z.string().describe('The person, schedule or policy that was asked.'),
  askedBy: z.string(),
  askedAt: time,
  summary: z.string(),
  paged: stringList.describe('The people to whom the page was delivered.'),
  people: z
    .array(personSchema)
    .describe('Whom this request has paged or could not reach, and who has answered it.'),
  acknowledged,
  endedAt: optionalTime,
});

const lineSchema = z.object({
  at: time,
  until: time
    .optional()
    .describe('The last of the merged events, if it came three seconds or more later.'),
  what: z
    .string()
    .describe(
      'The kind of the line, such as `firing`, `paged`, `failed` or `ack`. A line `omitted` counts the lines that are left out. Expect new kinds.',
    ),
  text: z.string().describe('A sentence. A time within it is in UTC.'),
  isTrouble: z.boolean().describe('Whether the line tells of a failure.'),
});

export const incidentDocumentSchema = z.lazy(() =>
  z.object({
    schema: z.literal('tocsin.incident/1'),
    id: z
      .string()
      .describe('If `isCarried` is true, this is the address of the earliest known firing.'),
    isCarried: z.boolean().describe('Whether the history lacks the start of the incident.'),
    title: z.string().describe('Such as `HostDown on 62 hosts`.'),
    summary: z.string(),
    description: z.string(),
    severity: z.string().describe('The highest severity of the alerts; empty if they have none.'),
    teams: stringList,
    policies: stringList,
    labels: labels.describe('The labels that all alerts have.'),
    links: z
      .array(z.object({ kind: z.enum(['runbook', 'dashboard', 'source']), url: z.string() }))
      .describe('Only addresses with `http` or `https`.'),
    breachedAt: optionalTime.describe(
      'When the breach of the first alert began, if it waited for `for`.',
    ),
    startedAt: time,
    timedFrom,
    firstPagedAt: optionalTime.describe('The first delivered page.'),
    acknowledged: acknowledged.describe('The first acknowledgement by a person.'),
    endedAt: optionalTime.describe('Null while an alert fires, and if the end is unknown.'),
    ending: ending.describe(
      '`resolved` only if each alert has recovered, and `expired` if any alert has expired. Null while an alert fires.',
    ),
    endings: z
      .record(z.string(), z.number())
      .describe('Counts the ended alerts by their `ending`.'),
    knownUntil: time.describe(
      'The end, or else the last time at which an alert is known to have fired.',
    ),
    alertCount: z.number(),
    firingCount: z
      .number()
      .describe('How often these alerts fired, including their returns from dips.'),
    alerts: z
      .array(memberSchema)
      .describe('Up to 200 alerts: the firing alerts, and then the others, each oldest first.'),
    firing: stringList.describe('The fingerprints of all alerts that still fire.'),
    people: z
      .array(personSchema)
      .describe('Who was paged, could not be reached, or has answered, in the order of time.'),
    responders: z
      .array(responderSchema)
      .describe('The pages by hand that have added a responder, oldest first.'),
    notes: z
      .array(z.object({ at: time, author: z.string(), text: z.string() }))
      .describe(
        'The notes, and the comments of acknowledgements, oldest first. Each appears once.',
      ),
    timeline: z.array(lineSchema).describe('Oldest first. Alike events share a line.'),
    graph: incidentGraphSchema.nullable().describe('Null if no alert comes from a series.'),
    unknown: stringList.describe('The parts of the time of the incident that are not known.'),
    outages: outageList,
    fullReport: z.string().describe('The command that prints the full report of this time.'),
  }),
);

export type IncidentDocument = z.infer<typeof incidentDocumentSchema>;

export const INCIDENT_OPERATION = {
  method: 'GET',
  path: '/history/incidents/{id}',
  scope: 'read',
  ...AT_ANY_TIME,
  summary:
    'One incident. In place of its id, any UTC minute and fingerprint of one of its alerts opens it too.',
  parameters: [inPath('id', 'The id of the incident, such as 20270103-0712-006a42e6c1d09b37.')],
  answer: json(incidentDocumentSchema),
} as const satisfies Operation;
