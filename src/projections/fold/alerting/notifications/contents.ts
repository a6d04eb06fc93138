/**
 * Builds the content of each notification that a decision creates. The alerts are read when the decision is folded, so
 * they may be newer than what the leader saw.
 */

import {
  COVERED,
  type Flush,
  type Reason,
  type Verdict,
} from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Alert, Group, NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { byClientClock } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { MEMBERS_PER_YIELD } from '../alerts/groups.ts';
import { valueIn } from '../alerts/values.ts';
import { isOver } from '../life-cycle/successors.ts';
import { selectionFor, type DecidedAlerts, type Selection } from '../on-call/announced.ts';
import { recipientOf } from '../on-call/directory.ts';
import { escalatingAmong } from '../on-call/escalations.ts';
import { usesOnCall } from '../on-call/group-parts.ts';
import { contextOf } from '../on-call/message-context.ts';
import { isResolution } from '../on-call/urgency.ts';
import type { NotificationContent } from './creation.ts';

type Alerts = Pick<NotificationContent, 'alerts' | 'firing' | 'resolved'>;

/** Builds the content of the notifications of one decision, sharing the work between its integrations. */
export class Contents {
  readonly #tx: Transaction;
  readonly #group: Group;
  readonly #command: Flush;
  #decided: DecidedAlerts | null = null;
  /** Caches the full list of the decision's alerts, because most integrations get the same list. */
  #all: Alerts | null = null;

  constructor(tx: Transaction, group: Group, command: Flush) {
    this.#tx = tx;
    this.#group = group;
    this.#command = command;
  }

  *of(verdict: Verdict): Interruptible<NotificationContent> {
    const tx = this.#tx;
    const group = this.#group;
    const command = this.#command;
    const { integration } = verdict;
    const { config } = configOf(tx).command;
    const receiver = usesOnCall(config, group)
      ? recipientOf(config, integration)?.receiver
      : undefined;
    const all =
      receiver === undefined
        ? command
        : selectionFor(
            group,
            integration,
            receiver,
            (verdict.via ?? verdict.fallbackFor) !== undefined || verdict.reason === COVERED,
            (this.#decided ??= yield* this.#decidedAlerts()),
          );
    // The pages of an escalation leave out the alerts that were reassigned to another policy.
    const isOfPolicy =
      (verdict.via !== undefined || verdict.reason === COVERED) &&
      verdict.fallbackFor === undefined &&
      receiver?.name !== group.receiver &&
      !isResolution(verdict.reason);
    const selection = isOfPolicy
      ? { resolved: all.resolved, firing: yield* escalatingAmong(tx, group, all.firing) }
      : all;
    const isAll =
      selection.firing === command.firing &&
      selection.resolved.length + command.resolved.length === 0;
    const alerts =
      isAll || selection.resolved === command.resolved
        ? (this.#all ??= yield* alertsOf(tx, command))
        : yield* alertsOf(tx, selection);
    const content = {
      group: command.group,
      integration,
      reason: reasonSent(verdict.reason, selection, alerts),
      groupText: group.formerText ?? group.text,
      groupLabels: group.labels,
      receiver: receiver?.name ?? group.receiver,
      ...alerts,
    };
    const onCall = receiver && contextOf(tx, group, receiver, verdict, alerts.firing);
    return onCall === undefined ? content : { ...content, onCall };
  }

  *#decidedAlerts(): Interruptible<DecidedAlerts> {
    const { firing, muted, resolved } = this.#command;
    const mutedResolved: string[] = [];
    const others = muted.map(({ fingerprint }) => fingerprint).concat(this.#group.departed ?? []);
    for (const [i, fingerprint] of others.entries()) {
      if (i % MEMBERS_PER_YIELD === 0) yield;
      const alert = this.#tx.get('alerts', fingerprint);
      if (alert !== undefined && isOver(alert)) mutedResolved.push(fingerprint);
    }
    return { firing, resolved, mutedResolved };
  }
}

/**
 * Returns the reason to send to the receiver. If the decision was about resolved alerts but one of them has fired again
 * since, the reason becomes "new alerts added", so that it does not report a false resolution.
 */
function reasonSent(
  decided: Reason,
  selection: Selection,
  { firing }: Pick<NotificationContent, 'firing'>,
): Reason {
  const isEnd = decided === 'all alerts resolved' || decided === 'some alerts resolved';
  return isEnd && firing.length > selection.firing.length ? 'new alerts added' : decided;
}

/** Reads the selected alerts in the form in which a notification stores them. */
export function* alertsOf(tx: Transaction, { firing, resolved }: Selection): Interruptible<Alerts> {
  // A set, because up to a hundred thousand alerts may resolve at once.
  const ended = new Set(resolved);
  const alerts: NotifiedAlert[] = [];
  const firingAgain: string[] = [];
  for (const [i, fingerprint] of [...firing, ...resolved].entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined) continue;
    const isResolved = isOver(alert) && ended.has(fingerprint);
    alerts.push(notifiedAlert(fingerprint, alert, isResolved, valueIn(tx, alert)));
    // The alert has fired again since the decision, and the notification will show it as firing. Record it as firing,
    // so that its next resolution is notified.
    if (!isOver(alert) && hasRule(tx, 'overtaking') && ended.delete(fingerprint))
      firingAgain.push(fingerprint);
  }
  return {
    alerts,
    firing: firingAgain.length === 0 ? firing : [...firing, ...firingAgain],
    resolved: firingAgain.length === 0 ? resolved : [...ended],
  };
}

/**
 * Converts an alert to the form that a notification stores. `isResolved` says whether the notification shows it as
 * resolved.
 */
export function notifiedAlert(
  fingerprint: string,
  alert: Alert,
  isResolved: boolean,
  value: number | null,
): NotifiedAlert {
  return {
    fingerprint,
    ...byClientClock(alert.offsetMs),
    labels: alert.labels,
    annotations: alert.annotations,
    generatorUrl: alert.generatorUrl,
    startsAt: alert.startsAt,
    endsAt: isResolved ? alert.endsAt : 0,
    resolved: isResolved,
    value,
  };
}
