/** The alerts of a group as a decision sees them: firing, resolved or muted, the longest-lasting first. */

import { causeText } from '../../commands/causes.ts';
import type { Muted } from '../../commands/decisions.ts';
import { LIMITS } from '../../commands/limits.ts';
import { firingSuccessors, isOver } from '../life-cycle/successors.ts';
import { configOf, routeOfGroup } from '../match/routing.ts';
import { onlyForwards } from '../notifications/forwards.ts';
import type { DecidedAlerts } from '../on-call/announced.ts';
import type { Alert, Group, State } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sorted, type Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { Suppressions } from '../suppressors/suppressions.ts';

/** Alerts of one group that are processed between two pauses. */
const ALERTS_PER_STEP = 500;

export interface GroupAlerts {
  readonly alerts: DecidedAlerts;
  /** All muted alerts; then those of them that have resolved, and the others. */
  readonly muted: readonly Muted[];
  readonly mutedEnds: readonly Muted[];
  readonly mutedFiring: readonly Muted[];
  readonly departedEnds: readonly string[];
  /** The replaced alerts among the firing alerts of `alerts`. They cause no notification and no escalation. */
  readonly replaced: ReadonlySet<string>;
  /** Whether the group has replaced alerts, and no other alert. */
  readonly isOnlyReplaced: boolean;
  /** Its alerts without the replaced alerts that `alerts` leaves out. */
  readonly count: number;
}

export function* alertsNow(
  state: State,
  group: Group,
  suppressions: Suppressions,
): Steps<GroupAlerts> {
  const muted: Muted[] = [];
  const mutedEnds: Muted[] = [];
  const mutedFiring: Muted[] = [];
  let firing: string[] = [];
  const replaced = new Set<string>();
  let notified: ReadonlySet<string> | undefined;
  let [visited, waiting] = [0, 0];
  const resolved: string[] = [];
  // Muted alerts are forwarded too, and the decision must not say otherwise.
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
      (alert.resolved ? mutedEnds : mutedFiring).push(each);
    } else {
      const list = alert.resolved ? resolved : firing;
      if (list.length < LIMITS.alertsPerGroup) list.push(fingerprint);
    }
    if (++visited % ALERTS_PER_STEP === 0) yield;
  }
  // A replaced alert counts as firing only beside other news, so that no message says "all resolved" while its problem goes on.
  if (replaced.size >= firing.length + resolved.length) {
    firing = [];
    replaced.clear();
  }
  const departed = group.departed === undefined ? [] : yield* rowsOf(state, group.departed);
  const departedEnds = departed.filter(([, alert]) => isOver(alert)).map(([key]) => key);
  const ends = mutedEnds.map(({ fingerprint }) => fingerprint).concat(departedEnds);
  const departedFiring = departed.filter(([, alert]) => !isOver(alert)).map(([key]) => key);
  const alerts = { firing, resolved, mutedEnds: ends, departedFiring };
  const count = visited - waiting + replaced.size;
  const isOnlyReplaced = waiting > 0 && count === 0;
  return { alerts, muted, mutedEnds, mutedFiring, departedEnds, replaced, isOnlyReplaced, count };
}

/** The alerts that the last notification of some integration may have listed as firing. */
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
    if (++count % (8 * ALERTS_PER_STEP) === 0) yield;
  }
  return yield* sorted(
    alerts,
    ([a, left], [b, right]) => left.startsAt - right.startsAt || compareStrings(a, b),
  );
}
