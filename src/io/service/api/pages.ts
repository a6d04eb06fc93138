/** The API schemas for pages by hand, and for closing such a page or the alert of an intake. */

import { z } from 'zod';
import { ackRequestSchema } from './acks.ts';
import { labels, owningTeam, stringList, time } from './common-schemas.ts';
import { inPath, inQuery, json, type Operations } from './operation.ts';
import { selectionSchema } from './selection.ts';

/**
 * The most pages by hand that the state holds, including recently closed pages. `max_alerts` does not apply to pages,
 * because people need to page each other most during a storm. Beyond this limit, a new page is refused.
 */
export const PAGES_MAX = 1_000;

export const pageRequestSchema = z.object({
  to: z.string().describe('The name of a person, a schedule or a policy.'),
  summary: z.string().describe('What the paged person reads.'),
  author: z.string(),
  incident: z
    .string()
    .optional()
    .describe(
      'The id of an incident, to which the page adds a responder. The page gets it as the label `incident`. Only the form of the id is checked, so that a page never waits for the history.',
    ),
  requestId: z
    .string()
    .optional()
    .describe(
      'A random text. If you send the same body with the same `requestId` again, no second page opens.',
    ),
});

export type PageRequest = z.infer<typeof pageRequestSchema>;

/** Whom a page reaches if nobody acknowledges it. */
const pageCourseSchema = z.object({
  notifies: stringList.describe('The people and receivers that the page notifies at once.'),
  next: z
    .object({ notifies: stringList, afterSeconds: z.number() })
    .nullable()
    .describe('The first later step that notifies somebody else, or null if no step does.'),
  text: z.string().describe('The same facts in words.'),
});

export type PageCourse = z.infer<typeof pageCourseSchema>;

export const openedPageSchema = z.object({
  fingerprint: z.string().describe('The fingerprint of the alert that the page is.'),
  incident: z.string().optional().describe('The `incident` of the request, if it has one.'),
  warnings: stringList
    .optional()
    .describe('Present if the page notifies nobody now, because nobody is on call or it is muted.'),
  course: pageCourseSchema
    .optional()
    .describe('Whom the page reaches if nobody acknowledges it. Absent if there are warnings.'),
});

export type OpenedPage = z.infer<typeof openedPageSchema>;

const pageSchema = z.object({
  fingerprint: z.string(),
  labels,
  to: z.string().describe('The current name of the paged person, schedule or policy.'),
  summary: z.string(),
  author: z.string(),
  at: time,
  expiresAt: time.describe('When the page resolves unless it is closed.'),
});

export type PageAnswer = z.infer<typeof pageSchema>;

const pageListSchema = z.lazy(() =>
  z.object({
    pages: z.array(pageSchema).readonly().describe('The open pages, newest first.'),
    targets: z
      .array(
        z.object({
          name: z.string(),
          kind: z.enum(['escalation', 'schedule', 'person']),
          urgency: z.literal('low').optional().describe('Present for a policy of low urgency.'),
          team: owningTeam.describe(
            'The team of the policy or the schedule, or the first team of the person.',
          ),
          course: pageCourseSchema
            .optional()
            .describe('With `courses`: whom a page would reach now if nobody acknowledged it.'),
        }),
      )
      .readonly()
      .describe('The names that can be paged.'),
  }),
);

export type PageList = z.infer<typeof pageListSchema>;

export const closeRequestSchema = selectionSchema.extend({
  author: ackRequestSchema.shape.author,
  comment: ackRequestSchema.shape.comment,
});

export type CloseRequest = z.infer<typeof closeRequestSchema>;

/** The most alerts that `notClosed` lists. Further alerts are only counted. */
export const NOT_CLOSED_LISTED_MAX = 100;

export const closeAnswerSchema = z.object({
  closed: stringList.describe('The fingerprints of the closed alerts.'),
  notClosed: z
    .array(
      z.object({
        fingerprint: z.string(),
        reason: z.string().describe('How the alert ends, in words.'),
      }),
    )
    .readonly()
    .describe(
      `At most ${NOT_CLOSED_LISTED_MAX} of the selected alerts that go on firing, because a person cannot close them.`,
    ),
  notClosedCount: z.number().describe('The number of all selected alerts that go on firing.'),
});

export type CloseAnswer = z.infer<typeof closeAnswerSchema>;

export const PAGE_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/pages',
    scope: 'read',
    hasPast: true,
    summary: 'Lists the open pages by hand, and the names that can be paged.',
    parameters: [inQuery('courses', 'If `true`, says for each name whom a page would reach.')],
    answer: json(pageListSchema),
  },
  create: {
    method: 'POST',
    path: '/pages',
    scope: 'silence',
    summary: 'Pages a person, a schedule or a policy by hand, also as a responder to an incident.',
    body: json(pageRequestSchema),
    answer: json(openedPageSchema),
  },
  delete: {
    method: 'DELETE',
    path: '/pages/{fingerprint}',
    scope: 'silence',
    summary: 'Closes a page by hand, and returns it.',
    parameters: [inPath('fingerprint', 'The fingerprint of the page.')],
    answer: json(pageSchema),
  },
  closeAlerts: {
    method: 'POST',
    path: '/alerts/close',
    scope: 'silence',
    summary:
      'Closes firing alerts of intakes, pages by hand, and troubles of lost sources. If only other alerts are selected, the status is 409.',
    body: json(closeRequestSchema),
    answer: json(closeAnswerSchema),
  },
} as const satisfies Operations;
