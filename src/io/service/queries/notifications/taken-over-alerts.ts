/** Counts the firing alerts that saving a subscription would take from the subscriptions with `otherwise`. */

import type { Matcher } from '#commands/matchers.ts';
import { routingWithDrafts, type DraftSubscription } from '#state/match/draft-subscriptions.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, ownRoutesOf, routingOf } from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';

/**
 * `now` is a log time. An alert that a catch-all yields already does not count. A caller that has the draft's
 * {@link firingMatches} passes them as `matching`, which saves a scan of all alerts.
 */
export function* countTakenOverAlerts(
  state: State,
  draft: DraftSubscription | undefined,
  now: number,
  matching?: ReadonlyMap<string, Alert>,
): Interruptible<number> {
  if (draft?.route === undefined || draft.isOtherwise === true) return 0;
  const { config } = configOf(state).command;
  const before = routingOf(config);
  if (!before.yielding.isInUse) return 0;
  const after = routingWithDrafts(config, [draft]);
  let count = 0;
  for (const [, alert] of matching ?? (yield* firingMatches(state, now, draft.route.matchers))) {
    yield;
    const kept = ownRoutesOf(after, alert).map(({ route }) => route.subscription);
    const isTakenOver = ownRoutesOf(before, alert).some(
      (node) => before.yielding.isOtherwise(node) && !kept.includes(node.route.subscription),
    );
    if (isTakenOver) count++;
  }
  return count;
}

/** Returns the alerts that fire at the log time `now` and that match, by fingerprint. */
export function* firingMatches(
  state: State,
  now: number,
  matchers: readonly Matcher[],
): Interruptible<ReadonlyMap<string, Alert>> {
  const found = new Map<string, Alert>();
  for (const [fingerprint, alert] of entries(state.alerts)) {
    yield;
    if (isFiring(alert, now) && matchesAll(matchers, alert.labels)) found.set(fingerprint, alert);
  }
  return found;
}
