/**
 * Folds imported notifications: notifications that Alertmanager sent before this cluster replaced it. They keep the
 * cluster from notifying the same alerts again.
 *
 * Alertmanager's notification log identifies alerts only by hash, so an import cannot be matched until the alerts
 * themselves arrive. When an alert joins its group and the import lists its hash, the alert counts as notified.
 */

import type { Imported } from '#commands/notifications/imported.ts';
import { hasRule } from '#state/fold-rules.ts';
import { groupKeyOf, routingOf } from '#state/match/routing.ts';
import type { Alert, Group, LastNotified } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { labelHash } from './label-hash.ts';

/** The notification id that {@link LastNotified} stores for a notification that another alerter sent. */
export const IMPORTED_NOTIFICATION_ID = 'imported';

/**
 * The longest time that imported notifications are kept while they wait for their alerts. It equals Alertmanager's
 * default retention.
 */
export const IMPORTED_KEEP_MS = 120 * 3_600_000;

/** Folds the imported notifications of one group. Repeating an import changes nothing. */
export function importNotified(tx: Transaction, command: Imported): void {
  const { group, receiver } = command;
  const latest = hasRule(tx, 'rowExpiry') ? tx.at + IMPORTED_KEEP_MS : Infinity;
  const expiresAt = Math.min(command.expiresAt, latest);
  if (expiresAt <= tx.at) return;
  const key = importedKey(receiver, group);
  const before = tx.get('imported', key);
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
 * Applies an import to existing groups that have not had their first tick, because alerts may arrive shortly before the
 * import. Pushes use `withImported` too, so it is no recipe.
 */
function applyToWaiting(tx: Transaction, { group: text, receiver }: Imported): void {
  if (tx.config === null) return;
  for (const node of routingOf(tx.config.command.config).nodes) {
    if (node.route.receiver !== receiver) continue;
    const key = groupKeyOf(node, text);
    const group = tx.get('groups', key);
    if (group === undefined || group.flushed) continue;
    const alerts: (readonly [string, Alert])[] = [];
    // Sort the alerts, because a member that has restarted holds them in a different order.
    for (const fingerprint of group.alerts.toSorted()) {
      const alert = tx.get('alerts', fingerprint);
      if (alert !== undefined) alerts.push([fingerprint, alert]);
    }
    tx.put('groups', key, withImported(tx, group, alerts));
  }
}

/**
 * Caps the expiry of existing imports at {@link IMPORTED_KEEP_MS} from now. Called after a switch of the reducer
 * version, because earlier versions allowed any expiry.
 */
export function* shortenImported(tx: Transaction): Interruptible<void> {
  if (!hasRule(tx, 'rowExpiry')) return;
  const expiresAt = tx.at + IMPORTED_KEEP_MS;
  for (const [key, row] of tx.entries('imported')) {
    yield;
    if (row.expiresAt <= expiresAt) continue;
    tx.clearTimer('foldTimers', importedTimer(key), row.expiresAt);
    tx.setTimer('foldTimers', importedTimer(key), expiresAt);
    tx.update('imported', key, (draft) => void (draft.expiresAt = expiresAt));
  }
}

/** Handles the timer of an import: removes the row if it has expired. */
export function importedDue(tx: Transaction, key: string): void {
  const row = tx.get('imported', key);
  if (row !== undefined && row.expiresAt <= tx.at) tx.remove('imported', key);
}

/** Returns the group with each of the `joined` alerts marked as notified if an imported notification lists it. */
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
    const last = told[integration] ?? {
      at,
      firing: [],
      resolved: [],
      notification: IMPORTED_NOTIFICATION_ID,
    };
    if (last.notification !== IMPORTED_NOTIFICATION_ID) continue;
    const fired = namedIn(firing, hashes);
    const ended = namedIn(resolved, hashes);
    if (fired.length === 0 && ended.length === 0) continue;
    told[integration] = {
      ...last,
      firing: union(tx, last.firing, fired),
      resolved: union(tx, last.resolved, ended),
    };
  }
  return { ...group, told };
}

/** Returns the fingerprints of the alerts whose hashes are in `list`. */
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
 * Clears the imported alerts of a group that has ended, so that the group is notified if it fires again. The times are
 * kept, so that repeating the same import does not bring the alerts back.
 */
export function forgetImported(
  tx: Transaction,
  { receiver, text }: Pick<Group, 'receiver' | 'text'>,
): void {
  if (!tx.mayHaveRows('imported')) return;
  const key = importedKey(receiver, text);
  if (tx.get('imported', key) === undefined) return;
  tx.update('imported', key, ({ notified }) => {
    for (const each of Object.values(notified)) Object.assign(each, { firing: [], resolved: [] });
  });
}

/** Caches each list as a set, because alerts join one at a time and a list may have a hundred thousand items. */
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
  // The set is about to grow, so cache it under the copy. The original list belongs to the previous state and does not
  // change.
  sets.delete(list);
  sets.set(all, known);
  for (const each of more) {
    if (known.has(each)) continue;
    known.add(each);
    all.push(each);
  }
  return all;
}

/** Returns the key of a row in `imported`. It is JSON, because both parts may contain any character. */
export function importedKey(receiver: string, group: string): string {
  return JSON.stringify([receiver, group]);
}

function importedTimer(key: string): string {
  return `imported:${key}`;
}
