/** Schemas that several answers share. */

import { z } from 'zod';

/** A time as RFC 3339 with milliseconds. */
export const time = z.string().meta({ format: 'date-time' });

/** The same; null for "not set". */
export const optionalTime = time.nullable();

export const labels = z.record(z.string(), z.string());

/**
 * Every route returns an error as a sentence in a JSON string, as Alertmanager's clients expect.
 */
export const problemSchema = z.string().describe('The problem, its location, and how to fix it.');

export const actorSchema = z
  .object({
    kind: z.enum(['user', 'token', 'address', 'signal', 'node']),
    name: z.string(),
  })
  .describe('Who asked for it, as far as that was proven.');
