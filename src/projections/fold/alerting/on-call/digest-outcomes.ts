/** Applies the outcome of sending a digest to the groups in it. The digest counts as a notification of each group. */

import type { Outcome } from '#commands/notifications/delivery.ts';
import { isChat } from '#state/config/chats.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Notification } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { DigestWindow } from '#state/tables/digests.ts';
import type { Transaction } from '#state/transaction.ts';
import { markNotified, markUncertain } from '../alerts/groups.ts';
import { asUnconfirmed } from '../notifications/followed.ts';
import { announcedTo } from './announced.ts';
import { openWindow, windowMs } from './digest-windows.ts';
import { recipientOf } from './directory.ts';
import { recordRejection } from './escalations.ts';
import { expireDeadline } from './fallbacks.ts';

/** Sets the alerts that a group collects for the digest of `integration`. An empty list releases the group. */
export function setDigestAlerts(
  tx: Transaction,
  key: string,
  integration: string,
  alerts: string[],
): void {
  tx.update('groups', key, (group) => {
    const held = (group.held ??= {});
    if (alerts.length > 0) held[integration] = { alerts };
    else delete held[integration];
    if (Object.keys(held).length === 0) delete group.held;
  });
}

/** Applies the result of an attempt to send digest `id` to each of its groups, and then to the digest window. */
export function* digestOutcome(
  tx: Transaction,
  id: string,
  row: Notification,
  result: Outcome['result'],
): Interruptible<void> {
  const { integration } = row;
  const window = tx.get('digests', integration);
  if (window?.owed !== id || result === 'retry') return;
  const isSent = result === 'delivered' || result === 'accepted';
  const receiver = recipientOf(configOf(tx).command.config, integration)?.receiver;
  const mayHaveSteps = hasRule(tx, 'teamChats') && receiver !== undefined && isChat(receiver);
  for (const key of new Set(window.groups)) {
    yield;
    const group = tx.get('groups', key);
    const { alerts = [], sent } = group?.held?.[integration] ?? {};
    if (group === undefined || sent?.notification !== id) continue;
    if (result === 'unknown') {
      markUncertain(tx, id, { group: key, integration, firing: sent.firing });
      continue;
    }
    // If the digest was rejected, later ticks notify the firing alerts again. Alerts that resolved before they were
    // ever notified would be lost, so they stay collected for the next digest.
    const done = new Set(
      isSent
        ? [...sent.firing, ...sent.resolved]
        : [...sent.firing, ...announcedTo(group, integration)],
    );
    const rest = alerts.filter((each) => !done.has(each));
    setDigestAlerts(tx, key, integration, rest);
    const told = { at: tx.at, ...sent };
    if (result === 'delivered') yield* markNotified(tx, key, integration, told);
    else if (isSent)
      yield* markNotified(tx, key, integration, asUnconfirmed(told, group.told[integration]));
    else {
      // No tick repeats a step that a chat has rejected in a digest, so the catch-all must get the alerts now.
      if (mayHaveSteps) recordRejection(tx, { group: key, integration });
      expireDeadline(tx, key, integration);
    }
  }
  if (result === 'unknown') return;
  const nextAt = tx.at + (isSent ? 1 : windowMs(tx, integration));
  yield* closeDigest(tx, integration, { ...window, owed: null }, nextAt);
}

/**
 * Stores the digest row of an integration, keeping only the groups that are still collected. If groups remain, but no window
 * is open and no digest is owed, opens a window that ends at `nextAt` so that they are sent. The given `row` replaces
 * the stored row.
 */
export function* closeDigest(
  tx: Transaction,
  integration: string,
  row: DigestWindow,
  nextAt: number,
): Interruptible<void> {
  const groups: string[] = [];
  for (const key of new Set(row.groups)) {
    yield;
    if (tx.get('groups', key)?.held?.[integration] !== undefined) groups.push(key);
  }
  const after = { ...row, groups };
  if (row.owed !== null || row.endsAt !== 0) tx.put('digests', integration, after);
  else if (groups.length === 0) tx.remove('digests', integration);
  else tx.put('digests', integration, openWindow(tx, integration, after, nextAt));
}
