/**
 * Slows the rate of entries on a leader that ingests many readings.
 *
 * A leader appends its next entry as soon as the previous entry is committed. With fast disks, the fixed cost of
 * entries then fills all cores, whatever the rate of readings, and each stage of a decision waits for a core.
 *
 * So inputs are held back for {@link GAP_MS} after an entry with many readings, and at no other time.
 */

import { readingsIn, type Batch } from '../../../commands/command.ts';
import type { Clock } from '../../ports/system.ts';

const GAP_MS = 15;
/** A full command. An ordinary stream never fills a command, so it delays no other input. */
const MANY_READINGS = 8_192;

export class EntryPace {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #onOpen: () => void;
  #cancel: (() => void) | null = null;

  /** `onOpen` is called when the pause ends. */
  constructor(clock: Pick<Clock, 'after'>, onOpen: () => void) {
    this.#clock = clock;
    this.#onOpen = onOpen;
  }

  /** Whether inputs and outcomes are being held back. They still go out with an entry that carries a decision. */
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
