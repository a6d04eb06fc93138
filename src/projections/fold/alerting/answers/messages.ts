/**
 * Remembers the messages of interactive integrations, so that the leader can edit them and can match a reply to them.
 * Also remembers Pushover's messages to people, so that the leader can stop their sirens.
 *
 * A row is created with the attempt, not with its outcome, because a message can be answered even if the leader that
 * sent it died before it could record the outcome.
 */

import { BUNDLE, isNotice } from '#commands/notifications/decisions.ts';
import type { Edited, Outcome, Receipt } from '#commands/notifications/delivery.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Notification } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Message } from '#state/tables/on-call/answers.ts';
import type { Transaction } from '#state/transaction.ts';
import { isOccurrenceBefore } from '../on-call/acks.ts';
import { rememberedIntegrations } from './interactive.ts';

/** The most messages that are remembered. A further message has working buttons, but is not edited. */
export const MESSAGES_MAX = 32_768;
/** A message with more alerts than this is not edited. */
const ALERTS_MAX = 4_096;
/** A message with several alerts is edited only if their number times the size of the table is within this budget. */
const ALERTS_BUDGET = 50_000;
const COPIES_MAX = 4;

/** A message can be answered for a day. If its alert still fires by then, the row is kept to show the resolution. */
const KEEP_MS = 24 * 3_600_000;
const KEEP_MS_MAX = 30 * KEEP_MS;

/** Whether a notification has something to answer. A digest spans several groups, and a notice only informs. */
export function isAnswerable({ firing, reason }: Pick<Notification, 'firing' | 'reason'>): boolean {
  return firing.length > 0 && reason !== 'digest' && !isNotice(reason);
}

/** Returns the log index of the decision that created the notification `id`. */
export function indexOfNotification(id: string): number {
  return Number(id.slice(0, id.lastIndexOf('.')));
}

/** Remembers a notification whose attempt has just begun, if its integration is interactive or has sirens. */
export function rememberMessage(tx: Transaction, id: string, row: Notification): void {
  const to = rememberedIntegrations(configOf(tx).command.config).get(row.integration);
  if (to === undefined || !isAnswerable(row)) return;
  const isSiren = to.type === 'pushover';
  if (isSiren && !hasRule(tx, 'sirens')) return;
  if (tx.get('messages', id) !== undefined)
    return void tx.update('messages', id, (message) => void (message.tries = row.tries));
  // An SMS or a call is never edited, so its row needs no alerts. The alerts of a bundle are read from its notification.
  const none = { alerts: [], firing: [], resolved: [] };
  const listed = row.carries === undefined ? row : { ...none, alerts: row.alerts };
  const { alerts, firing, resolved } = to.type === 'twilio' ? none : listed;
  const { size } = tx.base.messages;
  const count = Math.max(alerts.length, firing.length + resolved.length);
  const isLarge = count > ALERTS_MAX || (count - 1) * size > ALERTS_BUDGET;
  if (size >= MESSAGES_MAX || (isLarge && row.carries === undefined)) return;
  const { decidedAt, group, groupLabels, groupText, integration, reason, receiver, tries } = row;
  const { acknowledged: _authors, ...onCall } = row.onCall ?? {};
  const message: Message = {
    group,
    groupText,
    groupLabels,
    receiver,
    integration,
    reason,
    decidedAt,
    tries,
    alerts,
    firing,
    resolved,
    ...(row.onCall !== undefined && { onCall }),
    // A siren is never edited, so the fingerprints of its alerts are enough.
    ...(isSiren && { isSiren, alerts: [] }),
    destination: to.destination,
    copies: [],
    wakeAt: tx.at + KEEP_MS,
  };
  tx.put('messages', id, message);
  tx.setTimer('foldTimers', timerOf(id), message.wakeAt);
}

/** Returns the alerts that were firing in a message. `row` is its notification. A bundle also has the alerts that it only counts. */
export function firingInMessage(
  message: Message,
  row: Notification | undefined,
): readonly string[] {
  return row?.carries === undefined ? message.firing : row.firing.concat(row.unnamed ?? []);
}

/** Applies the outcome of an attempt to its message. Call this before the group records the delivery. */
export function settleMessage(tx: Transaction, row: Notification, outcome: Outcome): void {
  if (!tx.mayHaveRows('messages')) return;
  const { notification: id, receipt, result } = outcome;
  if (receipt === undefined) {
    const wasNotSent = (result === 'retry' || result === 'rejected') && !row.uncertain;
    // Pushover returns a receipt for each message that rings.
    const hasNoSiren = result === 'delivered' && tx.get('messages', id)?.isSiren === true;
    return wasNotSent || hasNoSiren ? forgetMessage(tx, id) : undefined;
  }
  // With `update_message`, this notification has overwritten the previous message, which must no longer be edited.
  const last = tx.get('groups', row.group)?.told[row.integration];
  if (last?.receipt !== undefined && isSameReceipt(last.receipt, receipt))
    forgetMessage(tx, last.notification);
  addCopy(tx, id, receipt);
}

/** Records that the service has a copy of the message `id`. Each attempt can have left at most one copy. */
export function addCopy(tx: Transaction, id: string, receipt: Receipt): void {
  const message = tx.get('messages', id);
  if (message === undefined || message.copies.length >= Math.min(message.tries, COPIES_MAX)) return;
  if (message.copies.some((each) => isSameReceipt(each.receipt, receipt))) return;
  tx.update('messages', id, ({ copies }) => void copies.push({ receipt, shown: '' }));
}

/** Records that a key was pressed during the call `id`. */
export function recordKey(tx: Transaction, id: string): void {
  if (tx.get('messages', id) === undefined) return;
  tx.update('messages', id, (message) => void (message.hasKey = true));
}

/** Marks the sirens of alerts that a person has just escalated, so that the leader stops these sirens. */
export function* markEscalatedSirens(
  tx: Transaction,
  alerts: ReadonlySet<string>,
): Interruptible<void> {
  if (!tx.mayHaveRows('messages')) return;
  const isOpen = (key: string): boolean =>
    tx.get('alerts', key)?.resolved === false && tx.get('acks', key) === undefined;
  for (const [id, message] of yield* tx.selected('messages', ({ isSiren }) => isSiren === true)) {
    yield;
    const firing = firingInMessage(message, tx.get('notifications', id));
    if (!firing.some((each) => alerts.has(each))) continue;
    // The alerts of a bundle escalate separately, so its siren rings on for the others.
    if (message.reason === BUNDLE && firing.some((each) => isOpen(each) && !alerts.has(each)))
      continue;
    tx.update('messages', id, (row) => void (row.isEscalated = true));
  }
}

function isSameReceipt(a: Receipt, b: Receipt): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}

/** Folds the leader's report of the edits that it has made, and of the messages that need no further edit. */
export function recordEdits(tx: Transaction, { edits, finished }: Edited): void {
  for (const { copy, notification: id, shown } of edits) {
    if (tx.get('messages', id) === undefined) continue;
    tx.update('messages', id, ({ copies }) => {
      if (copies[copy] !== undefined) copies[copy].shown = shown;
    });
  }
  for (const id of finished) forgetMessage(tx, id);
}

/** Handles the timer of a message. While the table has capacity to spare, a message is kept until its alerts resolve. */
export function messageDue(tx: Transaction, id: string): void {
  const message = tx.get('messages', id);
  if (message === undefined) return;
  const index = indexOfNotification(id);
  const isKept =
    tx.at - message.decidedAt < KEEP_MS_MAX &&
    tx.base.messages.size < MESSAGES_MAX / 2 &&
    message.copies.length > 0 &&
    message.firing.some((each) => isOccurrenceBefore(tx.get('alerts', each), index));
  if (!isKept) return tx.remove('messages', id);
  const { wakeAt } = tx.update('messages', id, (row) => void (row.wakeAt = tx.at + KEEP_MS));
  tx.setTimer('foldTimers', timerOf(id), wakeAt);
}

export function forgetMessage(tx: Transaction, id: string): void {
  const message = tx.get('messages', id);
  if (message === undefined) return;
  tx.clearTimer('foldTimers', timerOf(id), message.wakeAt);
  tx.remove('messages', id);
}

function timerOf(id: string): string {
  return `message:${id}`;
}
