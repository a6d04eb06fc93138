/**
 * Defines the HTTP header with which a cluster that forwards alerts announces itself to its target, and the answer of a
 * Tocsin target.
 */

import { z } from 'zod';
import {
  CLUSTER_MARK_LENGTH,
  SENDER_KEEP_MS,
  SENDERS_MAX,
  HAND_OVER_MAX,
} from '#commands/input/senders.ts';
import { LIMITS } from '#commands/limits.ts';

/** The header is sent with `POST /api/v2/alerts`. Its value is a query string, so names may contain any character. */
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
  /**
   * Asks for the series that have moved to this shard. It is empty to start, and then `next` from the previous answer.
   */
  moved: position.optional(),
});

export type Announcement = z.infer<typeof announcementSchema>;

const movedAlert = z.object({ fingerprint: position, value: z.number() });
const movedSeries = z.object({
  name: z.string().max(LIMITS.seriesName),
  alerts: z.array(movedAlert).max(HAND_OVER_MAX).readonly(),
});

export const movedAnswerSchema = z.object({
  series: z.array(movedSeries).max(HAND_OVER_MAX).readonly(),
  next: position.nullable(),
  /** Set if the announcement did not ask for moved series, but the next announcement should. */
  shouldAsk: z.boolean().optional(),
});

export type MovedAnswer = z.infer<typeof movedAnswerSchema>;

/**
 * Servers refuse long headers, so above this length the list of shards is left out. The only loss is that the target
 * cannot report a shard that never started.
 */
const HEADER_LENGTH_MAX = 7_000;

export function announcementText({ shards, ...fields }: Announcement): string {
  const query = new URLSearchParams();
  for (const [key, value] of Object.entries(fields)) query.set(key, String(value));
  const short = query.toString();
  for (const shard of shards) query.append('of', shard);
  return query.toString().length > HEADER_LENGTH_MAX ? short : query.toString();
}
