/**
 * Stores and ends acknowledgements, by which a person says that they are handling an alert.
 *
 * An acknowledgement applies to one occurrence of one alert. If its author gave it a duration, it also survives a dip,
 * in which the alert resolves and soon fires again.
 */

import { castDraft } from 'immer';
import { labelsText } from '#commands/labels.ts';
import type { SetLinkKey, Unacknowledge } from '#commands/on-call/acks.ts';
import {
  ACK_TIMEOUT_MS_DEFAULT,
  ACK_TIMEOUT_NEVER,
  type EscalationPolicy,
} from '#commands/on-call/escalations.ts';
import { definedRecipients } from '#state/config/lists.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { HandBack } from '#state/tables/alerts.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import { LINK_KEY } from '#state/tables/secrets.ts';
import type { Transaction } from '#state/transaction.ts';
import type { AckEndCause } from '#state/transitions.ts';
import { interactiveIntegrations } from '../answers/interactive.ts';
import { dipEndOf, isExpectedToReturn, suspendedAck } from './dips.ts';
import { canEscalate, directoryOf, escalatingRoutesOf, hasPerson, policyOf } from './directory.ts';
import { scheduleExtraTick } from './pauses.ts';

/**
 * Whether a resolved alert can still be acknowledged. That is the case if a paused escalation is waiting for the alert
 * to fire again, and the alert began to fire before log index `index`.
 */
export function canAcknowledgeInDip(
  alert: Alert | undefined,
  index: number,
  now: number,
): alert is Alert & { readonly resolved: true } {
  return isExpectedToReturn(alert, now) && (alert.firedIndex ?? 0) < index;
}

/**
 * Returns how long an acknowledgement of the alert lasts if its author gives no duration, or Infinity if it lasts until
 * the alert resolves. The shortest `ack_timeout` among the alert's policies counts. If neither a policy nor the file
 * has that key, an urgent policy has the default timeout, and a quiet policy has none.
 *
 * A page by hand has no timeout, because no source reports that its problem goes on: it keeps firing only because nobody
 * has closed it.
 */
export function ackTimeoutMsOf(state: Pick<State, 'config' | 'reducers'>, alert: Alert): number {
  if (state.config === null) return Infinity;
  if (alert.page !== undefined && hasRule(state, 'pagesStayAcknowledged')) return Infinity;
  const { config } = state.config.command;
  const timeoutMsOf = (policy: EscalationPolicy | undefined): number => {
    const writtenMs = policy?.ackTimeoutMs ?? config.ackTimeoutMs;
    if (writtenMs !== undefined) return writtenMs === ACK_TIMEOUT_NEVER ? Infinity : writtenMs;
    const isUrgent = policy !== undefined && policy.urgency !== 'low';
    return isUrgent && hasRule(state, 'defaultAckTimeout') ? ACK_TIMEOUT_MS_DEFAULT : Infinity;
  };
  const timeouts = escalatingRoutesOf(state, alert).map(({ route }) =>
    timeoutMsOf(policyOf(config, route.escalation)),
  );
  return timeouts.length === 0 ? timeoutMsOf(undefined) : timeouts.reduce((a, b) => Math.min(a, b));
}

/** Records that a person has unacknowledged or escalated an alert during its dip, and ends its suspended acknowledgement. */
export function handBackInDip(
  tx: Transaction,
  fingerprint: string,
  handBack: HandBack,
  actor: Unacknowledge['actor'],
): void {
  const alert = tx.get('alerts', fingerprint) as Alert;
  // The new dip has no suspended acknowledgement, and the alert is awaited until the dip ends.
  const dip = castDraft({ awaitedUntil: dipEndOf(alert), handBack });
  tx.update('alerts', fingerprint, (row) => void (row.dip = dip));
  const ack = suspendedAck(alert.dip, tx.at);
  const { labels } = alert;
  if (ack === undefined) return;
  const cause = handBack.isStepRequested === true ? 'escalated' : 'by hand';
  tx.note({ kind: 'unacknowledged', fingerprint, labels, ack, cause, actor: actor ?? null });
}

/**
 * Stores the key that signs acknowledgement links. An existing key is never replaced, because that would invalidate the
 * links in notifications that were already sent.
 */
export function setLinkKey(tx: Transaction, { key }: SetLinkKey): void {
  if (tx.get('secrets', LINK_KEY) === undefined) tx.put('secrets', LINK_KEY, { value: key });
}

export function linkKeyOf(state: State): string | undefined {
  return get(state.secrets, LINK_KEY)?.value;
}

/**
 * Whether the cluster needs its key and has none yet. The key signs acknowledgement links and buttons, and tags the
 * masked secrets of the receivers that the API owns.
 */
export function lacksLinkKey(state: State): boolean {
  if (state.config === null || linkKeyOf(state) !== undefined) return false;
  const { config } = state.config.command;
  if (interactiveIntegrations(config).size > 0) return true;
  if (hasRule(state, 'pages') && canEscalate(state)) return true;
  if (hasRule(state, 'onCallDefinitions') && definedRecipients(config).length > 0) return true;
  return directoryOf(config).hasEscalationsOrFallbacks && hasRule(state, 'ackLinks');
}

/** Whether the alert is firing, and its current occurrence began before log index `index`. */
export function isOccurrenceBefore(alert: Alert | undefined, index: number): alert is Alert {
  return alert !== undefined && !alert.resolved && (alert.firedIndex ?? 0) < index;
}

/** Stores the acknowledgement of an alert, in place of the acknowledgement that the alert may have. */
export function putAck(tx: Transaction, fingerprint: string, ack: Ack): void {
  clearExpiry(tx, fingerprint, tx.get('acks', fingerprint)?.expiresAt ?? 0);
  tx.put('acks', fingerprint, ack);
  if (tx.get('alerts', fingerprint)?.expiredAck !== undefined)
    tx.update('alerts', fingerprint, (alert) => {
      delete alert.expiredAck;
      delete alert.ackEndOwedTo;
    });
  clearMayBeHeld(tx, fingerprint);
  if (ack.expiresAt !== 0) tx.setTimer('foldTimers', ackTimer(fingerprint), ack.expiresAt);
}

/** Records that an alert no longer waits for the leader to decide whether a hold covers it. */
export function clearMayBeHeld(tx: Transaction, fingerprint: string): void {
  if (tx.get('alerts', fingerprint)?.mayBeHeld !== true) return;
  tx.update('alerts', fingerprint, (alert) => {
    delete alert.mayBeHeld;
  });
}

/** Removes the acknowledgement of an alert. Returns false if the alert had none. */
export function endAck(
  tx: Transaction,
  fingerprint: string,
  cause: AckEndCause,
  actor?: Unacknowledge['actor'],
): boolean {
  const ack = tx.mayHaveRows('acks') ? tx.get('acks', fingerprint) : undefined;
  if (ack === undefined) return false;
  if (cause !== 'expired') clearExpiry(tx, fingerprint, ack.expiresAt);
  tx.remove('acks', fingerprint);
  if (cause === 'expired') markExpiredAck(tx, fingerprint, ack);
  const { groups = [], labels = [] } = tx.get('alerts', fingerprint) ?? {};
  if (cause === 'expired' || cause === 'by hand' || cause === 'hold ended')
    for (const key of groups) {
      scheduleExtraTick(tx, key);
      closeNewHolds(tx, key);
    }
  tx.note({ kind: 'unacknowledged', fingerprint, labels, ack, cause, actor: actor ?? null });
  return true;
}

/**
 * Lets the new holds of a group cover only the alerts that fire from now on. Call this when an alert of the group becomes
 * open and must page, because the group's next decision could otherwise hold that alert.
 */
export function closeNewHolds(tx: Transaction, key: string): void {
  if (tx.get('groups', key)?.ackHolds?.some(({ isNew }) => isNew) !== true) return;
  tx.update('groups', key, ({ ackHolds = [] }) => {
    for (const hold of ackHolds) delete hold.isNew;
  });
}

/** Records in the row of a firing alert that its acknowledgement has expired, so that its pages can say who had it. */
export function markExpiredAck(tx: Transaction, fingerprint: string, ack: Ack): void {
  if (tx.get('alerts', fingerprint) === undefined || !hasRule(tx, 'expiredAckMarks')) return;
  const { author, expiresAt, isHeld } = ack;
  tx.update('alerts', fingerprint, (alert) => {
    alert.expiredAck = { author, expiresAt, ...(isHeld && { isHeld }) };
    if (isOwedEndNotice(tx, ack)) alert.ackEndOwedTo = author;
  });
}

/** Returns the row of an alert that has just resolved, marked so that the person who had the alert last is told. */
export function withAckEndOwed(tx: Transaction, fingerprint: string, alert: Alert): Alert {
  const ack = tx.mayHaveRows('acks') ? tx.get('acks', fingerprint) : undefined;
  // An acknowledgement with a duration keeps a flapping alert quiet, so only the first recovery is told.
  const isRestored = alert.hasReturned === true && (ack?.at ?? Infinity) < alert.startsAt;
  if (isRestored || alert.replacedBy !== undefined) return alert;
  const last = ack ?? alert.expiredAck;
  return last && isOwedEndNotice(tx, last) ? { ...alert, ackEndOwedTo: last.author } : alert;
}

/** See `notifications/ack-end-notices.ts`. A hold acknowledges without its author, who is owed no notice for it. */
function isOwedEndNotice(tx: Transaction, ack: Pick<Ack, 'author' | 'isHeld'>): boolean {
  return ack.isHeld !== true && hasRule(tx, 'ackEndNotices') && hasPerson(tx, ack.author);
}

/** Reinstates a suspended acknowledgement, because its alert has fired again after a short resolution. */
export function restoreAck(tx: Transaction, fingerprint: string, ack: Ack): void {
  const labels = tx.get('alerts', fingerprint)?.labels ?? [];
  tx.put('acks', fingerprint, ack);
  tx.setTimer('foldTimers', ackTimer(fingerprint), ack.expiresAt);
  tx.note({ kind: 'acknowledged', fingerprint, labels, ack, actor: null, isRestored: true });
}

/** Copies the acknowledgement of the replaced alert `from` to its successor `to`. The expiry time stays the same. */
export function passAck(tx: Transaction, from: string, to: string): void {
  const former = tx.get('acks', from);
  const successor = tx.get('alerts', to);
  if (former === undefined || successor === undefined) return;
  // The successor has other labels, which the leader has not compared yet.
  const { heldLike: _outdated, ...ack } = former;
  tx.put('acks', to, ack);
  if (ack.expiresAt !== 0) tx.setTimer('foldTimers', ackTimer(to), ack.expiresAt);
  tx.note({ kind: 'acknowledged', fingerprint: to, labels: successor.labels, ack, actor: null });
}

/**
 * Delays the expiry of all acknowledgements after log time has jumped forward, so that each keeps its remaining time.
 */
export function* postponeAcks(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [fingerprint, ack] of tx.entries('acks')) {
    yield;
    if (ack.expiresAt !== 0) putAck(tx, fingerprint, { ...ack, expiresAt: ack.expiresAt + jumpMs });
  }
}

/**
 * Handles the expiry timer of an acknowledgement. Does nothing if a jump of log time in this entry has moved the expiry
 * into the future.
 */
export function ackDue(tx: Transaction, fingerprint: string): void {
  const expiresAt = tx.get('acks', fingerprint)?.expiresAt ?? 0;
  if (expiresAt === 0 || expiresAt > tx.at) return;
  clearExpiry(tx, fingerprint, expiresAt);
  endAck(tx, fingerprint, 'expired');
}

export function ackTimer(fingerprint: string): string {
  return `ack:${fingerprint}`;
}

function clearExpiry(tx: Transaction, fingerprint: string, expiresAt: number): void {
  if (expiresAt !== 0) tx.clearTimer('foldTimers', ackTimer(fingerprint), expiresAt);
}

/** Describes some alerts for an audit event. */
export function subjectOf([first, ...others]: readonly Alert[]): string {
  const text = labelsText(first?.labels ?? []);
  return others.length === 0 ? text : `${others.length + 1} alerts, such as ${text}`;
}
