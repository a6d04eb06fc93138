/** `POST /tocsin/v1/receivers/{name}/test`: sends a test message and reports whether it arrived. */

import { z } from 'zod';
import { inPath, json, type Operation } from './operation.ts';
import { labels } from './words.ts';

export const receiverTestSchema = z.object({
  labels: labels
    .optional()
    .describe('Labels that are added to those of the test alert, or override them.'),
});

export const receiverTestedSchema = z.object({
  receiver: z.string(),
  sent: z
    .array(
      z.object({
        integration: z.string().describe('Its key, such as `team/webhook[0]`.'),
        alert: z.enum(['firing', 'resolved']),
        result: z
          .enum(['delivered', 'retry', 'rejected', 'unknown', 'unconfirmed'])
          .describe(
            '`unconfirmed`: a service has accepted it, and has not reported its end in time.',
          ),
        status: z.number().describe('HTTP status or the like; 0 without an answer.'),
        detail: z.string(),
        tookMs: z.number(),
      }),
    )
    .readonly(),
});

export type ReceiverTestAnswer = z.infer<typeof receiverTestedSchema>;

export const RECEIVER_OPERATIONS: readonly Operation[] = [
  {
    method: 'POST',
    path: '/receivers/{name}/test',
    scope: 'admin',
    summary: 'Sends a test notification to the integrations of a receiver, from this node.',
    parameters: [inPath('name', 'A receiver of the applied configuration.')],
    body: json(receiverTestSchema),
    answer: json(receiverTestedSchema),
  },
];
