/** The alerts of a group as a decision sees them: firing, resolved or muted, the longest-lasting first. */

import { causeText } from '../../commands/causes.ts';
import type { Muted } from '../../commands/decisions.ts';
import { LIMITS } from '../../commands/limits.ts';
import { configOf, routeOfGroup } from '../match/routing.ts';
import { onlyForwards } from '../notifications/forwards.ts';
import type { DecidedAlerts } from '../on-call/announced.ts';
import type { Alert, Group, State } from '../state.ts';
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
  const firing: string[] = [];
  const resolved: string[] = [];
  let count = 0;
  // Muted alerts are forwarded too, and the decision must not say otherwise.
  const mutes = !onlyForwards(configOf(state).command.config, routeOfGroup(state, group).route);
  for (const [fingerprint, alert] of yield* rowsOf(state, group.alerts)) {
    if (mutes) yield* suppressions.lookInto(alert.labels);
    const causes = mutes ? suppressions.inRoute(fingerprint, alert.labels, group.route) : [];
    if (causes.length > 0) {
      const each = { fingerprint, by: causes.slice(0, LIMITS.causesPerAlert).map(causeText) };
      muted.push(each);
      (alert.resolved ? mutedEnds : mutedFiring).push(each);
    } else {
      const list = alert.resolved ? resolved : firing;
      if (list.length < LIMITS.alertsPerGroup) list.push(fingerprint);
    }
    if (++count % ALERTS_PER_STEP === 0) yield;
  }
  const departed = group.departed === undefined ? [] : yield* rowsOf(state, group.departed);
  const departedEnds = departed.filter(([, alert]) => alert.resolved).map(([key]) => key);
  const ends = mutedEnds.map(({ fingerprint }) => fingerprint).concat(departedEnds);
  const alerts = { firing, resolved, mutedEnds: ends };
  return { alerts, muted, mutedEnds, mutedFiring, departedEnds, count };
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
    ([a, left], [b, right]) => left.startsAt - right.startsAt || (a < b ? -1 : 1),
  );
}
