/** The API schemas for people and receivers that have a channel through which no message can get. */

import { z } from 'zod';
import { optionalTime, stringList } from './common-schemas.ts';

export const unreachableSchema = z.lazy(() =>
  z.object({
    name: z.string().describe('The name of the person or receiver.'),
    isPerson: z.boolean(),
    channels: z
      .array(
        z.object({
          integration: z.string().describe('The key of the channel, such as ana/twilio[0].'),
          obstacle: z
            .string()
            .describe(
              'One of invalid-credentials, forbidden, unknown-recipient, unsubscribed and blocked. Later releases may add values.',
            ),
          since: optionalTime,
          problem: z.string(),
          fix: z.string(),
        }),
      )
      .readonly()
      .describe('One item for each obstacle of each channel.'),
    otherChannels: stringList.describe(
      'The keys of the channels that take urgent pages, and have no known problem.',
    ),
    schedules: z
      .array(
        z.object({
          name: z.string(),
          when: z.enum(['now', 'next']),
          startsAt: optionalTime.describe('When the next shift begins. Null for `now`.'),
        }),
      )
      .readonly()
      .describe('The schedules that have the person on call now or next.'),
  }),
);

export type Unreachable = z.infer<typeof unreachableSchema>;

export const unreachableOnCallSchema = z
  .array(unreachableSchema)
  .readonly()
  .optional()
  .describe(
    'The people on call now or next who have a channel that cannot be reached. Absent if there are none.',
  );
