/** Carries the notes, the reassignment and the catch-alls of an alert across a dip, and ends them after a longer recovery. */

import type { Alert } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import { DIP_MS_MAX, dipEndOf } from '../dips.ts';
import { escalatingRoutesOf } from '../directory.ts';
import { resumeWithinMsOf } from '../pauses.ts';
import { notesIn, removeNotes } from './notes.ts';

/**
 * Returns the row of a resolved alert with `continuesUntil`, if the alert has notes or is reassigned. Both continue for
 * the longest `resume_within` of the alert's policies, and for as long as an acknowledgement would apply again.
 */
export function withWorkSuspended(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.reassigned === undefined && notesIn(tx, key).length === 0) return alert;
  const waits = (tx.config === null ? [] : escalatingRoutesOf(tx, alert)).map(({ route }) =>
    resumeWithinMsOf(tx, { name: route.escalation ?? '' }),
  );
  const waitMs = waits.length === 0 ? DIP_MS_MAX : Math.max(...waits);
  return { ...alert, continuesUntil: Math.max(tx.at + waitMs, alert.dip?.suspended?.until ?? 0) };
}

/** Returns the row of an alert that begins to fire. After a long recovery, the alert loses its notes, its reassignment and its catch-alls. */
export function withWorkContinued(tx: Transaction, key: string, fired: Alert): Alert {
  const alert = withCatchAllContinued(tx, key, fired);
  if (alert.continuesUntil === undefined) return alert;
  const { continuesUntil, ...continued } = alert;
  if (tx.at < continuesUntil) return continued;
  removeNotes(tx, key);
  const { reassigned: _ended, ...rest } = continued;
  return rest;
}

/** An alert stays with its catch-alls only if it returns from a dip to their escalation, or to its acknowledgement. */
function withCatchAllContinued(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.isWithCatchAll === undefined) return alert;
  if (tx.at < dipEndOf(tx.get('alerts', key) ?? alert)) return alert;
  // The alert may still be in a catch-all's group, which has not sent the resolution yet.
  tx.alertsToMove.add(key);
  const { isWithCatchAll: _ended, ...rest } = alert;
  return rest;
}
