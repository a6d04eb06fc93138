/**
 * The projection of imported notifications, which another alerter sent before this cluster replaced
 * it.
 *
 * The notification log of Alertmanager names alerts by hashes, so nothing can be matched before the
 * alerts themselves arrive: an alert that joins its group, and is named there, counts as notified.
 */

import type { Imported } from '../../commands/imported.ts';
import { labelHash } from './label-hash.ts';
import { hasRule } from '../rules.ts';
import { groupKeyOf, routingOf } from '../match/routing.ts';
import type { Alert, Group, LastNotified } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';

/** The id in {@link LastNotified} for a notification of another alerter. */
export const NOT_OURS = 'imported';

/** The longest time that an import waits for its alerts: the default retention of Alertmanager. */
export const IMPORTED_KEEP_MS = 120 * 3_600_000;

/** Folds the imported notifications of one group. Repeating an import changes nothing. */
export function importNotified(tx: Transaction, command: Imported): void {
  const { group, receiver } = command;
  const latest = hasRule(tx, 'rowExpiry') ? tx.at + IMPORTED_KEEP_MS : Infinity;
  const expiresAt = Math.min(command.expiresAt, latest);
  if (expiresAt <= tx.at) return;
  const key = importedKey(receiver, group);
  const before = tx.get('imported', key);
  // Usually nothing was imported for the group before.
  const newer = command.notified.filter(
    ({ at, integration }) => at > (before?.notified[integration]?.at ?? 0),
  );
  if (newer.length === 0) return;
  if (before !== undefined) tx.clearTimer('foldTimers', importedTimer(key), before.expiresAt);
  const rows = newer.map(({ integration, ...row }) => [integration, row] as const);
  tx.put('imported', key, {
    expiresAt,
    notified: { ...before?.notified, ...Object.fromEntries(rows) },
  });
  tx.setTimer('foldTimers', importedTimer(key), expiresAt);
  applyToWaiting(tx, command);
}

/**
 * Alerts may arrive shortly before the import, so it also applies to existing groups without a
 * notification.
 */
function applyToWaiting(tx: Transaction, { group: text, receiver }: Imported): void {
  if (tx.config === null) return;
  for (const node of routingOf(tx.config.command.config).nodes) {
    if (node.route.receiver !== receiver) continue;
    const key = groupKeyOf(node, text);
    const group = tx.get('groups', key);
    if (group === undefined || group.flushed) continue;
    const alerts: (readonly [string, Alert])[] = [];
    // In an order of their own, because members that have restarted have the list in another one.
    for (const fingerprint of group.alerts.toSorted()) {
      const alert = tx.get('alerts', fingerprint);
      if (alert !== undefined) alerts.push([fingerprint, alert]);
    }
    tx.put('groups', key, withImported(tx, group, alerts));
  }
}

/** Called after a switch of the reducer version: rows of earlier versions may expire at any time. */
export function* shortenImported(tx: Transaction): Steps<void> {
  if (!hasRule(tx, 'rowExpiry')) return;
  const expiresAt = tx.at + IMPORTED_KEEP_MS;
  for (const [key, row] of tx.entries('imported')) {
    yield;
    if (row.expiresAt <= expiresAt) continue;
    tx.clearTimer('foldTimers', importedTimer(key), row.expiresAt);
    tx.setTimer('foldTimers', importedTimer(key), expiresAt);
    tx.put('imported', key, { ...row, expiresAt });
  }
}

/** Called when its timer fires. */
export function importedDue(tx: Transaction, key: string): void {
  const row = tx.get('imported', key);
  if (row !== undefined && row.expiresAt <= tx.at) tx.remove('imported', key);
}

/** The group after alerts have joined it, with the imported notifications about them. */
export function withImported(
  tx: Transaction,
  group: Group,
  joined: readonly (readonly [fingerprint: string, alert: Alert])[],
): Group {
  if (!tx.mayHaveRows('imported')) return group;
  const row = tx.get('imported', importedKey(group.receiver, group.text));
  if (row === undefined) return group;
  const hashes = joined.map(
    ([fingerprint, { labels }]) => [fingerprint, labelHash(labels)] as const,
  );
  const told: Record<string, LastNotified> = { ...group.told };
  for (const [integration, { at, firing, resolved }] of Object.entries(row.notified)) {
    const last = told[integration] ?? { at, firing: [], resolved: [], notification: NOT_OURS };
    if (last.notification !== NOT_OURS) continue;
    const [fired, ended] = [namedIn(firing, hashes), namedIn(resolved, hashes)];
    if (fired.length === 0 && ended.length === 0) continue;
    told[integration] = {
      ...last,
      firing: union(tx, last.firing, fired),
      resolved: union(tx, last.resolved, ended),
    };
  }
  return { ...group, told };
}

/** The alerts whose hashes are in the list. */
function namedIn(
  list: readonly string[],
  hashes: readonly (readonly [fingerprint: string, hash: string])[],
): readonly string[] {
  if (list.length === 0) return [];
  const named = setOf(list);
  return hashes.filter(([, hash]) => named.has(hash)).map(([fingerprint]) => fingerprint);
}

/** Whether an imported notification reported the alert as firing. */
export function wasNotifiedBefore(
  tx: Transaction,
  { receiver, text }: Pick<Group, 'receiver' | 'text'>,
  alert: Alert,
): boolean {
  if (!tx.mayHaveRows('imported')) return false;
  const row = tx.get('imported', importedKey(receiver, text));
  if (row === undefined) return false;
  const hash = labelHash(alert.labels);
  return Object.values(row.notified).some(({ firing }) => setOf(firing).has(hash));
}

/**
 * Called when the group has ended: when it fires again, it is notified again, also after the same
 * import is repeated.
 */
export function forgetImported(
  tx: Transaction,
  { receiver, text }: Pick<Group, 'receiver' | 'text'>,
): void {
  if (!tx.mayHaveRows('imported')) return;
  const key = importedKey(receiver, text);
  const row = tx.get('imported', key);
  if (row === undefined) return;
  const notified = Object.entries(row.notified).map(
    ([integration, { at }]) => [integration, { at, firing: [], resolved: [] }] as const,
  );
  tx.put('imported', key, { ...row, notified: Object.fromEntries(notified) });
}

/** The items of lists, because alerts join one by one and a list may have a hundred thousand. */
const sets = new WeakMap<readonly string[], Set<string>>();

function setOf(list: readonly string[]): Set<string> {
  const set = sets.get(list) ?? new Set(list);
  sets.set(list, set);
  return set;
}

function union(
  tx: Transaction,
  list: readonly string[],
  more: readonly string[],
): readonly string[] {
  if (more.length === 0) return list;
  const known = setOf(list);
  const all = tx.own(list);
  // The set moves to the copy: the list of the state before the entry stays as it is.
  sets.delete(list);
  sets.set(all, known);
  for (const each of more) {
    if (known.has(each)) continue;
    known.add(each);
    all.push(each);
  }
  return all;
}

/** Both parts may contain any character. */
export function importedKey(receiver: string, group: string): string {
  return JSON.stringify([receiver, group]);
}

function importedTimer(key: string): string {
  return `imported:${key}`;
}
