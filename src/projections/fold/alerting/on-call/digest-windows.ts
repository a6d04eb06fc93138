/**
 * Maintains the digest window of each integration: how many notifications were sent in it, and which groups are collected
 * back until it ends.
 *
 * Every collected group is listed in the digest row of its integration, and that row has an open window or an owed digest.
 * So no collected group is forgotten. A row that may be new is written directly.
 */

import type { Flush } from '#commands/notifications/decisions.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { DigestWindow } from '#state/tables/digests.ts';
import type { Transaction } from '#state/transaction.ts';
import { receiverOfKey, recipientOf } from './directory.ts';
import { withPart } from './group-parts.ts';

export const WAITS_FOR_DIGEST = 'held for the digest';

/**
 * Marks the key of a digest's timer in `flushTimers`. It cannot collide with the key of a group, which begins with a
 * digit.
 */
const PREFIX = '*';
/** The length of the window if a reload has removed `digest` from the receiver while groups are still collected. */
const LAST_WINDOW_MS = 60_000;

export const NO_WINDOW: DigestWindow = { openedAt: 0, endsAt: 0, count: 0, groups: [], owed: null };

export function digestTimer(integration: string): string {
  return PREFIX + integration;
}

/** Returns the integration whose digest a timer belongs to, or null if the timer belongs to a group. */
export function integrationOfTimer(timer: string): string | null {
  return timer.startsWith(PREFIX) ? timer.slice(PREFIX.length) : null;
}

/** Returns the length of an integration's digest window. */
export function windowMs(tx: Transaction, integration: string): number {
  const recipient = recipientOf(configOf(tx).command.config, integration);
  return recipient?.receiver.digest?.perMs ?? LAST_WINDOW_MS;
}

/** Opens a window and sets its timer, unless one is open already. Returns the updated row. */
export function openWindow(
  tx: Transaction,
  integration: string,
  row: DigestWindow,
  endsAt = tx.at + windowMs(tx, integration),
): DigestWindow {
  if (row.endsAt !== 0) return row;
  tx.setTimer('flushTimers', digestTimer(integration), endsAt);
  return { ...row, openedAt: tx.at, endsAt };
}

/**
 * Adds group `key` to the groups collected for the integration's digest, and makes sure that a window is open. The end of
 * that window also replaces an earlier digest that could not be delivered.
 */
export function listForDigest(tx: Transaction, integration: string, key: string): void {
  const row = openWindow(tx, integration, tx.get('digests', integration) ?? NO_WINDOW);
  const groups = tx.own(row.groups);
  groups.push(key);
  tx.put('digests', integration, { ...row, groups });
}

/**
 * Whether a digest was delivered after the leader made this decision but before it was folded. The decision is then
 * outdated: it would collect the delivered alerts a second time.
 */
export function isOutdatedByDigest({ held }: Group, { verdicts }: Flush): boolean {
  return verdicts.some((each) => each.wasHeld === true && held?.[each.integration] === undefined);
}

/**
 * Applies a decision to the digest windows. Counts the notifications that are sent, and returns the group with the
 * notifications that are collected recorded in `held`.
 */
export function withDigestWaits(tx: Transaction, group: Group, command: Flush): Group {
  const { firing, group: key, verdicts } = command;
  const isConcerned =
    group.held !== undefined ||
    verdicts.some((each) => each.isCounted ?? each.reason === WAITS_FOR_DIGEST);
  if (!isConcerned) return group;
  const held = { ...group.held };
  for (const { fallbackFor, integration, isCounted, notify, reason, via } of verdicts) {
    const row = tx.get('digests', integration) ?? NO_WINDOW;
    const before = held[integration];
    if (reason === WAITS_FOR_DIGEST) {
      if (before === undefined) listForDigest(tx, integration, key);
      const isNotified =
        (via ?? fallbackFor) !== undefined || receiverOfKey(integration) === group.receiver;
      const alerts = [...new Set([...(before?.alerts ?? []), ...(isNotified ? firing : [])])];
      held[integration] = { ...before, alerts };
    } else if (notify && (before?.sent === undefined || before.sent.notification !== row.owed)) {
      // The group is notified directly, so it no longer needs the digest. The exception is a group in a digest that is
      // still being sent: that digest may arrive after this notification, so the group stays collected.
      delete held[integration];
    }
    if (isCounted === true)
      tx.put('digests', integration, { ...openWindow(tx, integration, row), count: row.count + 1 });
  }
  for (const integration of Object.keys(held)) {
    const row = tx.get('digests', integration) ?? NO_WINDOW;
    if (row.endsAt === 0) tx.put('digests', integration, openWindow(tx, integration, row));
  }
  return withPart(group, 'held', held);
}

/** Clears the list of collected groups in every digest row. A reload calls this before it gives the groups new keys. */
export function* clearDigestLists(tx: Transaction): Interruptible<void> {
  for (const [integration] of tx.entries('digests')) {
    tx.update('digests', integration, (row) => void (row.groups = []));
    yield;
  }
}

/** Delays the end of every open window after log time has jumped forward. */
export function* postponeDigests(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [integration, row] of tx.entries('digests')) {
    yield;
    if (row.endsAt === 0) continue;
    const { endsAt } = tx.update('digests', integration, (draft) => void (draft.endsAt += jumpMs));
    tx.clearTimer('flushTimers', digestTimer(integration), row.endsAt);
    tx.setTimer('flushTimers', digestTimer(integration), endsAt);
  }
}
