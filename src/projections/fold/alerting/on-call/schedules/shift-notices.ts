/** Creates shift notices. */

import { integrationKey } from '#commands/config/config.ts';
import { labelsFrom } from '#commands/labels.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { oweNotice } from '../../notifications/notices.ts';
import type { Recipient } from '../directory.ts';

/** The group key that receivers see in a shift notice. */
const GROUP_TEXT = 'shift:{}';

/** Creates a shift notice that is not sent after the log time `expiresAt`. Returns the id of the notice. */
export function oweShiftNotice(
  tx: Transaction,
  { integration, receiver: { isPerson, name } }: Recipient,
  { schedule, shift }: { readonly schedule: string; readonly shift: ShiftNotice },
  expiresAt: number,
): string {
  const content = {
    groupText: GROUP_TEXT,
    groupLabels: labelsFrom([]),
    receiver: name,
    integration: integrationKey(name, integration),
    reason: 'shift',
    alerts: [],
    firing: [],
    resolved: [],
    onCall: { schedule, ...(isPerson === true && { person: name }), shift },
  } as const;
  return oweNotice(tx, content, expiresAt);
}
