/** Checks `ack_timeout` of a policy. The checker keeps its own time, so it does not trust the expiry of an acknowledgement. */

import { labelValue } from '../../../../src/commands/labels.ts';
import { PAGE_ALERT_NAME } from '../../../../src/commands/on-call/pages.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { LawBroken } from '../checker.ts';

const BOUNDED = 'no acknowledgement without a duration lasts longer than ack_timeout';

export class TimeoutLaw {
  readonly #timeoutMs: number;
  readonly #count: (condition: string) => void;
  /** For each alert that is acknowledged without a duration, the time at which the acknowledgement must have ended. */
  readonly #endsAt = new Map<string, number>();
  /** The sum of the jumps of log time. The times of this checker leave the jumps out. */
  #jumpedMs = 0;

  constructor(timeoutMs: number, count: (condition: string) => void) {
    this.#timeoutMs = timeoutMs;
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, index, transitions }: AppliedEntry): void {
    for (const command of batch.commands)
      if (command.kind === 'lead') this.#jumpedMs += Math.max(0, command.stepMs ?? 0);
    const now = batch.at - this.#jumpedMs;
    for (const transition of transitions) {
      if (transition.kind === 'acknowledged') {
        const { ack, fingerprint, labels } = transition;
        const isPage = labelValue(labels, 'alertname') === PAGE_ALERT_NAME;
        if (isPage || (ack.isHeld ?? ack.outlastsDips) === true) this.#endsAt.delete(fingerprint);
        else this.#endsAt.set(fingerprint, now + this.#timeoutMs);
      } else if (transition.kind === 'unacknowledged') {
        if (this.#endsAt.delete(transition.fingerprint) && transition.cause === 'expired')
          this.#count('acknowledgement timed out');
      }
    }
    for (const [alert, endsAt] of this.#endsAt)
      if (now > endsAt) throw new LawBroken(BOUNDED, `${alert} is still acknowledged at ${index}`);
  }
}
