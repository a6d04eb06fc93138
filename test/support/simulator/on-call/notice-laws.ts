/** Checks that the notices of shifts and of acknowledgements are true, and that none is created twice. */

import { ACK_ENDED, isNotice } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { recipientOf } from '../../../../src/projections/fold/alerting/on-call/directory.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { LawBroken } from '../checker.ts';

const ONCE = 'a notice is created once';
const TRUE = 'a notice names only acknowledgements that are in force';
const ENDED = 'the notice of an expiry names no alert that is acknowledged';

export class NoticeLaws {
  /** The log index of the acknowledgement by hand that is in force, by fingerprint. */
  readonly #acknowledged = new Map<string, number>();
  /** What each integration has been told. An integration is identified by its settings, which survive a rename. */
  readonly #told = new Set<string>();
  /** The number of overrides that were created or cancelled. After each, a shift may need a new notice. */
  #overrides = 0;
  /** The number of reloads and changed definitions. Each can move a running shift once. */
  #edits = 0;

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
      else if (transition.kind === 'overridden' || transition.kind === 'overrideCancelled')
        this.#overrides++;
      else if (transition.kind === 'config' || transition.kind === 'definition') this.#edits++;
      if (transition.kind !== 'notification' || !isNotice(transition.row.reason)) continue;
      const { id, row } = transition;
      if (row.reason === ACK_ENDED) {
        if (row.status === 'trying' && row.firing.some((each) => this.#acknowledged.has(each)))
          throw new LawBroken(ENDED, `${id} at ${index}`);
        continue;
      }
      if (row.status === 'trying' && !row.firing.every((each) => this.#acknowledged.has(each)))
        throw new LawBroken(TRUE, `${id} at ${index}`);
      const settings = config && recipientOf(config, row.integration)?.integration.settings;
      if (row.status !== 'owed' || row.tries > 0 || settings === undefined) continue;
      if (row.onCall?.shift?.kind === 'started')
        this.#count(
          `start of a shift told to a ${row.onCall.person === undefined ? 'receiver' : 'person'}`,
        );
      for (const news of this.#newsOf(row)) {
        if (this.#told.has(`${settings} ${news}`)) throw new LawBroken(ONCE, `${id}: ${news}`);
        this.#told.add(`${settings} ${news}`);
      }
    }
  }

  #newsOf({ firing, onCall: { schedule, shift } = {} }: Notification): readonly string[] {
    if (shift === undefined) return firing.map((each) => `${each} ${this.#acknowledged.get(each)}`);
    if (shift.kind === 'changed') return [`changed ${this.#edits} ${this.#overrides}`];
    if (shift.kind === 'gained' || shift.kind === 'lost')
      return [`${shift.kind} ${schedule} ${this.#edits} ${this.#overrides}`];
    return [`${shift.kind} ${shift.override?.id ?? `${shift.period.start.at} ${this.#overrides}`}`];
  }
}
