/**
 * Collects what the senders of intakes did during an incident, and which of their alerts people closed. It keeps no
 * annotations, because a sender's text may hold secrets and a test gets shared.
 */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import type { Labels } from '#commands/labels.ts';
import { intakesOf, openAlertKey } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';

export interface RecordedIntakeEvent {
  at: number;
  readonly intake: string;
  readonly action: 'trigger' | 'close';
  readonly id: string;
  /** Empty for a close. */
  readonly labels: Labels;
}

export interface RecordedClose {
  readonly at: number;
  readonly labels: Labels;
  readonly by: string;
}

export class IntakeNotes {
  readonly events: RecordedIntakeEvent[] = [];
  readonly closes: RecordedClose[] = [];
  /** For each open alert whose trigger was repeated: the last repetition, and the time of the trigger kept before it. */
  readonly #triggers = new Map<
    string,
    { readonly previousAt: number; readonly repeat?: RecordedIntakeEvent }
  >();

  constructor(begin: State, at: number) {
    for (const [, { id, intake, isDeferred, labels }] of entries(begin.intakeAlerts))
      if (!isDeferred) this.#open({ at, intake, action: 'trigger', id, labels });
  }

  get size(): number {
    return this.events.length + this.closes.length;
  }

  /** `after` is the state after the entry that has the transition. */
  note(transition: Transition, at: number, after: State): void {
    if (transition.kind === 'firing') {
      const { fingerprint, labels } = transition;
      const { check = '', intakeId: id } = get(after.alerts, fingerprint)?.origin ?? {};
      if (id !== undefined) this.#open({ at, intake: check, action: 'trigger', id, labels });
    } else if (transition.kind === 'resolved' && transition.closedBy !== undefined) {
      this.closes.push({ at, labels: transition.labels, by: transition.closedBy.author });
    } else if (transition.kind === 'intakeEvent') {
      const { action, effect, id, intake, labels } = transition;
      if (effect === 'closed') this.events.push({ at, intake, action: 'close', id, labels: [] });
      if (effect === 'updated' && action === 'trigger')
        this.#repeat(
          { at, intake, action, id, labels },
          intakesOf(after).get(intake)?.closeAfterMs ?? 0,
        );
    }
  }

  #open(event: RecordedIntakeEvent): void {
    this.events.push(event);
    this.#triggers.set(openAlertKey(event.intake, event.id), { previousAt: event.at });
  }

  /** A repeated trigger only restarts `close_after`. So it replaces the previous repetition if the alert cannot expire. */
  #repeat(event: RecordedIntakeEvent, closeAfterMs: number): void {
    const key = openAlertKey(event.intake, event.id);
    const known = this.#triggers.get(key);
    if (known === undefined) return;
    const { previousAt, repeat } = known;
    // A test rounds its times to seconds.
    if (repeat !== undefined && event.at + SECOND_MS < previousAt + closeAfterMs) {
      repeat.at = event.at;
      return;
    }
    this.events.push(event);
    this.#triggers.set(key, { previousAt: repeat?.at ?? previousAt, repeat: event });
  }
}
