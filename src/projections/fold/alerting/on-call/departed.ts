/**
 * Handles departed alerts: alerts that a reload has routed out of a group, although integrations of that group are
 * still owed their resolution. The group treats a departed alert as permanently muted, and the alert no longer lists
 * the group in `groups`.
 *
 * The alert's `awaitedBy` counts the groups that list it as departed. Its row is kept while that count is not 0.
 */

import { hasRule } from '#state/fold-rules.ts';
import { configOf, ownerOf } from '#state/match/routing.ts';
import type { Alert, Group } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { announcedTo, isGuaranteedResolutions, recordedKeys } from './announced.ts';
import { recipientOf } from './directory.ts';

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;

/**
 * Whether a group must be kept to send the resolution of an alert that a reload takes out of it. That is so for:
 * - an alert that has a successor;
 * - a resolved alert that Tocsin raised itself;
 * - a firing alert of a check or a heartbeat, if none of its new groups has the same receiver.
 *
 * Other pushed alerts leave without a resolution, as in Alertmanager.
 */
function staysForResolution(tx: Transaction, { receiver }: Group, alert: Alert): boolean {
  if ((alert.replacedBy ?? alert.continuedIn) !== undefined) return true;
  if (alert.origin === null) return false;
  if (alert.resolved) return true;
  const hasReceiver = (key: string): boolean => tx.get('groups', key)?.receiver === receiver;
  return ownerOf(alert.origin) !== '' && !alert.groups.some(hasReceiver);
}

/**
 * Returns the group with `owesEnds` set if it must be kept to send the resolution of an alert that is being routed
 * elsewhere. `staying` lists the alerts that remain in the group.
 */
export function* withOwedResolutions(
  tx: Transaction,
  group: Group,
  staying: readonly string[],
): Interruptible<Group> {
  if (group.owesEnds === true || !hasRule(tx, 'successors')) return group;
  const stays = new Set(staying);
  const muted = new Set(group.last?.muted.map(({ fingerprint }) => fingerprint));
  for (const [i, fingerprint] of group.alerts.entries()) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    const alert = stays.has(fingerprint) ? undefined : tx.get('alerts', fingerprint);
    // Skip muted alerts. Their resolution must not be sent, but once an alert has departed it can no longer be muted.
    if (muted.has(fingerprint) && alert?.replacedBy === undefined) continue;
    if (alert !== undefined && staysForResolution(tx, group, alert))
      return { ...group, owesEnds: true };
  }
  return group;
}

/**
 * Whether integration `key` must be sent the resolutions of the group's alerts, even after a reload has routed them to
 * other groups.
 */
export function awaitsResolutions(tx: Transaction, group: Group, key: string): boolean {
  const recipient = recipientOf(configOf(tx).command.config, key);
  return (
    recipient?.integration.sendResolved === true &&
    isGuaranteedResolutions(group, key, recipient.receiver)
  );
}

/**
 * Returns the subset of `alerts` whose resolution is still owed to an integration of the group, either because the
 * integration is guaranteed resolutions or because the resolution belongs in its next digest.
 */
export function* awaitedOf(
  tx: Transaction,
  group: Group,
  alerts: readonly string[],
): Interruptible<readonly string[]> {
  const promised = new Set<string>();
  const ofDigests = new Set<string>();
  for (const key of new Set([...recordedKeys(group), ...Object.keys(group.held ?? {})])) {
    yield;
    const held = group.held?.[key];
    if (held !== undefined)
      for (const each of [...held.alerts, ...announcedTo(group, key)]) ofDigests.add(each);
    if (!awaitsResolutions(tx, group, key)) continue;
    const underWay = tx.get('notifications', group.owed[key] ?? '')?.firing ?? [];
    for (const each of [...announcedTo(group, key), ...underWay, ...(held?.sent?.firing ?? [])])
      promised.add(each);
  }
  const awaited: string[] = [];
  for (const [i, each] of alerts.entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    if (promised.has(each) || (ofDigests.has(each) && tx.get('alerts', each)?.resolved === true))
      awaited.push(each);
  }
  // Sort the result, because the order of a group's alerts depends on whether the group was loaded from a snapshot.
  return yield* sortInterruptibly(awaited, compareStrings);
}

/** Adds `change` to `awaitedBy` of each alert, which counts the groups that list the alert as departed. */
export function* countAwaited(
  tx: Transaction,
  alerts: readonly string[],
  change: 1 | -1,
): Interruptible<void> {
  for (const [i, fingerprint] of alerts.entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    if (tx.get('alerts', fingerprint) === undefined) continue;
    tx.update('alerts', fingerprint, (alert) => {
      alert.awaitedBy = (alert.awaitedBy ?? 0) + change;
      if (alert.awaitedBy === 0) delete alert.awaitedBy;
    });
  }
}
