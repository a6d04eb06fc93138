/**
 * Paces the notices that tell a person who has taken an alert, so that many answers in a row are not as many messages.
 *
 * A notice waits a few seconds, and until a minute after the previous notice of its reason. While it waits, the next
 * notice replaces it and names the alerts of both. A paced notice uses no allowance, so it delays no other message.
 */

import { REASSIGNED } from '#commands/notifications/decisions.ts';
import type { Notification } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import { BUNDLE_AFTER_MS, keepInAllowances } from '../bundles/allowances.ts';
import { oweNotice, type NoticeContent } from './notices.ts';
import { replaceNotification } from './notifications.ts';
import { withoutOutdated } from './superseded.ts';

/** The group key that receivers see in a notice about many groups. */
export const MANY_GROUPS_TEXT = 'acknowledged:{}';

/**
 * How long a notice waits at least. In this time its author can undo a slip, and a page that is on its way arrives
 * before the notice.
 */
const SETTLE_MS = 10_000;
/**
 * A waiting notice with this many alerts is not replaced, and the next notice is sent beside it. Otherwise each answer
 * would copy a list that grows without bound. So a reassignment of thousands of alerts gives one notice for each of its commands.
 */
const MERGED_ALERTS_MAX = 200;

/** Creates a notice to a person, or merges the notice with the notice that is waiting for the same integration. */
export function owePacedNotice(tx: Transaction, content: NoticeContent): void {
  const { integration } = content;
  const reason = content.reason === REASSIGNED ? REASSIGNED : 'acknowledged';
  const notices = tx.get('allowances', integration)?.notices;
  const lastId = notices?.[reason] ?? '';
  const last = tx.get('notifications', lastId);
  const isWaiting = last?.status === 'owed';
  const dueAt = isWaiting
    ? last.wakeAt
    : Math.max(tx.at + SETTLE_MS, (last?.lastAt ?? 0) + BUNDLE_AFTER_MS);
  const isMerged = isWaiting && canMerge(last, content);
  const earlier = isMerged ? withoutOutdated(tx, last) : null;
  const id = oweNotice(tx, earlier === null ? content : merged(earlier, content), Infinity, dueAt);
  if (isMerged) replaceNotification(tx, lastId, { cause: 'notice merged', replacedBy: id });
  const fields = { notices: { ...notices, [reason]: id } };
  keepInAllowances(tx, integration, fields, dueAt + BUNDLE_AFTER_MS);
}

/** One text names one reassignment. The integrations can differ if an edit has given the key to another integration. */
function canMerge(waiting: Notification, next: NoticeContent): boolean {
  const a = waiting.onCall?.reassigned;
  const b = next.onCall?.reassigned;
  if (a?.author !== b?.author || a?.to !== b?.to) return false;
  return waiting.integration === next.integration && waiting.firing.length < MERGED_ALERTS_MAX;
}

function merged(earlier: Notification, next: NoticeContent): NoticeContent {
  const added = new Set(next.firing);
  const isOnlyEarlier = (key: string): boolean => !added.has(key);
  const authors = earlier.onCall?.acknowledged?.filter(([key]) => isOnlyEarlier(key));
  const { escalation, acknowledged = [], ...onCall } = next.onCall ?? {};
  return {
    ...next,
    ...(earlier.groupText !== next.groupText && { groupText: MANY_GROUPS_TEXT, groupLabels: [] }),
    alerts: earlier.alerts
      .filter(({ fingerprint }) => isOnlyEarlier(fingerprint))
      .concat(next.alerts),
    firing: earlier.firing.filter(isOnlyEarlier).concat(next.firing),
    onCall: {
      ...onCall,
      ...(escalation !== undefined && escalation === earlier.onCall?.escalation && { escalation }),
      ...(authors && { acknowledged: authors.concat(acknowledged) }),
    },
  };
}
