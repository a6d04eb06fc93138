/** Basic schemas that many API responses share. */

import { z } from 'zod';

/** A time as RFC 3339 with milliseconds. */
export const time = z.string().meta({ format: 'date-time' });

/** Like {@link time}, but null if the time is not set. */
export const optionalTime = time.nullable();

export const labels = z.record(z.string(), z.string());

export const stringList = z.array(z.string()).readonly();

/** A flag that is left out if it is false. */
export const trueOrAbsent = z.literal(true).optional();

export const actorSchema = z
  .object({
    kind: z.enum([
      'user',
      'token',
      'address',
      'signal',
      'node',
      'link',
      'slack',
      'telegram',
      'sms',
      'call',
      'pushover',
      'intake',
    ]),
    name: z.string(),
  })
  .describe('Who made the request, as far as authentication has established that.');

export const owningTeam = z
  .string()
  .optional()
  .describe('The team that owns the definition. Absent if it has no team.');

export const outageSchema = z
  .object({
    from: time,
    to: time,
    kind: z
      .enum(['no leader', 'recovery', 'lost history'])
      .describe(
        'A `recovery` ended with a restore or with `--standalone`. If the recovered data was five minutes old or older, the kind is `lost history`: the cluster may have acted in that time.',
      ),
    text: z.string().describe('A sentence with the start and the end.'),
  })
  .describe('A second or more in which Tocsin was not running, or had no leader.');

export type Outage = z.infer<typeof outageSchema>;

export const outageList = z
  .array(outageSchema)
  .readonly()
  .optional()
  .describe(
    'The outages that overlap the range, oldest first. They may hide alerts. Absent if there are none.',
  );
