/**
 * Folds the `digest` command, which ends a digest window and creates one notification for all groups collected in it.
 *
 * The command names the end time of its window, so it takes effect only once. A group stays collected until a digest with
 * its alerts is delivered. So a failed digest loses nothing: it is replaced at the end of the next window.
 */

import { castDraft } from 'immer';
import type { Digest } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { alertsOf } from '../notifications/contents.ts';
import { oweNotification } from '../notifications/creation.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { announcedTo } from './announced.ts';
import { closeDigest, setDigestAlerts } from './digest-outcomes.ts';
import { digestTimer } from './digest-windows.ts';
import { recipientOf, type Recipient } from './directory.ts';
import { withDeadline } from './fallbacks.ts';
import { isOfLowUrgency } from './message-context.ts';

/** The group key that receivers see in a digest. */
const GROUP_TEXT = 'digest:{}';

/** Folds a `digest` command: closes the window, and creates the notification if any group has something to report. */
export function* digest(tx: Transaction, command: Digest): Interruptible<void> {
  const { integration, tick } = command;
  const row = tx.get('digests', integration);
  if (row?.endsAt !== tick) {
    const why = `its time is not the end of the window of ${integration}`;
    tx.note({ kind: 'ignored', command: 'digest', subject: integration, why });
    return;
  }
  tx.clearTimer('flushTimers', digestTimer(integration), tick);
  const closed = tx.update('digests', integration, (window) => {
    window.endsAt = 0;
    window.count = 0;
  });
  const before = tx.get('notifications', row.owed ?? '');
  // The previous digest is still being sent. What happens to the collected groups is decided when its outcome is folded.
  if (before?.status === 'trying') return;
  const id = tx.newNotificationId();
  const recipient = recipientOf(configOf(tx).command.config, integration);
  const { alerts, groups, isQuiet } = yield* takeGroups(tx, command, id, recipient);
  const owed = groups === 0 ? null : id;
  if (row.owed !== null)
    replaceNotification(tx, row.owed, { cause: 'newer decision', replacedBy: owed });
  yield* closeDigest(tx, integration, { ...closed, owed }, Math.max(tx.at, tick + 1));
  if (recipient === undefined || owed === null) return;
  const { isPerson, name } = recipient.receiver;
  const firing = alerts.filter((each) => !each.resolved).map((each) => each.fingerprint);
  const resolved = alerts.filter((each) => each.resolved).map((each) => each.fingerprint);
  const onCall = {
    ...(isPerson === true ? { person: name } : {}),
    digest: { groups, firing: firing.length, resolved: resolved.length },
    ...(isQuiet && { isQuiet }),
  };
  const about = { group: '', groupText: GROUP_TEXT, groupLabels: [], receiver: name, integration };
  const doubt =
    before?.uncertain === true && row.owed !== null
      ? { notification: row.owed, surely: [], maybe: [] }
      : undefined;
  oweNotification(
    tx,
    id,
    { ...about, reason: 'digest', alerts, firing, resolved, onCall },
    { doubt, repeatIntervalMs: configOf(tx).command.config.route.repeatIntervalMs },
  );
}

interface DigestContent {
  readonly alerts: readonly NotifiedAlert[];
  /** The number of groups in the digest. */
  readonly groups: number;
  /** Whether the digest stands in only for notifications of low urgency. */
  readonly isQuiet: boolean;
}

/**
 * Records in each group which of its alerts digest `id` lists, and releases the groups that have nothing to report.
 */
function* takeGroups(
  tx: Transaction,
  { groups: parts, integration }: Digest,
  id: string,
  recipient: Recipient | undefined,
): Interruptible<DigestContent> {
  const all = new Map<string, NotifiedAlert>();
  let groups = 0;
  let isQuiet = true;
  for (const part of parts) {
    yield;
    const key = part.group;
    const group = tx.get('groups', key);
    const held = group?.held?.[integration];
    if (group === undefined || held === undefined) continue;
    const { alerts, firing, resolved } = yield* alertsOf(tx, part);
    const announced = announcedTo(group, integration);
    // A group that is collected again still contains the resolved alerts that its last notification reported. Do not report
    // these resolutions twice.
    const notifiedResolutions = new Set(
      hasRule(tx, 'digestsOnce') ? group.told[integration]?.resolved : [],
    );
    for (const each of [...held.alerts, ...announced]) notifiedResolutions.delete(each);
    const news = alerts.filter(
      (each) => !each.resolved || !notifiedResolutions.has(each.fingerprint),
    );
    // Without `send_resolved`, leave out resolved alerts, except an alert that fired and resolved while it was collected.
    // Otherwise the integration would never hear of that alert.
    const shown = news.filter(
      (each) =>
        !each.resolved ||
        recipient?.integration.sendResolved === true ||
        !announced.has(each.fingerprint),
    );
    if (recipient === undefined || shown.length === 0) {
      setDigestAlerts(tx, key, integration, []);
      continue;
    }
    groups++;
    const fallbackFor =
      recipient.receiver.name === group.receiver
        ? undefined
        : group.fallbacks?.[integration]?.standsFor;
    isQuiet &&= isOfLowUrgency(tx, group, { integration, reason: 'digest' }, fallbackFor);
    for (const each of shown) all.set(each.fingerprint, each);
    const named = new Set([...firing, ...resolved]);
    const after = tx.update('groups', key, (row) => {
      (row.held ??= {})[integration] = {
        alerts: held.alerts.filter((each) => named.has(each)),
        sent: castDraft({ notification: id, firing, resolved }),
      };
    });
    if (firing.length > 0) tx.put('groups', key, withDeadline(tx, after, integration));
  }
  return { alerts: [...all.values()], groups, isQuiet };
}
