/**
 * Folds the commands `ack` and `unack`. If two people acknowledge the same alert, the first author in the log wins, and
 * only that author can change the acknowledgement, until somebody takes it over.
 */

import {
  PAUSE_AUTHOR,
  statementOf,
  type Acknowledge,
  type Unacknowledge,
} from '#commands/on-call/acks.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { beginHolds, endHoldsBegunBy } from './ack-holds.ts';
import {
  ackTimeoutMsOf,
  canAcknowledgeInDip,
  endAck,
  handBackInDip,
  isOccurrenceBefore,
  putAck,
  subjectOf,
} from './acks.ts';
import { lastStepsInDip, suspendedAck, withAckInDip } from './dips.ts';
import { noteComment } from './work/note-commands.ts';

/** The number of alerts to fold before yielding to the event loop. */
const ALERTS_PER_YIELD = 256;

/** Folds an `ack` command. Without `take`, it skips the alerts that another author has acknowledged by hand. */
export function* acknowledge(tx: Transaction, command: Acknowledge): Interruptible<void> {
  const { actor, author, comment } = command;
  // No person is at work after a pause, so a pause must cover neither a later occurrence nor other alerts.
  const isPause = actor?.kind === 'node' && author === PAUSE_AUTHOR && hasRule(tx, 'lonePages');
  const outlastsDips = command.durationMs !== null && !isPause && hasRule(tx, 'pauses');
  const termsFor = (alert: Alert): Ack => {
    const durationMs = command.durationMs ?? ackTimeoutMsOf(tx, alert);
    const expiresAt = durationMs === Infinity ? 0 : tx.at + durationMs;
    return { ...statementOf(command), at: tx.at, expiresAt, ...(outlastsDips && { outlastsDips }) };
  };
  const takes = command.take === true && hasRule(tx, 'ackTakeOvers');
  const taken: Alert[] = [];
  const acks = new Map<string, Ack>();
  for (const fingerprint of command.alerts) {
    // Finding the timeout of one alert may try every route.
    yield;
    const alert = tx.get('alerts', fingerprint);
    const before = tx.get('acks', fingerprint);
    if (canAcknowledgeInDip(alert, command.before, tx.at)) {
      const terms = termsFor(alert);
      acknowledgeInDip(tx, fingerprint, alert, terms, actor ?? null);
      taken.push(alert);
      acks.set(fingerprint, terms);
      continue;
    }
    if (!isOccurrenceBefore(alert, command.before)) continue;
    const isOfOther = before !== undefined && before.author !== author;
    if (isOfOther && !takes && before.isHeld !== true) continue;
    const isNew = before === undefined || isOfOther || before.isHeld === true;
    if (isNew) tx.acknowledgedAlerts.add(fingerprint);
    const ack = {
      ...termsFor(alert),
      at: isNew ? tx.at : before.at,
      ...(before?.lastSteps && { lastSteps: before.lastSteps }),
      ...(isOfOther && takes && { takenFrom: before.author }),
    };
    putAck(tx, fingerprint, ack);
    tx.note({ kind: 'acknowledged', fingerprint, labels: alert.labels, ack, actor: actor ?? null });
    for (const group of alert.groups) tx.escalationsToReview.add(group);
    taken.push(alert);
    acks.set(fingerprint, ack);
  }
  yield* noteComment(tx, command, acks);
  // A hold covers the alerts of other sources too, for which the key of an intake must not answer.
  const isOfSender = actor?.kind === 'intake' && hasRule(tx, 'sendersBeginNoHolds');
  if (!isOfSender && !isPause) yield* beginHolds(tx, acks);
  if (taken.some(({ resolved }) => resolved)) yield* reviewAcknowledgedDips(tx);
  if (taken.length > 0)
    audit(tx, {
      action: 'acknowledge',
      subject: subjectOf(taken),
      detail: comment,
      actor,
      createdBy: author,
    });
  else
    ignore(tx, command, 'none of its alerts fires without the acknowledgement of another author');
}

/**
 * Acknowledges an alert that is resolved at the moment. The result is the same as if the acknowledgement had come just
 * before the resolution: it ends at once, or is suspended if it has a duration.
 */
function acknowledgeInDip(
  tx: Transaction,
  fingerprint: string,
  alert: Alert,
  ack: Ack,
  actor: NonNullable<Acknowledge['actor']> | null,
): void {
  const about = { fingerprint, labels: alert.labels, ack };
  const lastSteps = lastStepsInDip(alert);
  const kept = lastSteps.length === 0 ? ack : { ...ack, lastSteps };
  tx.put('alerts', fingerprint, withAckInDip(tx, alert, kept));
  tx.acknowledgedAlerts.add(fingerprint);
  tx.note({ kind: 'acknowledged', ...about, actor });
  const cause = ack.outlastsDips === true ? 'suspended' : 'resolved';
  tx.note({ kind: 'unacknowledged', ...about, cause, actor: null });
}

/**
 * Schedules a review of each escalation that has an alert which this entry has acknowledged. All groups are
 * searched, because a resolved alert may have left its groups, and then its row no longer names them.
 */
function* reviewAcknowledgedDips(tx: Transaction): Interruptible<void> {
  const answered = yield* tx.selected(
    'groups',
    ({ escalation }) => escalation?.alerts.some((each) => tx.acknowledgedAlerts.has(each)) === true,
  );
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...answered.keys()], compareStrings))
    tx.escalationsToReview.add(key);
}

/** Folds an `unack` command, which withdraws the acknowledgements of its alerts, also if they are suspended. */
export function* unacknowledge(tx: Transaction, command: Unacknowledge): Interruptible<void> {
  const { actor } = command;
  const freed = new Map<string, Alert>();
  for (const [i, fingerprint] of command.alerts.entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined) continue;
    if (suspendedAck(alert.dip, tx.at) !== undefined) {
      handBackInDip(tx, fingerprint, { lastSteps: lastStepsInDip(alert) }, actor);
      freed.set(fingerprint, alert);
    } else if (endAck(tx, fingerprint, 'by hand', actor)) freed.set(fingerprint, alert);
  }
  yield* endHoldsBegunBy(tx, freed);
  if (freed.size > 0)
    audit(tx, { action: 'unacknowledge', subject: subjectOf([...freed.values()]), actor });
  else ignore(tx, command, 'none of its alerts is acknowledged');
}

function ignore(tx: Transaction, { alerts, kind }: Acknowledge | Unacknowledge, why: string): void {
  tx.note({ kind: 'ignored', command: kind, subject: alerts[0] ?? '', why });
}
