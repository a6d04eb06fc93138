/**
 * The command `imported` records the notifications that another alerter sent about one group before this cluster
 * replaced that alerter. As a result, the receivers of the group are not notified twice, and are still notified of the
 * resolution.
 */

import { LIMITS } from '../limits.ts';
import { hexText, list, record, text, time, type TypeOf } from '../schema.ts';

/** Hashes of label sets, each with 16 hexadecimal digits; see `projections/fold/alerting/notifications/label-hash.ts`. */
const hashes = list(hexText(16), LIMITS.alertsPerGroup);

export const importedSchema = record({
  /** The key of the group as Alertmanager writes it: `{}/{team="x"}:{alertname="y"}`. */
  group: text(LIMITS.labelValue),
  receiver: text(LIMITS.name),
  /** The log time at which this record expires. */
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
