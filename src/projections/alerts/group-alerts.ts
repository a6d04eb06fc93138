/**
 * Classifies the alerts of a group for a decision as firing, resolved or muted. Each list is sorted by start time,
 * oldest first.
 */

import { causeText } from '../../commands/notifications/causes.ts';
import type { Muted } from '../../commands/notifications/decisions.ts';
import { LIMITS } from '../../commands/limits.ts';
import { firingSuccessors, isOver } from '../life-cycle/successors.ts';
import { configOf, routeOfGroup } from '../match/routing.ts';
import { onlyForwards } from '../notifications/forwards.ts';
import type { DecidedAlerts } from '../on-call/announced.ts';
import type { Alert, Group, State } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sortInSteps, type Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { Suppressions } from '../suppressors/suppressions.ts';

/** The number of alerts to classify before yielding to the event loop. */
const ALERTS_PER_YIELD = 500;

export interface GroupAlerts {
  readonly alerts: DecidedAlerts;
  /** All muted alerts. The next two fields split them into resolved and firing alerts. */
  readonly muted: readonly Muted[];
  readonly mutedResolved: readonly Muted[];
  readonly mutedFiring: readonly Muted[];
  /** The resolved alerts among the alerts that a reload has routed out of the group. */
  readonly departedResolved: readonly string[];
  /**
   * The alerts in `alerts.firing` that an edit has replaced. They are listed as firing, but trigger neither a
   * notification nor an escalation.
   */
  readonly replaced: ReadonlySet<string>;
  /** Whether the group has at least one alert, and all of its alerts have been replaced by an edit. */
  readonly isOnlyReplaced: boolean;
  /** The number of alerts in the group, excluding the replaced alerts that `alerts` leaves out. */
  readonly count: number;
}

/** Returns the current alerts of a group, classified as firing, resolved or muted. */
export function* alertsNow(
  state: State,
  group: Group,
  suppressions: Suppressions,
): Steps<GroupAlerts> {
  const muted: Muted[] = [];
  const mutedResolved: Muted[] = [];
  const mutedFiring: Muted[] = [];
  let firing: string[] = [];
  const replaced = new Set<string>();
  let notified: ReadonlySet<string> | undefined;
  let [visited, waiting] = [0, 0];
  const resolved: string[] = [];
  // A route that only forwards ignores muting. Muted alerts are forwarded too, so the decision must not list them as
  // muted.
  const mutes = !onlyForwards(configOf(state).command.config, routeOfGroup(state, group).route);
  for (const [fingerprint, alert] of yield* rowsOf(state, group.alerts)) {
    if (mutes) yield* suppressions.lookInto(alert.labels);
    const causes = mutes ? suppressions.inRoute(fingerprint, alert.labels, group.route) : [];
    if (alert.replacedBy !== undefined) {
      waiting++;
      notified ??= notifiedAsFiring(state, group);
      if (
        causes.length === 0 &&
        notified.has(fingerprint) &&
        !hasSuccessorIn(state, group, alert)
      ) {
        replaced.add(fingerprint);
        if (firing.length < LIMITS.alertsPerGroup) firing.push(fingerprint);
      }
    } else if (causes.length > 0) {
      const each = { fingerprint, by: causes.slice(0, LIMITS.causesPerAlert).map(causeText) };
      muted.push(each);
      (alert.resolved ? mutedResolved : mutedFiring).push(each);
    } else {
      const list = alert.resolved ? resolved : firing;
      if (list.length < LIMITS.alertsPerGroup) list.push(fingerprint);
    }
    if (++visited % ALERTS_PER_YIELD === 0) yield;
  }
  // Replaced alerts are listed as firing only alongside other alerts, where they keep a notification from saying "all
  // resolved" while the problem continues. If there are no other alerts, list nothing.
  if (replaced.size >= firing.length + resolved.length) {
    firing = [];
    replaced.clear();
  }
  const departed = group.departed === undefined ? [] : yield* rowsOf(state, group.departed);
  const departedResolved = departed.filter(([, alert]) => isOver(alert)).map(([key]) => key);
  const ends = mutedResolved.map(({ fingerprint }) => fingerprint).concat(departedResolved);
  const departedFiring = departed.filter(([, alert]) => !isOver(alert)).map(([key]) => key);
  const alerts = { firing, resolved, mutedResolved: ends, departedFiring };
  const count = visited - waiting + replaced.size;
  const isOnlyReplaced = waiting > 0 && count === 0;
  return {
    alerts,
    muted,
    mutedResolved,
    mutedFiring,
    departedResolved,
    replaced,
    isOnlyReplaced,
    count,
  };
}

/** Returns the alerts that any integration of the group may currently believe to be firing. */
function notifiedAsFiring(state: State, { doubts = {}, owed, told }: Group): ReadonlySet<string> {
  return new Set([
    ...Object.values(told).flatMap(({ firing }) => firing),
    ...Object.values(doubts).flatMap(({ maybe }) => maybe),
    ...Object.values(owed).flatMap((id) => {
      const notification = get(state.notifications, id);
      return notification?.status === 'trying' ? notification.firing : [];
    }),
  ]);
}

function hasSuccessorIn(state: State, group: Group, alert: Alert): boolean {
  const successors = firingSuccessors((key) => get(state.alerts, key), alert);
  return [...successors.values()].some(({ groups }) =>
    groups.some((key) => get(state.groups, key) === group),
  );
}

type AlertEntry = readonly [fingerprint: string, alert: Alert];

function* rowsOf(state: State, fingerprints: readonly string[]): Steps<readonly AlertEntry[]> {
  const alerts: AlertEntry[] = [];
  let count = 0;
  for (const fingerprint of fingerprints) {
    const alert = get(state.alerts, fingerprint);
    if (alert !== undefined) alerts.push([fingerprint, alert]);
    if (++count % (8 * ALERTS_PER_YIELD) === 0) yield;
  }
  return yield* sortInSteps(
    alerts,
    ([a, left], [b, right]) => left.startsAt - right.startsAt || compareStrings(a, b),
  );
}
