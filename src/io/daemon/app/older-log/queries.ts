/** Declares what a member may ask about the log of another member. Data is chosen by index or hash, and never by name. */

import { z } from 'zod';

/** The most segments in one copy. Only a flood of input fills that many within an hour. */
export const SEGMENTS_MAX = 1_024;
/** The most chunks of a snapshot that one query asks for. */
export const HASHES_MAX = 256;

const index = z.int().min(0);

export const querySchema = z.discriminatedUnion('what', [
  /** Asks for a {@link Plan} that ends with the entry `to`, whose log time is about `toAt`. */
  z.object({ what: z.literal('plan'), from: index, to: index, toAt: index, bytesMax: index }),
  /** Asks for the file of the segment that has the entry `index`. */
  z.object({ what: z.literal('segment'), index }),
  z.object({ what: z.literal('manifest'), index }),
  /** Asks for chunks of the snapshot `index`. The answer is a list of the first chunks, and has at least one chunk. */
  z.object({
    what: z.literal('chunks'),
    index,
    hashes: z.array(z.string().regex(/^[0-9a-f]{64}$/)).max(HASHES_MAX),
  }),
]);

export type Query = z.infer<typeof querySchema>;

/** What to fetch for one copy. */
export const planSchema = z.object({
  /** The first entry that is wanted from each segment, oldest first. */
  starts: z.tuple([index], index).refine((starts) => starts.length <= SEGMENTS_MAX),
  /** The indexes of the snapshots, oldest first. */
  snapshots: z.array(index),
  /** About how much space the copy needs. */
  bytes: index,
});

export type Plan = z.infer<typeof planSchema>;
