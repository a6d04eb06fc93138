/**
 * Classifies the alerts of a group for a decision as firing, resolved or muted. Each list is sorted by start time,
 * oldest first.
 *
 * The problem of a notified alert can go on under other labels: an edit has replaced the alert, or a higher level of
 * its check inhibits it. Such an alert is an *accompanying alert*. It never triggers a notification, but a
 * notification about other alerts lists it as firing, after the other firing alerts. Otherwise that notification could
 * say "all alerts resolved", and the group would forget that it still owes the alert's resolution. An inhibited
 * accompanying alert is also listed as muted, because the fold and the views read the cause from there.
 */

import { LIMITS } from '#commands/limits.ts';
import { causeText } from '#commands/notifications/causes.ts';
import type { Muted } from '#commands/notifications/decisions.ts';
import { firingSuccessors, isOver } from '#fold/alerting/life-cycle/successors.ts';
import { onlyForwards } from '#fold/alerting/notifications/forwards.ts';
import type { CurrentAlerts } from '#fold/alerting/on-call/announced.ts';
import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Alert, Group, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { higherLevels } from './suppressors/levels.ts';
import type { Suppressions } from './suppressors/suppressions.ts';

/** The number of alerts to classify before yielding to the event loop. */
const ALERTS_PER_YIELD = 500;

export interface GroupAlerts {
  readonly alerts: CurrentAlerts;
  /** All muted alerts. The next two fields split them into resolved and firing alerts. */
  readonly muted: readonly Muted[];
  readonly mutedResolved: readonly Muted[];
  readonly mutedFiring: readonly Muted[];
  /** The resolved alerts among the alerts that a reload has routed out of the group. */
  readonly departedResolved: readonly string[];
  /** Whether the group contains an alert that an edit has replaced. */
  readonly hasReplaced: boolean;
  /** How many entries the lists of firing, resolved and muted alerts would have together if they had no limit. */
  readonly count: number;
}

/** Returns the current alerts of a group, classified as firing, resolved or muted. */
export function* alertsNow(
  state: State,
  group: Group,
  suppressions: Suppressions,
): Interruptible<GroupAlerts> {
  const muted: Muted[] = [];
  const mutedResolved: Muted[] = [];
  const mutedFiring: Muted[] = [];
  const triggering: string[] = [];
  const resolved: string[] = [];
  /** The notified alerts that are replaced or inhibited by a level, each with its firing higher levels. */
  const continued = new Map<string, readonly string[]>();
  let notified: ReadonlySet<string> | undefined;
  const isNotified = (key: string): boolean =>
    (notified ??= notifiedAsFiring(state, group)).has(key);
  let visited = 0;
  let replaced = 0;
  // A route that only forwards ignores muting. Muted alerts are forwarded too, so the decision must not list them as
  // muted.
  const mutes = !onlyForwards(configOf(state).command.config, routeOfGroup(state, group).route);
  for (const [fingerprint, alert] of yield* rowsOf(state, group.alerts)) {
    if (mutes) yield* suppressions.lookInto(alert.labels);
    const causes = mutes ? suppressions.inRoute(fingerprint, alert.labels, group.route) : [];
    const higher = causes.length === 0 ? [] : higherLevels(state, fingerprint, alert.labels);
    const isMutedOtherwise = causes.some(
      ({ kind, subject }) => kind !== 'inhibition' || !higher.includes(subject),
    );
    const isNotifiedLevel = causes.length > 0 && !isMutedOtherwise && isNotified(fingerprint);
    if (alert.replacedBy !== undefined) {
      replaced++;
      if (!isMutedOtherwise && isNotified(fingerprint) && !hasSuccessorIn(state, group, alert))
        continued.set(fingerprint, higher);
    } else if (causes.length === 0 || (isNotifiedLevel && alert.resolved)) {
      // A higher level never withholds the resolution of a notified alert. The higher level can outlast the alert if
      // a shard forwards the two resolutions separately, or if a second source fires the higher level.
      const list = alert.resolved ? resolved : triggering;
      if (list.length < LIMITS.alertsPerGroup) list.push(fingerprint);
    } else {
      const each = { fingerprint, by: causes.slice(0, LIMITS.causesPerAlert).map(causeText) };
      muted.push(each);
      (alert.resolved ? mutedResolved : mutedFiring).push(each);
      if (isNotifiedLevel) continued.set(fingerprint, higher);
    }
    if (++visited % ALERTS_PER_YIELD === 0) yield;
  }
  const departed = group.departed === undefined ? [] : yield* rowsOf(state, group.departed);
  const departedResolved = departed.filter(([, alert]) => isOver(alert)).map(([key]) => key);
  const ends = mutedResolved.map(({ fingerprint }) => fingerprint).concat(departedResolved);
  const departedFiring = departed.filter(([, alert]) => !isOver(alert)).map(([key]) => key);
  const hasOthers = triggering.length + resolved.length + ends.length > 0;
  const accompanying = hasOthers ? yield* accompanyingAlerts(continued, triggering) : [];
  const firing = triggering.concat(accompanying).slice(0, LIMITS.alertsPerGroup);
  return {
    alerts: { firing, triggering, resolved, mutedResolved: ends, departedFiring },
    muted,
    mutedResolved,
    mutedFiring,
    departedResolved,
    hasReplaced: replaced > 0,
    count: visited - replaced + accompanying.length,
  };
}

/**
 * Returns the `continued` alerts that accompany the other alerts of a notification. An alert is left out if the
 * notification lists one of its higher levels, because that level already shows that the problem goes on.
 */
function* accompanyingAlerts(
  continued: ReadonlyMap<string, readonly string[]>,
  triggering: readonly string[],
): Interruptible<readonly string[]> {
  const listed = new Set(continued.size === 0 ? [] : triggering);
  const accompanying: string[] = [];
  let count = 0;
  for (const [fingerprint, higher] of continued) {
    if (!higher.some((each) => listed.has(each))) accompanying.push(fingerprint);
    if (++count % (8 * ALERTS_PER_YIELD) === 0) yield;
  }
  return accompanying;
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

function* rowsOf(
  state: State,
  fingerprints: readonly string[],
): Interruptible<readonly AlertEntry[]> {
  const alerts: AlertEntry[] = [];
  let count = 0;
  for (const fingerprint of fingerprints) {
    const alert = get(state.alerts, fingerprint);
    if (alert !== undefined) alerts.push([fingerprint, alert]);
    if (++count % (8 * ALERTS_PER_YIELD) === 0) yield;
  }
  return yield* sortInterruptibly(
    alerts,
    ([a, left], [b, right]) => left.startsAt - right.startsAt || compareStrings(a, b),
  );
}
