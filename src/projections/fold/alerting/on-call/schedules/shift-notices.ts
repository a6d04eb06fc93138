/**
 * Creates shift notices, and says which channels get which kinds.
 *
 * Two inaccuracies are accepted. A notice does not name an acknowledged alert that is in a dip. If an absence was entered
 * twice, ending one entry tells the cover's webhooks of a cancellation, although the other entry still applies.
 */

import { integrationKey, type Integration } from '#commands/config/config.ts';
import { labelsFrom } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { oweNotice } from '../../notifications/notices.ts';
import type { Recipient } from '../directory.ts';

/** The group key that receivers see in a shift notice. */
const GROUP_TEXT = 'shift:{}';

/**
 * Whether a channel gets a notice for each override and for each edit of the running shift. Programs depend on these
 * kinds. Any other channel is read by a person, and gets the kind `changed` instead.
 */
export function getsEachChange(tx: Transaction, { type }: Integration): boolean {
  return type === 'webhook' || !hasRule(tx, 'changedShiftNotices');
}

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
