/** The API schemas for history queries: the timeline, the pages of people, and the readings of a series. */

import { z } from 'zod';
import { labels, stringList, time } from './common-schemas.ts';
import { INCIDENT_OPERATION } from './incident.ts';
import { INCIDENTS_OPERATION } from './incidents.ts';
import {
  AT_ANY_TIME,
  inQuery,
  json,
  limitParameter,
  required,
  TOCSIN_API,
  type Operations,
  type Parameter,
} from './operation.ts';
import { REVIEW_OPERATION } from './review.ts';
import { storiesSchema } from './stories.ts';
import { whatIfRequestSchema } from './what-if-request.ts';

/** One line of `GET /tocsin/v1/history/timeline`. The last line has `what: "end"`. */
export const timelineLineSchema = z
  .looseObject({ what: z.string(), index: z.number() })
  .describe(
    'An event as `tocsin replay -o jsonl` prints it. The last line has `what: "end"`, `unknown` with the parts of ' +
      'the range that are not known, and `more`: whether events were left out because of `limit`. Its `reach` has ' +
      '`journalFrom` and `logFrom`: the times at which the journal and the log of this node begin, or null. If ' +
      'breaches were requested and the journal has left some out, the last line also has `breachesLeftOut`: about how ' +
      'many breaches, of any alert, are missing in the part of the range that was read. If Tocsin had outages in ' +
      'that part, the last line has them in `outages`, as the history of an alert does.',
  );

const recordedPageSchema = z.lazy(() =>
  z.object({
    at: time.describe('When the result became known.'),
    index: z.number().describe('The log index of the result.'),
    person: z.string(),
    notification: z.string().describe('The id of the notification.'),
    integration: z.string(),
    result: z
      .enum(['delivered', 'unconfirmed', 'rejected'])
      .describe('`unconfirmed` means that the page may have arrived.'),
    reason: z.string(),
    policy: z.string().optional(),
    schedule: z.string().optional(),
    alertCount: z.number().describe('The number of firing alerts.'),
    alerts: z
      .array(z.object({ fingerprint: z.string(), labels, summary: z.string() }))
      .describe('The first five firing alerts.'),
  }),
);

const recordedPagesSchema = z.object({
  pages: z.array(recordedPageSchema).describe('One item for each page and channel, newest first.'),
  more: z.boolean().describe('Whether older pages were left out because of `limit`.'),
  unknown: stringList.describe('Parts of the range that are not known.'),
});

export type RecordedPages = z.infer<typeof recordedPagesSchema>;

const numbers = (text: string) => z.array(z.number()).readonly().describe(text);

export const readingsSchema = z
  .object({
    series: z.string(),
    from: z
      .number()
      .describe('The start of the range. All times in this object are milliseconds since 1970.'),
    to: z.number(),
    stepMs: z.number(),
    at: numbers('The start time of each interval. Intervals without a reading are left out.'),
    min: numbers('The minimum of each interval.'),
    max: numbers('The maximum of each interval.'),
    last: numbers('The last value of each interval.'),
    unknown: stringList
      .optional()
      .describe(
        'The times in the range that this member has not recorded, and damage that may have cost readings. Absent if there is neither.',
      ),
  })
  .describe('The readings of one series in columns of equal length.');

export type ReadingsAnswer = z.infer<typeof readingsSchema>;

const toolProgressSchema = z.object({
  done: z.number().optional().describe('The share that is done, from 0 to 1. Absent if unknown.'),
  text: z.string().describe('The text beside the progress bar.'),
});

export type ToolProgress = z.infer<typeof toolProgressSchema>;

/** One line of `GET /tocsin/v1/history/output`. */
export const toolLineSchema = z
  .union([
    z.object({ out: z.string() }),
    z.object({
      err: z.string(),
      progress: toolProgressSchema.optional(),
      waits: z.boolean().optional().describe('True while the query waits for other queries.'),
      refused: z
        .object({ status: z.int(), message: z.string() })
        .optional()
        .describe('Why the query has failed after the response began. No exit code follows.'),
    }),
    z.object({ exit: z.int() }),
  ])
  .describe(
    'A piece of what the tool printed to stdout or stderr. The last line has the exit code. While the tool prints nothing, lines with an empty `err` show that the node is working.',
  );

export type ToolLine = z.infer<typeof toolLineSchema>;

const point = <Name extends string>(name: Name, description: string): Parameter<Name, 'query'> =>
  inQuery(name, `${description} An index, a time such as 2026-01-05T03:00:00Z, or -2h.`);

const ALERT_QUERY = 'The name of an alert, its fingerprint, or matchers on its labels.';

const QUICK = inQuery(
  'quick',
  'If true, the answer never waits for a long replay of the log. A large hole in the journal is reported in `unknown`, and the values of series at the end of the range are left out.',
  z.boolean(),
);

export const HISTORY_PATHS = {
  readings: `${TOCSIN_API}/readings`,
  timeline: `${TOCSIN_API}/history/timeline`,
  explain: `${TOCSIN_API}/history/explain`,
  incidents: `${TOCSIN_API}/history/incidents`,
  pages: `${TOCSIN_API}/history/pages`,
  review: `${TOCSIN_API}/history/review`,
  shifts: `${TOCSIN_API}/history/shifts`,
  output: `${TOCSIN_API}/history/output`,
  whatIf: `${TOCSIN_API}/history/what-if`,
} as const;

/** The internal path with which the node asks its history thread for one incident. The parameter `id` names it. */
export const INCIDENT_PATH = '/incident';

/** The query that returns the fingerprints of an incident's firing alerts. No HTTP route leads to it. */
export const INCIDENT_ALERTS_PATH = '/incident-alerts';

/**
 * The internal path with which the node asks its history thread for recent readings. It is not an HTTP route. The
 * parameter `query` holds a {@link RecentQuery}.
 */
export const RECENT_READINGS_PATH = '/recent-readings';

export interface RecentQuery {
  /**
   * The series to read. `id` is -1 if the series has none. `generation` is the generation in which the id was last
   * freed, or 0 if the id never belonged to another series.
   */
  readonly series: readonly {
    readonly name: string;
    readonly id: number;
    readonly generation: number;
  }[];
}

/** The recent readings of one series. The answer to a {@link RecentQuery} is a list of these. */
export interface RecentReadings {
  readonly series: string;
  readonly last: { readonly at: number; readonly value: number } | null;
  readonly at: readonly number[];
  readonly values: readonly number[];
}

const TOOL_PARAMETERS = [
  inQuery(
    'catch_up',
    'If `true`, the member first waits up to 10 seconds to catch up with the leader. If that fails, the output begins with a warning.',
  ),
  inQuery(
    'progress',
    'If `true`, the response has lines with `progress`, and the query waits for its turn without a time limit. The response may then begin before the query does, and report a refusal in a line with `refused`.',
  ),
  inQuery(
    'columns',
    "The width of the client's terminal, to which `replay` and `explain` wrap their lines.",
  ),
];

/** The operations that the history thread answers from the journal or the log. */
export const HISTORY_OPERATIONS = {
  readings: {
    method: 'GET',
    path: '/readings',
    scope: 'read',
    ...AT_ANY_TIME,
    summary:
      'The readings of a series for a plot: the minimum, maximum and last value of each interval.',
    parameters: [
      required(inQuery('series', 'The name of the series.')),
      point('from', 'Start of the range (default: three hours before its end).'),
      point('to', 'End of the range (default: now).'),
      inQuery(
        'step',
        'The length of one interval, as a duration. The range may have at most 5,000 intervals. Default: whole minutes that give about 400 intervals.',
      ),
    ],
    answer: json(readingsSchema),
  },
  timeline: {
    method: 'GET',
    path: '/history/timeline',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The timeline, as `tocsin replay` prints it: one line of JSON per event.',
    parameters: [
      point('from', 'Start of the range (default: the start of the history).'),
      point('to', 'End of the range (default: now).'),
      inQuery('alert', ALERT_QUERY),
      inQuery('what', 'Only these kinds of events, such as firing,notify.'),
      inQuery('without', 'Leaves out these kinds of events, such as `withhold,attempt`.'),
      inQuery(
        'newest',
        'If true, the newest events come first, and `limit` leaves out the oldest.',
        z.boolean(),
      ),
      inQuery(
        'texts',
        'If true, each event has `subject` and `text`, as in the table of `tocsin replay`, and `label`, `shortText`, `isSentence` and `mergeKey`, which the tab Events uses. A failed attempt also has `failingSince`, the time since which its channel has failed.',
        z.boolean(),
      ),
      limitParameter('Maximum number of events (default: 1,000).'),
      QUICK,
    ],
    answer: { 'application/x-ndjson': timelineLineSchema },
  },
  explain: {
    method: 'GET',
    path: '/history/explain',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The history of an alert, as `tocsin explain` prints it.',
    parameters: [
      required(inQuery('alert', ALERT_QUERY)),
      point('from', 'Start of the range (default: the start of the history).'),
      point('to', 'End of the range (default: now).'),
      inQuery('why-not', 'A receiver: the response explains why it was not notified.'),
      inQuery(
        'days',
        'Covers only this many of the newest days on which the alert occurs. If there are more, the response has `hasEarlier: true`.',
        z.int().min(1),
      ),
      QUICK,
    ],
    answer: json(storiesSchema),
  },
  incidents: INCIDENTS_OPERATION,
  incident: INCIDENT_OPERATION,
  pages: {
    method: 'GET',
    path: '/history/pages',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The pages that people were sent, newest first, as far back as the journal reaches.',
    parameters: [
      inQuery(
        'person',
        'The name that the person had at the time of the page (default: all people).',
      ),
      point('from', 'Start of the range (default: the start of the history).'),
      point('to', 'End of the range (default: now).'),
      limitParameter('Maximum number of pages, up to 10,000 (default: 100).'),
    ],
    answer: json(recordedPagesSchema),
  },
  review: REVIEW_OPERATION,
  output: {
    method: 'GET',
    path: '/history/output',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The output of a command-line tool on the data of this node: `tocsin … --url`.',
    parameters: [
      required(
        inQuery(
          'arg',
          'One parameter for each argument. The first is `replay`, `explain`, `noise` or another history tool. `log` needs the scope `admin`.',
          z.array(z.string()),
        ),
      ),
      inQuery(
        'url',
        'The address of this node as the client knows it, for the link and the command in the report of an incident.',
      ),
      ...TOOL_PARAMETERS,
    ],
    answer: { 'application/x-ndjson': toolLineSchema },
  },
  whatIf: {
    method: 'POST',
    path: '/history/what-if',
    scope: 'what-if',
    hasLargeBody: true,
    catchUp: 'by-route',
    summary:
      'The output of `tocsin plan`, `tocsin what-if` or `tocsin tune` on the data of this node. It changes nothing.',
    parameters: [
      ...TOOL_PARAMETERS,
      inQuery(
        'not_leader',
        'If `true`, the leader answers 421, so that the client can ask a follower.',
      ),
    ],
    body: json(whatIfRequestSchema),
    answer: { 'application/x-ndjson': toolLineSchema },
  },
} as const satisfies Operations;

/** The fields that each event of `GET /history/timeline` has with `texts=true`. */
export interface EventTexts {
  readonly subject: string;
  readonly text: string;
  /** The word that labels the event, such as `fired`. */
  readonly label: string;
  readonly shortText: string;
  /** Whether `shortText` is a whole sentence. Otherwise it continues the name of the event's subject. */
  readonly isSentence: boolean;
  /** Events with the same key say the same, although they may be about different alerts. */
  readonly mergeKey: string;
}
