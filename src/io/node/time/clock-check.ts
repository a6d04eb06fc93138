/**
 * A node with a wrong clock must not stamp entries.
 *
 * Promise: it transfers leadership, and does not become a candidate, while its clock differs from
 * those of a majority of the voters by more than the limit; it logs the begin and the end of this.
 * A node that reaches no majority cannot lead anyway.
 */

import type { Input } from '../../../raft/types.ts';
import type { Logger } from '../../ports/system.ts';

export interface ClockCheckModules {
  readonly logger: Logger;
  readonly step: (input: Input) => void;
}

/** Clocks kept by NTP differ by less than a second; `for` and silences are counted in seconds. */
const OFFSET_MS_MAX = 15_000;

export class ClockCheck {
  readonly #modules: ClockCheckModules;
  #isOff = false;

  constructor(modules: ClockCheckModules) {
    this.#modules = modules;
  }

  /**
   * Compares the clocks of the other voters, given as differences from this one's; null for those
   * without a recent frame.
   */
  check(voters: number, offsetsMs: readonly (number | null)[]): void {
    const far = offsetsMs.filter((offset) => offset !== null && Math.abs(offset) > OFFSET_MS_MAX);
    const isOff = far.length > voters / 2;
    if (isOff === this.#isOff) return;
    this.#isOff = isOff;
    const { logger, step } = this.#modules;
    if (isOff) {
      logger.error('clock differs from those of most members: this node will not lead', {
        offsetsMs: far.map((offset) => Math.round(offset ?? 0)),
        limitMs: OFFSET_MS_MAX,
      });
      step({ type: 'stalled' });
    } else {
      logger.info('clock is in sync with the other members again');
      step({ type: 'recovered' });
    }
  }
}
