/** Says whether a person can escalate some alerts now, and whom the next step would notify. */

import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { dipEndOf, isInDip } from '#fold/alerting/on-call/dips.ts';
import { escalatingRoutesOf, policyOf } from '#fold/alerting/on-call/directory.ts';
import { continuedEscalation, StepRequests } from '#fold/alerting/on-call/requested-steps.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { hasAnybody, notifiedBy, stepAfter } from '#fold/alerting/on-call/step-targets.ts';
import { configOf } from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { ackInForce, firingAmong } from './acks.ts';

/** The step that an `escalate` command would take in one group. */
export interface NextStep {
  /** The key of the group in the table `groups`. */
  readonly group: string;
  /** The name of the escalation policy. */
  readonly escalation: string;
  readonly round: number;
  readonly step: number;
  /** The people and receivers that the step would notify. */
  readonly notifies: readonly string[];
}

type Obstacle = 'not firing' | 'no policy' | 'muted' | 'nobody is on call';

export type NextSteps =
  | {
      readonly canEscalate: true;
      /** The fingerprints to put into the `escalate` command. */
      readonly alerts: readonly string[];
      readonly steps: readonly NextStep[];
      /** The people and receivers that all of `steps` would notify, without duplicates. */
      readonly notifies: readonly string[];
      /** True if one of `steps` begins a new round, because its policy has no further step. */
      readonly startsNewRound: boolean;
      /**
       * Some of `alerts` may be in a dip. They take their step if they fire again, and `steps` does not list that step.
       * This is the time at which the first of these dips ends, or Infinity if no alert is in a dip.
       */
      readonly dipEndsAt: number;
    }
  | {
      readonly canEscalate: false;
      readonly obstacle: Obstacle;
      /** Tells a person why not, as a clause that can follow "Not escalated: ". */
      readonly why: string;
    };

const WHY_NOT = {
  'not firing': 'none of these alerts is firing',
  'no policy': 'none of these alerts has a policy',
  muted: 'these alerts are muted by a silence, an inhibition or a time interval',
  'nobody is on call': 'nobody is on call in any step of the policy',
} as const;

/**
 * Returns what an `escalate` command for `fingerprints` would do now. Only alerts that began to fire before the log
 * index `before` count. An alert is left out if no step could notify anybody of it, so that it keeps its
 * acknowledgement.
 *
 * A command joins a step that is requested but not taken yet. With `when` set to `later`, such a step counts as taken,
 * which is right for the label of a button. So does the first step of an escalation that is about to begin by itself,
 * as after the withdrawal of an acknowledgement.
 */
export function* nextSteps(
  at: StateAtTime,
  fingerprints: readonly string[],
  before = Infinity,
  when: 'now' | 'later' = 'now',
): Interruptible<NextSteps> {
  const { now, state } = at;
  const firing = yield* firingAmong(state, now, fingerprints, before);
  const inDip = new Map<string, Alert>();
  for (const fingerprint of fingerprints) {
    yield;
    const alert = get(state.alerts, fingerprint);
    if (isInDip(alert, before, now)) inDip.set(fingerprint, alert);
  }
  if (firing.length + inDip.size === 0) return refusal('not firing');
  const suppressions = yield* Suppressions.at(at);
  const requests = new StepRequests(state, (key) => get(state.groups, key));
  for (const fingerprint of firing) {
    yield;
    const alert = get(state.alerts, fingerprint);
    if (alert !== undefined)
      requests.add(fingerprint, alert, ackInForce(state, now, fingerprint)?.lastSteps);
  }
  for (const [fingerprint, alert] of inDip) {
    yield;
    if (escalatingRoutesOf(state, alert).length === 0) inDip.delete(fingerprint);
  }
  if (requests.byGroup.size + inDip.size === 0) return refusal('no policy');

  const staff = { state, onCall: new OnCallNow(state, now, at.localTimeIn) };
  const { config } = configOf(state).command;
  const alerts = new Set<string>();
  const steps = [] as NextStep[];
  let isAllMuted = true;
  let startsNewRound = false;
  for (const [group, request] of requests.byGroup) {
    const unmuted: string[] = [];
    let hasUnacknowledged = false;
    for (const fingerprint of request.alerts) {
      yield;
      const labels = get(state.alerts, fingerprint)?.labels ?? [];
      yield* suppressions.lookInto(labels);
      if (suppressions.inRoute(fingerprint, labels, request.group.route).length > 0) continue;
      unmuted.push(fingerprint);
      hasUnacknowledged ||= ackInForce(state, now, fingerprint) === undefined;
    }
    const policy = policyOf(config, request.policy);
    if (unmuted.length === 0 || policy === undefined) continue;
    isAllMuted = false;
    const running = continuedEscalation(request, now);
    const taken = running ?? request.lastStep ?? { round: 1, step: 0 };
    const isAboutToBegin =
      request.group.flushed &&
      running === undefined &&
      request.lastStep === undefined &&
      hasUnacknowledged;
    const isPending = when === 'later' && (running?.isStepRequested === true || isAboutToBegin);
    const last = isPending ? stepAfter(staff, policy, taken, true) : taken;
    const { round, step, targets } = stepAfter(staff, policy, last, true);
    if (targets.length === 0) continue;
    const notifies = notifiedBy(staff, policy, step);
    startsNewRound ||= round > last.round;
    steps.push({ group, escalation: policy.name, round, step, notifies });
    for (const fingerprint of unmuted) alerts.add(fingerprint);
  }
  let dipEndsAt = Infinity;
  for (const [fingerprint, alert] of inDip) {
    yield;
    yield* suppressions.lookInto(alert.labels);
    for (const { index, route } of escalatingRoutesOf(state, alert)) {
      const policy = policyOf(config, route.escalation);
      if (policy === undefined || suppressions.inRoute(fingerprint, alert.labels, index).length > 0)
        continue;
      isAllMuted = false;
      if (!hasAnybody(staff, policy)) continue;
      alerts.add(fingerprint);
      dipEndsAt = Math.min(dipEndsAt, dipEndOf(alert));
    }
  }
  if (alerts.size === 0) return refusal(isAllMuted ? 'muted' : 'nobody is on call');
  const notifies = [...new Set(steps.flatMap((each) => each.notifies))];
  return { canEscalate: true, alerts: [...alerts], steps, notifies, startsNewRound, dipEndsAt };
}

function refusal(obstacle: keyof typeof WHY_NOT): NextSteps {
  return { canEscalate: false, obstacle, why: WHY_NOT[obstacle] };
}
