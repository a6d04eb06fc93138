/**
 * Shows what a subscription that is not saved yet would do: which alerts it takes, and whom its policy pages first.
 *
 * It uses today's routes, schedules and time intervals for the past too, and does not replay silences or
 * acknowledgements. A what-if replays those.
 */

import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { WrittenRoute } from '#commands/config/definitions.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { mutingIntervalsOf } from '#fold/alerting/muting/muting.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { notifiedBy, stepAfter } from '#fold/alerting/on-call/step-targets.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { routingWithDrafts, type DraftSubscription } from '#state/match/draft-subscriptions.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, routesOf, type RouteNode } from '#state/match/routing.ts';
import { hasSubscription, yieldsOf } from '#state/match/subscriptions.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { labelsObject } from '#views/views.ts';
import type { OfferedLabel, SubscriptionPreview } from '../../api/routing.ts';
import { isMereSignal } from '../alerts/intended-drops.ts';
import { lossesWithoutSubscription } from '../dependents.ts';
import { newlyPagingNames } from './newly-paging-alerts.ts';
import { countTakenOverAlerts, firingMatches } from './taken-over-alerts.ts';

/** The most alerts that the preview lists. Its counts cover all alerts. */
const LISTED_MAX = 20;
/** The most labels that are offered as matchers, and the most values of each. */
const OFFERED_MAX = 8;
/** The most labels, and the most values of one label, that are counted. This bounds the memory of a preview. */
const COUNTED_MAX = 1_000;

/** The moment at which an alert began to fire. */
export interface Firing {
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The wall-clock time. */
  readonly at: number;
  /** Null for a pushed alert. Undefined if the alert comes from the check, heartbeat or intake that its labels name. */
  readonly origin: Alert['origin'] | undefined;
}

export interface Draft extends DraftSubscription {
  readonly route: WrittenRoute;
}

type Outcome = Omit<SubscriptionPreview, 'alsoPaged' | 'dropped' | 'unknown' | 'warnings'>;

/** `past` has the firings of the last day. `offsetMs` is how far the wall clock is ahead of log time. */
export function* previewSubscription(
  { localTimeIn, now, state }: StateAtTime,
  draft: Draft,
  past: readonly Firing[],
  offsetMs: number,
): Interruptible<Outcome> {
  const { config } = configOf(state).command;
  const { name, route } = draft;
  const routing = routingWithDrafts(config, [draft]);
  const [node] = routing.drafts as readonly [RouteNode];
  const yielded = new Set<string>();
  const policy = policyOf(config, route.escalation);
  const onCall = new OnCallNow(state, now, localTimeIn);
  const effectAt = (at: number): Pick<Outcome['alerts'][number], 'isMuted' | 'paged'> => {
    const isMuted = mutingIntervalsOf(config, node, at, localTimeIn).length > 0;
    if (isMuted || policy === undefined) return { isMuted, paged: [] };
    const staff = { state, onCall: onCall.at(at) };
    const { step } = stepAfter(staff, policy, { round: 1, step: 0 }, false);
    return { isMuted, paged: notifiedBy(staff, policy, step) };
  };
  const matching = yield* firingMatches(state, now, route.matchers);
  const present = yield* firingsOf(matching);
  const latest = new Map<string, Firing>();
  const ownRouted = new Set<string>();
  const signals = new Set<string>();
  for (const firing of [...past, ...present.values()]) {
    yield;
    const { at, fingerprint, labels, origin } = firing;
    if (!matchesAll(route.matchers, labels)) continue;
    const alertname = labelValue(labels, 'alertname');
    const owner = isOfIntake(labels) ? labelValue(labels, INTAKE_LABEL) : alertname;
    const staff = { state, onCall: onCall.at(Math.min(now, at - offsetMs)) };
    const taken = new CatchAlls(staff, routing).addTo(labels, routesOf(routing, labels, origin));
    if (yieldsOf(routing, labels, taken).some(({ from }) => from === node))
      yielded.add(fingerprint);
    else if (!hasSubscription(taken, node)) ownRouted.add(owner);
    else if (at >= (latest.get(fingerprint)?.at ?? 0)) latest.set(fingerprint, firing);
    if (latest.has(fingerprint) && isMereSignal(labels)) signals.add(alertname);
  }
  const newestFirst = yield* sortInterruptibly([...latest.values()], (a, b) => b.at - a.at);
  const alerts: Outcome['alerts'] = [];
  const paged: Map<string, number> = new Map();
  for (const { at, fingerprint, labels } of newestFirst) {
    yield;
    const effect = effectAt(Math.min(now, at - offsetMs));
    for (const each of effect.paged) paged.set(each, (paged.get(each) ?? 0) + 1);
    if (alerts.length === LISTED_MAX) continue;
    const about = { fingerprint, labels: labelsObject(labels), firedAt: timeText(at) };
    alerts.push({ ...about, isFiring: present.has(fingerprint), ...effect });
  }
  const takenOver = yield* countTakenOverAlerts(state, draft, now, matching);
  const pagedNow = effectAt(now).paged;
  const newlyPaging =
    pagedNow.length === 0
      ? []
      : yield* newlyPagingNames({ localTimeIn, now, state }, routing, node, matching);
  return {
    matching: latest.size,
    firing: [...present.keys()].filter((each) => latest.has(each)).length,
    ...(yielded.size > 0 && { yielded: yielded.size }),
    ...(takenOver > 0 && { takenOver }),
    alerts,
    paged: mostFirst(paged).map(([each, count]) => ({ name: each, alerts: count })),
    pagedNow,
    ...(newlyPaging.length > 0 && { newlyPaging }),
    losses: [...(yield* lossesWithoutSubscription({ localTimeIn, now, state }, name, draft))],
    alwaysFiring: [...signals].slice(0, LISTED_MAX),
    ownRouted: [...ownRouted].slice(0, LISTED_MAX),
    labels: yield* offeredLabels(present, route.matchers),
  };
}

/** Returns the labels that are offered for the first matcher of a subscription. */
export function* firstOfferedLabels(state: State, now: number): Interruptible<OfferedLabel[]> {
  return yield* offeredLabels(yield* firingsOf(yield* firingMatches(state, now, [])), []);
}

/** Returns the firing of each alert, by fingerprint. A page by hand takes no subscription, and is left out. */
function* firingsOf(
  alerts: ReadonlyMap<string, Alert>,
): Interruptible<ReadonlyMap<string, Firing>> {
  const found = new Map<string, Firing>();
  for (const [fingerprint, { labels, origin, page, startsAt }] of alerts) {
    yield;
    if (page === undefined) found.set(fingerprint, { fingerprint, labels, at: startsAt, origin });
  }
  return found;
}

/**
 * Returns the labels by which `matchers` could be narrowed, with their most frequent values among the `matching`
 * alerts. Labels that divide the alerts into few large sets come first, such as `severity` or `team`.
 */
function* offeredLabels(
  matching: ReadonlyMap<string, Firing>,
  matchers: WrittenRoute['matchers'],
): Interruptible<OfferedLabel[]> {
  const counts = new Map<string, Map<string, number>>();
  for (const { labels } of matching.values()) {
    yield;
    for (const [name, value] of labelPairs(labels)) {
      const values = counts.get(name) ?? new Map<string, number>();
      if (counts.size < COUNTED_MAX) counts.set(name, values);
      if (values.has(value) || values.size < COUNTED_MAX)
        values.set(value, (values.get(value) ?? 0) + 1);
    }
  }
  for (const { name } of matchers) counts.delete(name);
  // An id selects only one incident, which is of no use in a subscription.
  counts.delete(INTAKE_ID_LABEL);
  const ranks = new Map<string, number>();
  for (const [name, values] of counts) {
    yield;
    const alertsPerValue = [...values.values()].reduce((sum, each) => sum + each) / values.size;
    ranks.set(name, name === 'severity' || name === 'alertname' ? Infinity : alertsPerValue);
  }
  return mostFirst(ranks)
    .slice(0, OFFERED_MAX)
    .toSorted(([a], [b]) => Number(b === 'severity') - Number(a === 'severity'))
    .map(([name]) => ({
      name,
      values: mostFirst(counts.get(name) ?? new Map())
        .slice(0, OFFERED_MAX)
        .map(([value, alerts]) => ({ value, alerts })),
    }));
}

function mostFirst(counts: ReadonlyMap<string, number>): readonly (readonly [string, number])[] {
  return [...counts].sort(([a, m], [b, n]) => (m === n ? compareStrings(a, b) : n - m));
}
