/**
 * The windows of digests: what decisions count in them, and which groups they hold.
 *
 * Promise: a group that is held is listed by the row of its integration, and that has an open window or an owed digest.
 */

import type { Flush } from '../../commands/decisions.ts';
import { configOf } from '../match/routing.ts';
import type { Group } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { DigestWindow } from '../tables/digests.ts';
import type { Transaction } from '../transaction.ts';
import { receiverOfKey, recipientOf } from './directory.ts';
import { withPart } from './group-parts.ts';

export const HELD = 'held for the digest';

/** The key of a group begins with a digit. */
const PREFIX = '*';
/** The window for what is still held when a reload has removed `digest`. */
const LAST_WINDOW_MS = 60_000;

export const NO_WINDOW: DigestWindow = { openedAt: 0, endsAt: 0, count: 0, groups: [], owed: null };

export function digestTimer(integration: string): string {
  return PREFIX + integration;
}

/** Null for a timer of a group. */
export function integrationOfTimer(timer: string): string | null {
  return timer.startsWith(PREFIX) ? timer.slice(PREFIX.length) : null;
}

export function windowMs(tx: Transaction, integration: string): number {
  const recipient = recipientOf(configOf(tx).command.config, integration);
  return recipient?.receiver.digest?.perMs ?? LAST_WINDOW_MS;
}

/** The row with an open window. */
export function opened(
  tx: Transaction,
  integration: string,
  row: DigestWindow,
  endsAt = tx.at + windowMs(tx, integration),
): DigestWindow {
  if (row.endsAt !== 0) return row;
  tx.setTimer('flushTimers', digestTimer(integration), endsAt);
  return { ...row, openedAt: tx.at, endsAt };
}

/** Lists a group as held. An open window also renews a digest that cannot be delivered. */
export function listHeld(tx: Transaction, integration: string, key: string): void {
  const row = opened(tx, integration, tx.get('digests', integration) ?? NO_WINDOW);
  const groups = tx.own(row.groups);
  groups.push(key);
  tx.put('digests', integration, { ...row, groups });
}

/** Whether a digest was delivered between a decision and its fold. The decision would hold the same alerts again. */
export function isHoldOvertaken({ held }: Group, { verdicts }: Flush): boolean {
  return verdicts.some((each) => each.wasHeld === true && held?.[each.integration] === undefined);
}

/** Counts the notifications of a decision, and returns its group with those that it holds. */
export function withHeld(tx: Transaction, group: Group, command: Flush): Group {
  const { firing, group: key, verdicts } = command;
  const isConcerned =
    group.held !== undefined || verdicts.some((each) => each.isCounted ?? each.reason === HELD);
  if (!isConcerned) return group;
  const held = { ...group.held };
  for (const { fallbackFor, integration, isCounted, notify, reason, via } of verdicts) {
    const row = tx.get('digests', integration) ?? NO_WINDOW;
    const before = held[integration];
    if (reason === HELD) {
      if (before === undefined) listHeld(tx, integration, key);
      const isTold =
        (via ?? fallbackFor) !== undefined || receiverOfKey(integration) === group.receiver;
      const alerts = [...new Set([...(before?.alerts ?? []), ...(isTold ? firing : [])])];
      held[integration] = { ...before, alerts };
    } else if (notify && (before?.sent === undefined || before.sent.notification !== row.owed)) {
      // A digest that is under way may arrive after this notification, so its groups stay held.
      delete held[integration];
    }
    if (isCounted === true)
      tx.put('digests', integration, { ...opened(tx, integration, row), count: row.count + 1 });
  }
  for (const integration of Object.keys(held)) {
    const row = tx.get('digests', integration) ?? NO_WINDOW;
    if (row.endsAt === 0) tx.put('digests', integration, opened(tx, integration, row));
  }
  return withPart(group, 'held', held);
}

/** Called before a reload gives groups new keys. */
export function* unlistHeld(tx: Transaction): Steps<void> {
  for (const [integration, row] of tx.entries('digests')) {
    yield;
    tx.put('digests', integration, { ...row, groups: [] });
  }
}

/** Called when log time was set forward. */
export function* postponeDigests(tx: Transaction, stepMs: number): Steps<void> {
  for (const [integration, row] of tx.entries('digests')) {
    yield;
    if (row.endsAt === 0) continue;
    const endsAt = row.endsAt + stepMs;
    tx.clearTimer('flushTimers', digestTimer(integration), row.endsAt);
    tx.setTimer('flushTimers', digestTimer(integration), endsAt);
    tx.put('digests', integration, { ...row, endsAt });
  }
}
