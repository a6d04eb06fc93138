/** The header with which a cluster that forwards alerts announces itself to its target, and the answer of a Tocsin. */

import { z } from 'zod';
import { LIMITS } from '../../commands/limits.ts';
import {
  CLUSTER_MARK_LENGTH,
  SENDER_KEEP_MS,
  SENDERS_MAX,
  TAKE_OVER_MAX,
} from '../../commands/senders.ts';

/** On a `POST /api/v2/alerts`. Its value is a query string, so names can be any text. */
export const SENDER_HEADER = 'Tocsin-Sender';

const name = z.string().min(1).max(LIMITS.name);
const duration = z.coerce.number().int().min(1).max(SENDER_KEEP_MS);

const position = z.string().regex(/^[0-9a-f]{0,16}$/);

export const announcementSchema = z.object({
  name,
  signal: z.enum(['alive', 'goodbye']),
  cluster: z.string().max(CLUSTER_MARK_LENGTH),
  periodMs: duration,
  refreshMs: duration,
  settleMs: duration,
  shards: z.array(name).max(SENDERS_MAX).readonly(),
  /** Asks for the series that have moved to this shard: empty, or `next` of the last answer. */
  moved: position.optional(),
});

export type Announcement = z.infer<typeof announcementSchema>;

const movedAlert = z.object({ fingerprint: position, value: z.number() });
const movedSeries = z.object({
  name: z.string().max(LIMITS.seriesName),
  alerts: z.array(movedAlert).max(TAKE_OVER_MAX).readonly(),
});

export const movedAnswerSchema = z.object({
  series: z.array(movedSeries).max(TAKE_OVER_MAX).readonly(),
  next: position.nullable(),
  /** In the answer to an announcement that does not ask: the next one should. */
  shouldAsk: z.boolean().optional(),
});

export type MovedAnswer = z.infer<typeof movedAnswerSchema>;

/** Servers refuse long headers. Without the list, only a shard that never came up goes unnoticed. */
const HEADER_LENGTH_MAX = 7_000;

export function announcementText({ shards, ...fields }: Announcement): string {
  const query = new URLSearchParams();
  for (const [key, value] of Object.entries(fields)) query.set(key, String(value));
  const short = query.toString();
  for (const shard of shards) query.append('of', shard);
  return query.toString().length > HEADER_LENGTH_MAX ? short : query.toString();
}
