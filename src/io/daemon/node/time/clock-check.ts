/**
 * Keeps a node with a wrong clock from leading, because the leader puts the timestamps on entries.
 *
 * While the node's clock differs by more than the limit from the clocks of a majority of voters, the node transfers
 * leadership and does not become a candidate. It logs when this begins and ends. A node that cannot reach a majority is
 * not checked, because it cannot lead anyway.
 */

import type { Logger } from '#base/ports/system.ts';
import type { Input } from '#raft/types.ts';

export interface ClockCheckModules {
  readonly logger: Logger;
  readonly step: (input: Input) => void;
}

/**
 * The largest tolerated clock difference. Clocks kept by NTP differ by less than a second, while `for` and silences are
 * measured in seconds.
 */
const OFFSET_MS_MAX = 15_000;

export class ClockCheck {
  readonly #modules: ClockCheckModules;
  #isOff = false;

  constructor(modules: ClockCheckModules) {
    this.#modules = modules;
  }

  /**
   * Compares this node's clock with the other voters' clocks. `offsetsMs` has each voter's difference from this clock,
   * or null if the voter has sent no recent frame.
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
