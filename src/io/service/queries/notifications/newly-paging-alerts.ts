/** Finds the firing alerts for which saving a subscription would begin an escalation. */

import { labelValue } from '#commands/labels.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import {
  configOf,
  routesOfAlert,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/** The search ends when it has found this many names. */
const NAMES_MAX = 20;

/**
 * Returns the sorted names of these alerts. `after` is the routing with the unsaved subscription, and `draft` is its
 * route. `matching` has the firing alerts that match this route, by fingerprint.
 * Silenced, inhibited, acknowledged and reassigned alerts are left out.
 */
export function* newlyPagingNames(
  at: StateAtTime,
  after: Routing,
  draft: RouteNode,
  matching: ReadonlyMap<string, Alert>,
): Interruptible<string[]> {
  const { now, state } = at;
  const before = routingOf(configOf(state).command.config);
  const staff = { state, onCall: new OnCallNow(state, now, at.localTimeIn) };
  const catchAllsBefore = new CatchAlls(staff);
  const catchAllsAfter = new CatchAlls(staff, after);
  const countRoutes = (routing: Routing, alert: Alert): number =>
    (routing === after ? catchAllsAfter : catchAllsBefore)
      .addTo(alert.labels, routesOfAlert(routing, alert))
      .filter(({ route }) => route.escalation === draft.route.escalation).length;
  const suppressions = yield* Suppressions.at(at);
  const names = new Set<string>();
  for (const [fingerprint, alert] of matching) {
    yield;
    const { labels } = alert;
    if (get(state.acks, fingerprint) !== undefined || alert.reassigned !== undefined) continue;
    // An escalation follows its alert to another route with the same policy, so only a further route pages.
    if (countRoutes(after, alert) <= countRoutes(before, alert)) continue;
    yield* suppressions.lookInto(labels);
    if (suppressions.inAllOf(fingerprint, labels, []).length > 0) continue;
    if (names.add(labelValue(labels, 'alertname')).size === NAMES_MAX) break;
  }
  return [...names].sort(compareStrings);
}
