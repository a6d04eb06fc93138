/** Counts the firing alerts that saving a subscription would take from the subscriptions with `otherwise`. */

import {
  routingWithDrafts,
  type DraftSubscription,
} from '../../../../projections/state/match/draft-subscriptions.ts';
import { matchesAll } from '../../../../projections/state/match/matching.ts';
import { configOf, ownRoutesOf, routingOf } from '../../../../projections/state/match/routing.ts';
import type { State } from '../../../../projections/state/state.ts';
import type { Interruptible } from '../../../../projections/state/store/interruptible.ts';
import { entries } from '../../../../projections/state/store/table.ts';
import { isFiring } from '../../../../projections/views/views.ts';

/** `now` is a log time. An alert that a catch-all yields already does not count. */
export function* countTakenOverAlerts(
  state: State,
  draft: DraftSubscription | undefined,
  now: number,
): Interruptible<number> {
  if (draft?.route === undefined || draft.isOtherwise === true) return 0;
  const { config } = configOf(state).command;
  const before = routingOf(config);
  if (!before.yielding.isInUse) return 0;
  const after = routingWithDrafts(config, [draft]);
  let count = 0;
  for (const [, alert] of entries(state.alerts)) {
    yield;
    if (!isFiring(alert, now) || !matchesAll(draft.route.matchers, alert.labels)) continue;
    const kept = ownRoutesOf(after, alert).map(({ route }) => route.subscription);
    const isTakenOver = ownRoutesOf(before, alert).some(
      (node) => before.yielding.isOtherwise(node) && !kept.includes(node.route.subscription),
    );
    if (isTakenOver) count++;
  }
  return count;
}
