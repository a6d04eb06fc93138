/** The settings of a `host` monitor, in the file and as they are stored. */

import { z } from 'zod';
import { SECOND_MS } from '#base/lib/time/durations.ts';
import { duration, fields, flag, maybe } from '#base/schema/fields.ts';
import type { MonitorSchema } from '../monitor-type.ts';

const hostFields = fields({ interval: maybe(duration), demo: maybe(flag) });

export const storedSettings = z.object({ demo: z.boolean().default(false) });

export const hostSchema: MonitorSchema<z.infer<typeof hostFields>> = {
  fields: hostFields,
  example: '{interval: 10s}',
  defaultIntervalMs: 10 * SECOND_MS,
  canPollFromAll: true,
  settingsOf: ({ demo }): z.input<typeof storedSettings> => (demo === true ? { demo } : {}),
};
