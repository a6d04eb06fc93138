/**
 * `imported`: notifications about one group that another alerter sent before this cluster replaced
 * it. The receivers of the group get no notification twice, and are still notified of an end.
 */

import { LIMITS } from './limits.ts';
import { hexText, list, record, text, time, type TypeOf } from './schema.ts';

/** 16 hexadecimal digits each: see `projections/notifications/label-hash.ts`. */
const hashes = list(hexText(16), LIMITS.alertsPerGroup);

export const importedSchema = record({
  /** The key of the group as Alertmanager writes it: `{}/{team="x"}:{alertname="y"}`. */
  group: text(LIMITS.labelValue),
  receiver: text(LIMITS.name),
  /** When it expires, in log time. */
  expiresAt: time,
  /** The last notification of each integration. */
  notified: list(
    record({
      integration: text(LIMITS.integrationKey),
      at: time,
      firing: hashes,
      resolved: hashes,
    }),
    LIMITS.integrationsPerReceiver,
  ),
});

export type Imported = { readonly kind: 'imported' } & TypeOf<typeof importedSchema>;
