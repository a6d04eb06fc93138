/** The API schemas that help to set up an intake: the last body that the intake received, and the preview of a body. */

import { z } from 'zod';
import { labels, time } from './common-schemas.ts';
import { inPath, json, type Operations } from './operation.ts';

export const intakeFormat = z.enum([
  'pagerduty',
  'opsgenie',
  'alertmanager',
  'sns',
  'oncall',
  'mapping',
]);
export const intakeAction = z.enum(['trigger', 'close', 'acknowledge', 'unacknowledge', 'update']);

const route = z
  .enum(['webhook', 'pagerduty', 'opsgenie'])
  .describe("The kind of URL that takes the body. OnCall's URLs are `webhook`.");

export const lastBodySchema = z.object({
  member: z
    .string()
    .describe('The member that answers. Each member knows only the requests that it received.'),
  last: z
    .object({
      at: time,
      route,
      text: z.string().describe('The body, with `<key>` in place of the key. It may not be JSON.'),
      truncated: z.boolean().describe('True if `text` is only the beginning of the body.'),
    })
    .nullable()
    .describe('Null if this member has received no body for the intake since it started.'),
});

export type LastBodyAnswer = z.infer<typeof lastBodySchema>;

export const intakePreviewRequestSchema = z.strictObject({
  definition: z
    .record(z.string(), z.unknown())
    .optional()
    .describe('A draft of the intake, as for a PUT. Default: the stored intake.'),
  body: z
    .string()
    .optional()
    .describe('The text of the body to read. Default: the last body that this member received.'),
  route: route.optional().describe('Default: the route of the last body, or else `webhook`.'),
});

export type IntakePreviewRequest = z.infer<typeof intakePreviewRequestSchema>;

export const intakePreviewSchema = z.lazy(() =>
  z.object({
    format: intakeFormat.describe('The format in which the body was read.'),
    refusal: z
      .string()
      .nullable()
      .describe('Why the intake would refuse the body. Null if the intake would accept it.'),
    events: z
      .array(
        z.object({
          action: intakeAction,
          id: z.string(),
          hasNewId: z
            .boolean()
            .describe('True if the body gives no id. The sender then cannot close the alert.'),
          labels: labels.describe('Empty unless the action is `trigger`.'),
          annotations: labels,
          url: z.string().describe("The address of the problem in the sender's tool, or empty."),
        }),
      )
      .describe('The first 20 events of the body.'),
    eventCount: z.number().describe('The number of all events of the body.'),
    failures: z
      .array(
        z.object({
          template: z.string().describe('The key of the template: `mapping.id` or `labels.host`.'),
          message: z.string().describe('Where and why the template failed.'),
        }),
      )
      .describe('The templates that failed with this body. The events are made without them.'),
  }),
);

export type IntakePreview = z.infer<typeof intakePreviewSchema>;

const name = inPath('name', 'The name of an intake.');

export const INTAKE_OPERATIONS = {
  lastBody: {
    method: 'GET',
    path: '/intakes/{name}/last-body',
    scope: 'admin',
    needs: 'state',
    skipsReadLimit: true,
    summary: 'The last body that this member received for an intake, without the key.',
    parameters: [name],
    answer: json(lastBodySchema),
  },
  preview: {
    method: 'POST',
    path: '/intakes/{name}/preview',
    scope: 'admin',
    needs: 'state',
    catchUp: 'if-possible',
    summary: 'The events that an intake, or a draft of it, reads from a body. It changes nothing.',
    parameters: [name],
    body: json(intakePreviewRequestSchema),
    answer: json(intakePreviewSchema),
  },
} as const satisfies Operations;
