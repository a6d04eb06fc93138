/**
 * Spaces the entries of a leader that takes many readings.
 *
 * A leader appends its next entry when the last one is committed, so with fast disks it fills all cores with the fixed
 * costs of entries, at any rate of readings. Decisions then wait for a core at each of their steps.
 *
 * Promise: it holds for {@link GAP_MS} after an entry with many readings, and at no other time.
 */

import { readingsIn, type Batch } from '../../../commands/command.ts';
import type { Clock } from '../../ports/system.ts';

const GAP_MS = 15;
const MANY_READINGS = 1_024;

export class EntryPace {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #onOpen: () => void;
  #cancel: (() => void) | null = null;

  /** `onOpen` is called when it holds no more. */
  constructor(clock: Pick<Clock, 'after'>, onOpen: () => void) {
    this.#clock = clock;
    this.#onOpen = onOpen;
  }

  /** Whether inputs and outcomes wait, unless a decision takes them along. */
  get isHolding(): boolean {
    return this.#cancel !== null;
  }

  proposed(batch: Batch): void {
    if (readingsIn(batch.commands) < MANY_READINGS) return;
    this.#cancel?.();
    this.#cancel = this.#clock.after(GAP_MS, () => {
      this.#cancel = null;
      this.#onOpen();
    });
  }
}
