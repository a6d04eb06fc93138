/** Takes alerts out of a group whose route no longer takes them, after an edit or a reassignment. */

import { configOf } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { removeGroup, withoutMembers } from '../alerts/groups.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { awaitedOf, countAwaited, withOwedResolutions } from '../on-call/departed.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { withoutEscalation } from '../on-call/escalations.ts';
import { usesOnCall, withDeparted } from '../on-call/group-parts.ts';
import { RELOAD } from './merges.ts';

/**
 * Takes `alerts` out of group `key`. The group keeps as departed the alerts whose resolution it still owes, and is
 * removed if nothing is left. Writes directly, because the `with…` helpers return copies.
 */
export function* leave(
  tx: Transaction,
  key: string,
  alerts: readonly string[],
): Interruptible<void> {
  yield;
  const stored = tx.get('groups', key);
  if (stored === undefined) return;
  const left = new Set(alerts);
  const staying = stored.alerts.filter((each) => !left.has(each));
  const group = yield* withOwedResolutions(tx, stored, staying);
  const isInUse = usesOnCall(configOf(tx).command.config, group);
  const awaited = isInUse ? yield* awaitedOf(tx, group, alerts) : [];
  yield* countAwaited(tx, awaited, 1);
  const departed = [...(group.departed ?? []), ...awaited].sort();
  let rest = withDeparted(withoutMembers(group, alerts, awaited), departed);
  if (rest.escalation !== undefined) {
    const escalated = rest.escalation.alerts.filter((each) => !left.has(each));
    rest =
      escalated.length === 0 || rest.alerts.length === 0
        ? withoutOwedSteps(tx, withoutEscalation(tx, key, rest, 'reload'))
        : { ...rest, escalation: { ...rest.escalation, alerts: escalated } };
    tx.escalationsToReview.add(key);
  }
  if (rest.alerts.length + departed.length > 0) return tx.put('groups', key, rest);
  removeGroup(tx, key, rest);
  for (const id of Object.values(rest.owed)) replaceNotification(tx, id, RELOAD);
}
