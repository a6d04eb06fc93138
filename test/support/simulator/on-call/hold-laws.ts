/**
 * Checks the laws of `ack_hold`. The checker follows the transitions and keeps its own time, so it trusts neither the
 * holds in the rows of groups nor the expiry of an acknowledgement.
 */

import { labelValue, type Labels } from '../../../../src/commands/labels.ts';
import { COVERED, type Flush } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { isUrgent } from '../../../../src/io/connectors/notify/urgency.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import type { Ack } from '../../../../src/projections/fold/state/tables/on-call/acks.ts';
import type { Transition } from '../../../../src/projections/fold/state/transitions.ts';
import { LawBroken } from '../checker.ts';

const BOUNDED = 'no alert is held for longer than ack_hold';
const ESCALATES = 'a held alert that still fires after its hold escalates';
const NO_PAGE = 'a held alert pages nobody';

/** Returns a key that the alike alerts of one group share. Simulated routes group by the label `group`. */
function incidentOf(labels: Labels): string {
  return ['group', 'alertname', 'severity', 'env'].map((name) => labelValue(labels, name)).join();
}

export class HoldLaws {
  readonly #holdMs: number;
  readonly #count: (condition: string) => void;
  /** The time of the last acknowledgement by hand, keyed by {@link incidentOf}. */
  readonly #answeredAt = new Map<string, number>();
  /** The author of each acknowledged alert. */
  readonly #acknowledged = new Map<string, string>();
  /** For each held alert, the latest time at which its hold may end. */
  readonly #heldUntil = new Map<string, number>();
  /** For each firing alert whose hold has ended, the number of ticks that have listed it since. */
  readonly #released = new Map<string, number>();
  /** The sum of the jumps of log time. The times of this checker leave the jumps out. */
  #jumpedMs = 0;

  constructor(holdMs: number, count: (condition: string) => void) {
    this.#holdMs = holdMs;
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, index, transitions }: AppliedEntry, state: State | undefined): void {
    for (const command of batch.commands)
      if (command.kind === 'lead') this.#jumpedMs += Math.max(0, command.stepMs ?? 0);
    const now = batch.at - this.#jumpedMs;
    const ticks = new Set<Flush>();
    for (const transition of transitions) {
      this.#follow(transition, index, now);
      if (transition.kind === 'decision' && transition.flush.isOffTick !== true)
        ticks.add(transition.flush);
      // A reload may give the groups of the earlier ticks other keys.
      if (transition.kind === 'config') ticks.clear();
    }
    for (const [alert, until] of this.#heldUntil)
      if (now > until) throw new LawBroken(BOUNDED, `${alert} is still held at ${index}`);
    if (state !== undefined) for (const tick of ticks) this.#expectEscalation(state, tick, index);
  }

  #follow(transition: Transition, index: number, now: number): void {
    if (transition.kind === 'acknowledged') {
      const { ack, fingerprint, isRestored, labels } = transition;
      if (ack.isHeld !== true && isRestored !== true) this.#answeredAt.set(incidentOf(labels), now);
      this.#onAcknowledged(fingerprint, labels, ack);
    } else if (transition.kind === 'unacknowledged') {
      const { cause, fingerprint } = transition;
      this.#acknowledged.delete(fingerprint);
      if (!this.#heldUntil.delete(fingerprint)) return;
      this.#count(`held alert released: ${cause}`);
      if (cause !== 'resolved') this.#released.set(fingerprint, 0);
    } else if (transition.kind === 'resolved') {
      this.#released.delete(transition.fingerprint);
    } else if (transition.kind === 'notification' && Number.parseInt(transition.id, 10) === index) {
      if (transition.row.status === 'owed') this.#expectNoPage(transition.id, transition.row);
    }
  }

  #onAcknowledged(alert: string, labels: Labels, { author, isHeld, takenFrom }: Ack): void {
    const hasNewAuthor = this.#acknowledged.get(alert) !== author;
    this.#acknowledged.set(alert, author);
    this.#released.delete(alert);
    if (takenFrom !== undefined) this.#count('alert taken over');
    if (isHeld !== true) {
      if (this.#heldUntil.delete(alert)) this.#count('held alert acknowledged by hand');
    } else if (!this.#heldUntil.has(alert) || hasNewAuthor) {
      // If one entry ends a hold and begins the hold of another author, the alert passes straight to the new hold.
      this.#count('alert held');
      this.#heldUntil.set(
        alert,
        (this.#answeredAt.get(incidentOf(labels)) ?? -Infinity) + this.#holdMs,
      );
    }
  }

  /** Checks a new notification. A page to a person may list held alerts only beside an unacknowledged alert. */
  #expectNoPage(id: string, row: Notification): void {
    const { firing, integration, onCall, reason } = row;
    if (onCall?.person === undefined || !isUrgent(row)) return;
    if (!firing.some((each) => this.#heldUntil.has(each))) return;
    if (reason === COVERED || firing.every((each) => this.#acknowledged.has(each)))
      throw new LawBroken(NO_PAGE, `${id} to ${integration} (${reason})`);
  }

  /** Checks the released alerts at their second tick. The first tick may have been decided while they were still held. */
  #expectEscalation(state: State, { firing, group }: Flush, index: number): void {
    const escalation = get(state.groups, group)?.escalation;
    for (const alert of firing) {
      const ticks = this.#released.get(alert);
      if (ticks === undefined) continue;
      if (escalation?.alerts.includes(alert) === true && escalation.pause === undefined) {
        this.#count('alert escalated after its hold');
        this.#released.delete(alert);
      } else if (ticks === 0) this.#released.set(alert, 1);
      else throw new LawBroken(ESCALATES, `${alert} in ${group} at ${index}`);
    }
  }
}
