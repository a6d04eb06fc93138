/** Keeps pages by hand and reassigned alerts on their way after an edit has renamed, removed or restored the paged name. */

import type { Config } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { directoryOf } from '../on-call/directory.ts';
import { updateEscalation } from '../on-call/group-parts.ts';
import { newName, type Pairing } from './pairing.ts';

/** Gives each page the new name of its policy, schedule or person, and has the page routed again. */
export function* renamePages(
  tx: Transaction,
  before: Config,
  pairing: Pairing,
): Interruptible<void> {
  if (!hasRule(tx, 'pages')) return;
  const { policies, schedules } = directoryOf(before);
  const renamed = (name: string): string => {
    if (policies.has(name)) return newName(pairing.policies, name);
    return newName(schedules.has(name) ? pairing.schedules : pairing.receivers, name);
  };
  const formerNames = routingOf(before).pages.names;
  const { names } = routingOf(configOf(tx).command.config).pages;
  const isUnchanged = (name: string): boolean => renamed(name) === name && names.has(name);
  if (formerNames.size === names.size && [...formerNames].every(isUnchanged)) return;

  const pages = yield* tx.selected(
    'alerts',
    ({ page, reassigned }) => (page ?? reassigned) !== undefined,
  );
  // Sort the keys, because members iterate over a table in different orders.
  for (const fingerprint of yield* sortInterruptibly([...pages.keys()], compareStrings)) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert?.reassigned !== undefined) {
      const to = newName(pairing.policies, alert.reassigned.to);
      // A recipe would skip an unchanged row, but the order of writes determines the order in which alerts are regrouped.
      tx.put('alerts', fingerprint, { ...alert, reassigned: { ...alert.reassigned, to } });
    }
    if (alert?.page === undefined) continue;
    const to = renamed(alert.page.to);
    if (formerNames.has(alert.page.to) !== names.has(to)) tx.alertsToMove.add(fingerprint);
    if (to !== alert.page.to) redirectPage(tx, fingerprint, to);
  }
  if (pairing.policies.size === 0) return;
  // The group of a reassignment may wait for an alert in a dip, which no longer lists the group.
  const groups = yield* tx.selected('groups', ({ isReassignment }) => isReassignment === true);
  for (const key of yield* sortInterruptibly([...groups.keys()], compareStrings))
    yield renameGroup(tx, key, newName(pairing.policies, groups.get(key)?.pageTo ?? ''));
}

/** Makes a page by hand, and its running escalation, go to the policy, schedule or person `to`. */
export function redirectPage(tx: Transaction, fingerprint: string, to: string): void {
  const alert = tx.get('alerts', fingerprint);
  if (alert?.page === undefined) return;
  tx.update('alerts', fingerprint, ({ page }) => {
    if (page !== undefined) page.to = to;
  });
  for (const key of alert.groups)
    if (tx.get('groups', key)?.isReassignment !== true) renameGroup(tx, key, to);
}

function renameGroup(tx: Transaction, key: string, to: string): void {
  const group = tx.get('groups', key);
  if (group?.pageTo === undefined || (group.isReassignment && group.pageTo === to)) return;
  tx.update('groups', key, (row) => void (row.pageTo = to));
  updateEscalation(tx, key, (escalation) => void (escalation.name = to));
}
