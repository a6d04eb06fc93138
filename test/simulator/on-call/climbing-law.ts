/**
 * The law that an escalation climbs, whatever its alert does between two steps.
 *
 * Promise: reports an alert that has been open for the sum of the waits while its escalation has not taken the last step.
 * The law adds up the time of firing by itself, so an escalation that starts again after each dip breaks it.
 */

import type { Flush } from '../../../src/commands/decisions.ts';
import { hasRule } from '../../../src/projections/rules.ts';
import type { State } from '../../../src/projections/state.ts';
import { get } from '../../../src/projections/store/table.ts';
import type { AppliedEntry } from '../../../src/io/ports/node.ts';
import { LawBroken } from '../checker.ts';

const CLIMBS = 'an alert that is open for the sum of the waits reaches the last step';

/** A longer time between two entries may be an outage, in which no step is taken. Only this much of it counts. */
const GAP_MS_MAX = 1_000;
/** A longer time between two entries is a step of log time, after which an escalation may have ended. */
const JUMP_MS = 60_000;
/** How late each step may be while the cluster commits entries. */
const STEP_LATE_MS_MAX = 1_500;

/** An alert since the first decision that has escalated it. */
interface Climb {
  openMs: number;
  /** The greatest sum of the waits in any configuration since that decision. */
  waitsMs: number;
}

export class ClimbingLaw {
  readonly #count: (condition: string) => void;
  /** By fingerprint. */
  readonly #climbs = new Map<string, Climb>();
  /** By fingerprint, the group of the last decision that has named the alert. */
  readonly #groups = new Map<string, string>();
  /** The time of the last entry. */
  #at = 0;

  constructor(count: (condition: string) => void) {
    this.#count = count;
  }

  /** Called when the first node folds an entry. */
  applied({ batch, transitions }: AppliedEntry, state: State | undefined): void {
    const gapMs = batch.at - this.#at;
    this.#at = batch.at;
    const steps = state?.config?.command.config.escalations?.[0]?.steps;
    if (state === undefined || steps === undefined || !hasRule(state, 'pauses')) return;
    if (gapMs > JUMP_MS) this.#climbs.clear();
    const begun = new Set<string>();
    for (const transition of transitions) {
      if (transition.kind === 'decision') this.#onDecision(transition.flush, state);
      else if (transition.kind === 'acknowledged') this.#forgetGroupOf(transition.fingerprint);
      else if (transition.kind === 'firing') begun.add(transition.fingerprint);
      // A decision between ticks may find a silence, and have no verdict that reports it.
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

  /** A person has dealt with an alert. That may end the escalation of its group, also for an alert in a dip. */
  #forgetGroupOf(fingerprint: string): void {
    const group = this.#groups.get(fingerprint);
    for (const alert of this.#climbs.keys())
      if (this.#groups.get(alert) === group) this.#climbs.delete(alert);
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
