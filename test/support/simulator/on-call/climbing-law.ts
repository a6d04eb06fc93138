/**
 * Checks that an escalation reaches its last step, even if its alert flaps between two steps.
 *
 * The law is broken if an alert has been open for the sum of the steps' waits, and its escalation has not taken the
 * last step. The checker adds up the firing time itself. So it detects an escalation that starts again after each dip,
 * which is a short time in which the alert is resolved.
 */

import type { Flush } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { LawBroken } from '../checker.ts';

const CLIMBS = 'an alert that is open for the sum of the waits reaches the last step';

/**
 * At most this much of the time between two entries counts as open time. A longer time may be an outage, in which no
 * step can be taken.
 */
const GAP_MS_MAX = 1_000;
/** A longer time between two entries means that log time has jumped, which may have ended an escalation. */
const JUMP_MS = 60_000;
/** How late each step may be while the cluster commits entries. */
const STEP_LATE_MS_MAX = 1_500;

/** The progress of an alert since the first decision that escalated it. */
interface Climb {
  openMs: number;
  /** The greatest sum of the waits in any configuration since that decision. */
  waitsMs: number;
}

export class ClimbingLaw {
  readonly #count: (condition: string) => void;
  /** The progress of each escalated alert, by fingerprint. */
  readonly #climbs = new Map<string, Climb>();
  /** For each fingerprint, the group of the last decision that named the alert. */
  readonly #groups = new Map<string, string>();
  /** The time of the last entry. */
  #at = 0;

  constructor(count: (condition: string) => void) {
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, transitions }: AppliedEntry, state: State | undefined): void {
    const gapMs = batch.at - this.#at;
    this.#at = batch.at;
    const steps = state?.config?.command.config.escalations?.[0]?.steps;
    if (state === undefined || steps === undefined) return;
    if (gapMs > JUMP_MS) this.#climbs.clear();
    const begun = new Set<string>();
    for (const transition of transitions) {
      if (transition.kind === 'decision') this.#onDecision(transition.flush, state);
      else if (transition.kind === 'acknowledged') this.#forgetGroupOf(transition.fingerprint);
      else if (transition.kind === 'escalationMoved')
        this.#follow(transition.from, transition.group);
      else if (transition.kind === 'firing') begun.add(transition.fingerprint);
      // A decision between ticks may end an escalation because of a silence, without listing the alerts as muted.
      else if (transition.kind === 'escalationEnded' && transition.cause === 'muted')
        for (const alert of transition.escalation.alerts) this.#climbs.delete(alert);
    }
    const waitsMs = steps
      .slice(0, -1)
      .reduce((sum, { waitMs }) => sum + (waitMs ?? 0) + STEP_LATE_MS_MAX, 0);
    for (const [alert, climb] of this.#climbs) {
      climb.waitsMs = Math.max(climb.waitsMs, waitsMs);
      if (begun.has(alert) || get(state.alerts, alert)?.resolved !== false) continue;
      climb.openMs += Math.min(gapMs, GAP_MS_MAX);
      if (climb.openMs > climb.waitsMs) this.#expectLastStep(state, alert, climb, steps.length);
    }
  }

  #onDecision({ escalation, firing, group, muted }: Flush, state: State): void {
    for (const alert of [...firing, ...muted.map(({ fingerprint }) => fingerprint)])
      this.#groups.set(alert, group);
    for (const { fingerprint } of muted) this.#forgetGroupOf(fingerprint);
    if ((escalation?.next ?? null) === null) return;
    const escalated = new Set(get(state.groups, group)?.escalation?.alerts);
    // A wait that is already running may come from an earlier configuration, so the count begins when that wait ends.
    const nextAt = escalation?.isStart === true ? 0 : (escalation?.next?.nextAt ?? 0);
    const openMs = -Math.max(0, nextAt - this.#at);
    for (const alert of firing) {
      if (this.#climbs.has(alert) || !escalated.has(alert)) continue;
      if (get(state.acks, alert) === undefined) this.#climbs.set(alert, { openMs, waitsMs: 0 });
    }
  }

  /**
   * Stops checking all alerts in the group of an acknowledged or muted alert. The group's escalation may have ended,
   * even for an alert that is in a dip.
   */
  #forgetGroupOf(fingerprint: string): void {
    const group = this.#groups.get(fingerprint);
    for (const alert of this.#climbs.keys())
      if (this.#groups.get(alert) === group) this.#climbs.delete(alert);
  }

  /** No decision names an alert during its dip, so such an alert would keep the group from before a reload. */
  #follow(from: string, to: string): void {
    for (const [alert, group] of this.#groups) if (group === from) this.#groups.set(alert, to);
  }

  #expectLastStep(state: State, alert: string, { openMs }: Climb, lastStep: number): void {
    this.#climbs.delete(alert);
    this.#count('alert open for the sum of the waits');
    const hasClimbed = get(state.alerts, alert)?.groups.some((key) => {
      const { round = 1, step = 0 } = get(state.groups, key)?.escalation ?? {};
      return round > 1 || step >= lastStep;
    });
    if (hasClimbed !== true) throw new LawBroken(CLIMBS, `${alert} was open for ${openMs} ms`);
  }
}
