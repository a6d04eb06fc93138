/** Does the work on alerts, groups and escalations that reducers have queued for the end of the entry. */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { moveAlerts } from './admin/definitions/reroute.ts';
import { reviewWaitingPages } from './alerting/bundles/bundles.ts';
import { releaseReplaced } from './alerting/life-cycle/successors.ts';
import { announceAcks } from './alerting/notifications/ack-notices.ts';
import { reviewEscalations } from './alerting/on-call/escalation-ends.ts';
import { reviewAllHeld } from './alerting/on-call/held-alerts.ts';
import { wakeAffected } from './alerting/on-call/pauses.ts';
import { resendRefusedPages, wakeObstructed } from './alerting/on-call/refused-pages.ts';
import { requestStepsOfReturns } from './alerting/on-call/requested-steps.ts';
import { tickCatchAlls } from './alerting/on-call/work/catch-alls.ts';
import { trimNotes } from './alerting/on-call/work/notes.ts';
import { reviewReassignments } from './alerting/on-call/work/reassignments.ts';
import { followSuccessors } from './alerting/reload/successor-escalations.ts';

export function* reviewGroups(tx: Transaction): Interruptible<void> {
  yield* placeAlerts(tx);
  yield* reviewAnswers(tx);
  yield* advanceEscalations(tx);
  yield* wakeWaitingPages(tx);
}

/** Ends the alerts that have been replaced, and moves alerts into the groups that they now belong to. */
function* placeAlerts(tx: Transaction): Interruptible<void> {
  if (tx.endedSuccessors.size + tx.replacedToReview.size > 0) yield* releaseReplaced(tx);
  if (tx.alertsToMove.size > 0) {
    yield* moveAlerts(tx, tx.alertsToMove);
    yield* tickCatchAlls(tx);
  }
  if (tx.linkedAlerts.size > 0) yield* followSuccessors(tx);
}

/** Ends the reassignments, notes and holds that no longer apply or fit. */
function* reviewAnswers(tx: Transaction): Interruptible<void> {
  const hasNewConfig = tx.config !== tx.base.config;
  if (hasNewConfig) yield* reviewReassignments(tx);
  if (tx.facts.notesSize !== tx.base.facts.notesSize) yield* trimNotes(tx);
  if (hasNewConfig || tx.hasReplacedAlerts) yield* reviewAllHeld(tx);
}

/** Continues the escalations of alerts that have returned, announces acknowledgements, and ends what is answered. */
function* advanceEscalations(tx: Transaction): Interruptible<void> {
  if (tx.escalatedReturns.size > 0) yield* requestStepsOfReturns(tx);
  if (tx.acknowledgedAlerts.size > 0) yield* announceAcks(tx);
  if (tx.escalationsToReview.size > 0) yield* reviewEscalations(tx);
}

/** Has the leader decide again about pages that wait for an allowance, a channel, somebody on call or an inhibition. */
function* wakeWaitingPages(tx: Transaction): Interruptible<void> {
  if (tx.hasSetSilence && tx.mayHaveRows('allowances')) yield* reviewWaitingPages(tx);
  if (tx.hasEndedObstacle) yield* resendRefusedPages(tx);
  if (tx.mayHaveRows('obstacles')) yield* wakeObstructed(tx);
  if (tx.changedSchedules.size + tx.changedPolicies.size > 0 || tx.hasEndedInhibition)
    yield* wakeAffected(tx);
}
