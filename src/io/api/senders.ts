/** Senders in the API: their list, and the header with which they announce themselves. */

import { z } from 'zod';
import { LIMITS } from '../../commands/limits.ts';
import { CLUSTER_MARK_LENGTH, SENDER_KEEP_MS, SENDERS_MAX } from '../../commands/senders.ts';
import { SENDER_STATES } from '../../projections/tables/senders.ts';
import { inPath, json, type Operation } from './operation.ts';
import { optionalTime } from './words.ts';

/** On a `POST /api/v2/alerts`. Its value is a query string, so names can be any text. */
export const SENDER_HEADER = 'Tocsin-Sender';

const name = z.string().min(1).max(LIMITS.name);
const duration = z.coerce.number().int().min(1).max(SENDER_KEEP_MS);

export const announcementSchema = z.object({
  name,
  signal: z.enum(['alive', 'goodbye']),
  cluster: z.string().max(CLUSTER_MARK_LENGTH),
  periodMs: duration,
  refreshMs: duration,
  settleMs: duration,
  shards: z.array(name).max(SENDERS_MAX).readonly(),
});

export type Announcement = z.infer<typeof announcementSchema>;

/** Servers refuse long headers. Without the list, only a shard that never came up goes unnoticed. */
const HEADER_LENGTH_MAX = 7_000;

export function announcementText({ shards, ...fields }: Announcement): string {
  const query = new URLSearchParams();
  for (const [key, value] of Object.entries(fields)) query.set(key, String(value));
  const short = query.toString();
  for (const shard of shards) query.append('of', shard);
  return query.toString().length > HEADER_LENGTH_MAX ? short : query.toString();
}

export const sendersSchema = z
  .array(
    z.object({
      name: z.string(),
      state: z
        .enum(SENDER_STATES)
        .describe('`expected`: only other shards have named it. `left`: retired, or said goodbye.'),
      heardAt: optionalTime,
      periodMs: z.number().describe('Between two announcements.'),
    }),
  )
  .readonly();

export type SendersAnswer = z.infer<typeof sendersSchema>;

export const SENDER_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/senders',
    scope: 'read',
    summary: 'The shards and other clusters that forward alerts to this one.',
    answer: json(sendersSchema),
  },
  {
    method: 'DELETE',
    path: '/senders/{name}',
    scope: 'admin',
    summary: 'Forgets a sender: its `TocsinShardDown` resolves, and its alerts expire.',
    parameters: [inPath('name', 'The name of a sender.')],
    answer: json(z.object({ name: z.string() })),
  },
];
