/** Checks that the notices of shifts, acknowledgements and reassignments are true, and that none is created twice. */

import { ACK_ENDED, isNotice } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { recipientOf } from '../../../../src/projections/fold/alerting/on-call/directory.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { LawBroken } from '../checker.ts';

const ONCE = 'a notice is created once';
const TRUE = 'a notice names only acknowledgements that are in force';
const REASSIGNED = 'a notice names only reassignments that are in force';
const OTHERS = 'an author is not told of their own answer, except by `send_acknowledged`';
const ENDED = 'the notice of an expiry names no alert that is acknowledged';

export class NoticeLaws {
  /** The log index of the acknowledgement by hand that is in force, by fingerprint. */
  readonly #acknowledged = new Map<string, number>();
  /** The log index of the reassignment that is in force, by fingerprint. */
  readonly #reassigned = new Map<string, number>();
  /** What each integration has been told. An integration is identified by its settings, which survive a rename. */
  readonly #told = new Set<string>();
  /** The number of overrides that were created or cancelled. After each, a shift may need a new notice. */
  #overrides = 0;
  /** The number of reloads and changed definitions. Each can move a running shift once. */
  #edits = 0;
  /** The log index of the last edit. */
  #editedIndex = 0;

  readonly #count: (condition: string) => void;

  constructor(count: (condition: string) => void) {
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ index, transitions }: AppliedEntry, state: State | undefined): void {
    const config = state?.config?.command.config;
    for (const transition of transitions) {
      if (transition.kind === 'acknowledged') {
        const { ack, fingerprint } = transition;
        const isNew = !this.#acknowledged.has(fingerprint) || ack.takenFrom !== undefined;
        if (isNew && ack.isHeld !== true) this.#acknowledged.set(fingerprint, index);
      } else if (transition.kind === 'unacknowledged')
        this.#acknowledged.delete(transition.fingerprint);
      else if (transition.kind === 'reassigned')
        this.#reassigned.set(transition.fingerprint, index);
      else if (transition.kind === 'reassignmentEnded')
        this.#reassigned.delete(transition.fingerprint);
      else if (transition.kind === 'overridden' || transition.kind === 'overrideCancelled')
        this.#overrides++;
      else if (transition.kind === 'config' || transition.kind === 'definition') {
        this.#edits++;
        this.#editedIndex = index;
      }
      if (transition.kind !== 'notification' || !isNotice(transition.row.reason)) continue;
      const { id, row } = transition;
      if (row.reason === ACK_ENDED) {
        if (row.status === 'trying' && row.firing.some((each) => this.#acknowledged.has(each)))
          throw new LawBroken(ENDED, `${id} at ${index}`);
        continue;
      }
      const isReassignment = row.reason === 'reassigned';
      const inForce = isReassignment ? this.#reassigned : this.#acknowledged;
      if (row.status === 'trying' && !row.firing.every((each) => inForce.has(each)))
        throw new LawBroken(isReassignment ? REASSIGNED : TRUE, `${id} at ${index}`);
      const integration = config && recipientOf(config, row.integration)?.integration;
      if (integration === undefined) continue;
      const { sendAcknowledged, settings } = integration;
      // A waiting notice to a person is merged into the next notice, so its news counts only at its first attempt.
      const isPaced =
        row.onCall?.person !== undefined &&
        (isReassignment || (row.reason === 'acknowledged' && sendAcknowledged !== true));
      if (row.status !== (isPaced ? 'trying' : 'owed') || row.tries > Number(isPaced)) continue;
      if (isPaced && sendAcknowledged !== true) {
        this.#count('paged person told who took the alert');
        const authors = row.onCall?.acknowledged?.map(([, author]) => author) ?? [];
        // An edit after the answer may have renamed the receiver to the name that the author has typed.
        const isUnedited = row.firing.every((each) => (inForce.get(each) ?? 0) > this.#editedIndex);
        if (isUnedited && [...authors, row.onCall?.reassigned?.author].includes(row.receiver))
          throw new LawBroken(OTHERS, `${id} at ${index}`);
      }
      if (row.onCall?.shift?.kind === 'changed') this.#count('changed shifts told');
      if (row.onCall?.shift?.kind === 'started')
        this.#count(
          `start of a shift told to a ${row.onCall.person === undefined ? 'receiver' : 'person'}`,
        );
      for (const news of this.#newsOf(row, inForce)) {
        if (this.#told.has(`${settings} ${news}`)) throw new LawBroken(ONCE, `${id}: ${news}`);
        this.#told.add(`${settings} ${news}`);
      }
    }
  }

  #newsOf(
    { firing, onCall: { schedule, shift } = {} }: Notification,
    inForce: ReadonlyMap<string, number>,
  ): readonly string[] {
    if (shift === undefined) return firing.map((each) => `${each} ${inForce.get(each)}`);
    if (shift.kind === 'changed') return [`changed ${this.#edits} ${this.#overrides}`];
    if (shift.kind === 'gained' || shift.kind === 'lost')
      return [`${shift.kind} ${schedule} ${this.#edits} ${this.#overrides}`];
    return [`${shift.kind} ${shift.override?.id ?? `${shift.period.start.at} ${this.#overrides}`}`];
  }
}
