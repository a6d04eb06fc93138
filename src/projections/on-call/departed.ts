/**
 * Alerts that a reload has taken out of a group, and whose ends its integrations are still owed. For the group they are
 * as if muted for ever; they do not name it among their groups.
 *
 * Promise: the row of such an alert is kept, because `awaitedBy` counts the groups that list it.
 */

import { configOf, ownerOf } from '../match/routing.ts';
import { hasRule } from '../rules.ts';
import type { Alert, Group } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sorted, type Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import { announcedTo, isPromisedEnds, recordedKeys } from './announced.ts';
import { recipientOf } from './directory.ts';

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;

/**
 * Whether a group that an alert leaves stays for the resolution of that alert. It does for every alert that the fold has
 * raised and ended, and for a firing alert of a check or a heartbeat whose new groups have other receivers. Pushed alerts
 * behave as in Alertmanager.
 */
function staysForEnd(tx: Transaction, { receiver }: Group, alert: Alert): boolean {
  if ((alert.replacedBy ?? alert.continuedIn) !== undefined) return true;
  if (alert.origin === null) return false;
  if (alert.resolved) return true;
  const hasReceiver = (key: string): boolean => tx.get('groups', key)?.receiver === receiver;
  return ownerOf(alert.origin) !== '' && !alert.groups.some(hasReceiver);
}

/** A group whose alerts have got new groups, with `owesEnds` if it must stay for one of them. It keeps the alerts in `staying`. */
export function* withOwedEnds(
  tx: Transaction,
  group: Group,
  staying: readonly string[],
): Steps<Group> {
  if (group.owesEnds === true || !hasRule(tx, 'successors')) return group;
  const stays = new Set(staying);
  const muted = new Set(group.last?.muted.map(({ fingerprint }) => fingerprint));
  for (const [i, fingerprint] of group.alerts.entries()) {
    if (i % ALERTS_PER_STEP === ALERTS_PER_STEP - 1) yield;
    const alert = stays.has(fingerprint) ? undefined : tx.get('alerts', fingerprint);
    // The end of a muted alert is not notified, and the end of a departed alert cannot be muted.
    if (muted.has(fingerprint) && alert?.replacedBy === undefined) continue;
    if (alert !== undefined && staysForEnd(tx, group, alert)) return { ...group, owesEnds: true };
  }
  return group;
}

/** Whether an integration must learn of ends wherever a reload routes the alerts. */
export function awaitsEnds(tx: Transaction, group: Group, key: string): boolean {
  const recipient = recipientOf(configOf(tx).command.config, key);
  return (
    recipient?.integration.sendResolved === true && isPromisedEnds(group, key, recipient.receiver)
  );
}

/** Those of `alerts` whose end an integration of the group waits for, by a promise or in a digest. */
export function* awaitedOf(
  tx: Transaction,
  group: Group,
  alerts: readonly string[],
): Steps<readonly string[]> {
  const [promised, ofDigests] = [new Set<string>(), new Set<string>()];
  for (const key of new Set([...recordedKeys(group), ...Object.keys(group.held ?? {})])) {
    yield;
    const held = group.held?.[key];
    if (held !== undefined)
      for (const each of [...held.alerts, ...announcedTo(group, key)]) ofDigests.add(each);
    if (!awaitsEnds(tx, group, key)) continue;
    const underWay = tx.get('notifications', group.owed[key] ?? '')?.firing ?? [];
    for (const each of [...announcedTo(group, key), ...underWay, ...(held?.sent?.firing ?? [])])
      promised.add(each);
  }
  const awaited: string[] = [];
  for (const [i, each] of alerts.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
    if (promised.has(each) || (ofDigests.has(each) && tx.get('alerts', each)?.resolved === true))
      awaited.push(each);
  }
  // The order of a group's alerts depends on whether it was read from a snapshot.
  return yield* sorted(awaited, compareStrings);
}

/** Counts one more or one less group that lists these alerts as departed. */
export function* countAwaited(
  tx: Transaction,
  alerts: readonly string[],
  change: 1 | -1,
): Steps<void> {
  for (const [i, fingerprint] of alerts.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined) continue;
    const { awaitedBy: before = 0, ...rest } = alert;
    const awaitedBy = before + change;
    tx.put('alerts', fingerprint, awaitedBy === 0 ? rest : { ...rest, awaitedBy });
  }
}
