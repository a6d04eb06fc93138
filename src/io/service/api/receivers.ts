/**
 * The API schemas for `POST /tocsin/v1/receivers/{name}/test`, which sends a test notification and reports whether it
 * arrived.
 */

import { z } from 'zod';
import { labels } from './common-schemas.ts';
import { inPath, json, type Operations } from './operation.ts';

export const receiverTestSchema = z.object({
  labels: labels
    .optional()
    .describe('Labels to add to the test alert. They override its own labels.'),
  definition: z
    .record(z.string(), z.unknown())
    .optional()
    .describe(
      'A draft to test in place of the stored definition. It is read as in a `PUT`, but not saved.',
    ),
  kind: z
    .enum(['receivers', 'people'])
    .optional()
    .describe('What `definition` is. Default: `receivers`.'),
});

export const receiverTestedSchema = z.lazy(() =>
  z.object({
    receiver: z.string(),
    sent: z
      .array(
        z.object({
          integration: z.string().describe('The key of the channel, such as `team/webhook[0]`.'),
          alert: z.enum(['firing', 'resolved']),
          result: z
            .enum(['delivered', 'retry', 'rejected', 'unknown', 'unconfirmed'])
            .describe(
              '`unconfirmed` means that a service accepted the message, but did not report its delivery in time.',
            ),
          status: z.number().describe('The HTTP or SMTP status, or 0 if there was no response.'),
          detail: z.string(),
          tookMs: z.number(),
          wayBack: z
            .object({
              problem: z.string().nullable().describe('Null if answers can arrive.'),
              warning: z
                .string()
                .optional()
                .describe('A setting at the service that probably disturbs answers.'),
            })
            .optional()
            .describe('Present for the firing message of a channel with `interactive: true`.'),
        }),
      )
      .readonly(),
  }),
);

export type ReceiverTestAnswer = z.infer<typeof receiverTestedSchema>;

export const RECEIVER_OPERATIONS = {
  test: {
    method: 'POST',
    path: '/receivers/{name}/test',
    scope: 'admin',
    needs: 'state',
    catchUp: 'if-possible',
    summary: 'Sends a test notification to the channels of a receiver, from this node.',
    parameters: [
      inPath(
        'name',
        'A receiver or person of the applied configuration, or the name of the draft.',
      ),
    ],
    body: json(receiverTestSchema),
    answer: json(receiverTestedSchema),
  },
} as const satisfies Operations;
