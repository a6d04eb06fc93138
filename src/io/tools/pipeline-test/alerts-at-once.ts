/** Computes the notifications that a configuration would send if some alerts all began to fire at the same time. */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { intakesIn } from '#state/config/intakes.ts';
import { routingOf } from '#state/match/routing.ts';
import { requestOfEvent } from './intake-requests.ts';
import { runTest } from './run-test.ts';

export interface FirstNotifications {
  /** The number of notifications to the receiver, summed over its integrations. */
  notifications: number;
  /** Fingerprints of alerts that a time interval or another alert mutes. */
  readonly withheld: Set<string>;
}

/**
 * Runs the pipeline until each group has had its first decision, and returns the results by receiver. Receivers that
 * got no alert are left out.
 */
export function firstNotifications(
  alerts: readonly Labels[],
  config: ApplyConfig,
  { at, localTimeIn }: { readonly at: number; readonly localTimeIn: LocalTimeIn },
): ReadonlyMap<string, FirstNotifications> {
  const waits = routingOf(config.config).nodes.map(({ route }) => route.groupWaitMs);
  const intakes = intakesIn(config.config);
  // The routes of an intake do not apply to a pushed alert, so the alert of an intake must come through that intake.
  const requests = alerts.flatMap((labels) => {
    const intake = intakes.get(labelValue(labels, INTAKE_LABEL));
    if (intake === undefined) return [];
    return [{ atMs: 0, request: requestOfEvent(intake, 'trigger', fingerprint(labels), labels) }];
  });
  const pushed = alerts.filter((labels) => !intakes.has(labelValue(labels, INTAKE_LABEL)));
  const test = {
    name: '',
    line: 1,
    startAt: at,
    endMs: waits.reduce((max, each) => Math.max(max, each), SECOND_MS),
    intervalMs: SECOND_MS,
    series: [],
    points: [],
    alerts: pushed.map((labels) => ({ atMs: 0, forMs: null, labels, annotations: [] })),
    pings: [],
    intakes: requests,
    results: [],
    overrides: [],
    people: [],
    receivers: [],
    hasBundles: false,
    expect: { pages: [], none: [], withheld: [] },
  };
  const run = runTest(test, config, { localTimeIn });
  const found = new Map<string, FirstNotifications>();
  const countOf = (receiver: string): FirstNotifications => {
    const known = found.get(receiver) ?? { notifications: 0, withheld: new Set() };
    found.set(receiver, known);
    return known;
  };
  for (const { receiver } of run.notifications) countOf(receiver).notifications++;
  for (const { muted, receiver } of run.decisions) {
    const { withheld } = countOf(receiver);
    for (const { labels } of muted) withheld.add(fingerprint(labels));
  }
  return found;
}
