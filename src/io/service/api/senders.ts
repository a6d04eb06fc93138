/** The API schemas for senders: the shards and other clusters that forward alerts to this cluster. */

import { z } from 'zod';
import { optionalTime } from './common-schemas.ts';
import { inPath, json, type Operations } from './operation.ts';

export const sendersSchema = z
  .array(
    z.object({
      name: z.string(),
      state: z
        .enum(['expected', 'up', 'down', 'left'])
        .describe(
          '`expected` means that other shards have named the sender, but it has not been heard from. `left` means that it was retired or announced its departure.',
        ),
      heardAt: optionalTime,
      periodMs: z.number().describe('The interval between two announcements of the sender.'),
    }),
  )
  .readonly();

export type SendersAnswer = z.infer<typeof sendersSchema>;

export const SENDER_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/senders',
    scope: 'read',
    summary: 'The shards and other clusters that forward alerts to this one.',
    answer: json(sendersSchema),
  },
  forget: {
    method: 'DELETE',
    path: '/senders/{name}',
    scope: 'admin',
    summary: 'Forgets a sender: its `TocsinShardDown` resolves, and its alerts expire.',
    parameters: [inPath('name', 'The name of a sender.')],
    answer: json(z.object({ name: z.string() })),
  },
} as const satisfies Operations;
