/** Tells what a proposal does to the alerts that fire now. */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { fingerprint as fingerprintOf, labelPairs } from '#commands/labels.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import { LOUDNESS } from '#replay/messages/loudness.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import { configOf, routesOfAlert, routingOf } from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { waitingAlerts } from '#views/sources/registry.ts';
import type { Present } from './proposal.ts';
import { changeText, reachOf, reachText, type Reach } from './reach.ts';

type Firing = NonNullable<PlanDocument['firing']>;

const LISTED_MAX = 1_000;
const MUTED: Reach = { names: [], loudness: 0 };

/**
 * A new threshold applies only from the next reading on, so the state `after` the proposal does not show its effect.
 * `replayed` does: it is the state with which the replay has ended. It is null if the replay does not end now.
 */
export function firingAlertsOf(
  { at, state: before }: Present,
  after: State,
  replayed: State | null,
): Firing {
  const reachBefore = reachIn(before, at);
  const reachAfter = reachIn(after, at);
  const changed: Firing['changed'][number][] = [];
  const add = ({ annotations, labels }: Alert, effect: string, isLost = false): void => {
    changed.push({
      alert: alertTitle(labels, Object.fromEntries(labelPairs(annotations))),
      labels: Object.fromEntries(labelPairs(labels)),
      effect,
      isLost,
    });
  };
  const successors = new Set<string>();
  const firing = firingIn(before);
  // With a longer `for`, the replay may still wait for an alert. That alert is in breach, so a reload does not end it.
  const waiting = new Set(
    Array.from(replayed === null ? [] : waitingAlerts(replayed), ({ labels }) =>
      fingerprintOf(labels),
    ),
  );
  for (const [fingerprint, alert] of firing) {
    const keys = get(after.alerts, fingerprint)?.replacedBy ?? [fingerprint];
    for (const key of keys) successors.add(key);
    const was = reachBefore(fingerprint, alert);
    const wakes = was.loudness === LOUDNESS.wakes;
    const key = keys.find((each) => fires(after, each));
    if (key === undefined) {
      // An edited Prometheus rule gets its successors with the next poll.
      if (keys.length === 0) add(alert, 'would be replaced at the next poll');
      else add(alert, 'would end without a recovery', wakes);
      continue;
    }
    const is = reachAfter(key, get(after.alerts, key) as Alert);
    const isLost = wakes && is.loudness < LOUDNESS.wakes;
    const change =
      is === MUTED && was !== MUTED ? 'would be inhibited or silenced' : changeText(was, is);
    const stops = replayed !== null && !fires(replayed, key) && !waiting.has(key);
    if (stops && !isLost) add(alert, 'would not be firing with these edits', wakes);
    else if (change !== null) add(alert, change, isLost);
    else if (key !== fingerprint) add(alert, 'would go on with other labels');
    else if (waiting.has(key)) add(alert, 'would have begun to fire later with these edits');
  }
  for (const [fingerprint, alert] of new Map([
    ...firingIn(replayed ?? after),
    ...firingIn(after),
  ])) {
    if (!successors.has(fingerprint))
      add(alert, `would begin to fire, and go to ${reachText(reachAfter(fingerprint, alert))}`);
  }
  changed.sort(
    (one, other) =>
      Number(other.isLost) - Number(one.isLost) || compareStrings(one.alert, other.alert),
  );
  return {
    count: firing.length,
    changed: changed.slice(0, LISTED_MAX),
    changedCount: changed.length,
    lostCount: changed.filter(({ isLost }) => isLost).length,
  };
}

function fires({ alerts }: State, fingerprint: string): boolean {
  return get(alerts, fingerprint)?.resolved === false;
}

function firingIn({ alerts }: State): readonly (readonly [string, Alert])[] {
  // oxlint-disable-next-line walks/interruptible -- runs a few times for each plan, and does not block a node
  return [...entries(alerts)].filter(([, { resolved }]) => !resolved);
}

/** Returns a function that gives the reach of an alert in a state. Time intervals are left out, because they pass. */
function reachIn(state: State, now: number): (fingerprint: string, alert: Alert) => Reach {
  const routing = routingOf(configOf(state).command.config);
  const suppressions = runToCompletion(Suppressions.at({ state, now, localTimeIn }));
  return (fingerprint, alert) =>
    suppressions.inAllOf(fingerprint, alert.labels, []).length > 0
      ? MUTED
      : reachOf(state, routesOfAlert(routing, alert));
}
