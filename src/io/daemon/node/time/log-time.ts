/**
 * Keeps log time on this node, and compares it with the clocks of the voters. The leader sets log time, and the other
 * members follow it.
 *
 * While this node leads, it sends log time to the other members every second, and records each forward jump and each
 * lasting offset in the log.
 */

import type { LogTime } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Input } from '#raft/types.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { Peers } from '../consensus/peers.ts';
import { ClockCheck } from './clock-check.ts';
import { GapDetector } from './gap-detector.ts';
import { LogClock, medianOf } from './log-clock.ts';
import { OffsetRecorder, type OffsetRecorderModules } from './offset-recorder.ts';

/** How often clocks are compared, and how often a leader sends the time. */
const TIME_TICKS = 10;
/** A smaller offset is treated as 0, because the clocks of clients differ by more than this anyway. */
const OFFSET_MS_MIN = 250;

export interface LogTimeKeeperModules extends OffsetRecorderModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly peers: Peers;
  readonly cluster: ClusterView;
  readonly step: (input: Input) => void;
}

export class LogTimeKeeper {
  readonly #modules: LogTimeKeeperModules;
  readonly #clockCheck: ClockCheck;
  readonly #offsets: OffsetRecorder;
  readonly clock: LogClock;
  readonly gaps: GapDetector;
  #wasLeading = false;

  constructor(name: string, appliedAt: number, modules: LogTimeKeeperModules) {
    this.#modules = modules;
    const { clock } = modules;
    // Returns how far the median clock of all voters is ahead of this node's clock.
    const middle = (): ReturnType<typeof medianOf> =>
      medianOf([0, ...this.#clockOffsets().filter((each) => each !== null)]);
    this.clock = new LogClock({ clock, middle }, appliedAt);
    this.gaps = new GapDetector(name, { logClock: this.clock }, appliedAt);
    this.#clockCheck = new ClockCheck(modules);
    this.#offsets = new OffsetRecorder(name, modules);
  }

  /** Returns log time, and how far the believed clock is ahead of it. */
  time(appliedAt: number): LogTime {
    return { at: Math.max(appliedAt, this.clock.now()), offsetMs: this.clock.offsetMs() };
  }

  /** Called on every tick. `ticks` is the number of ticks since the node started. */
  tick(isLeading: boolean, ticks: number): void {
    if (isLeading) this.gaps.noteLeading();
    const isDue = ticks % TIME_TICKS === 0 || isLeading !== this.#wasLeading;
    if (!isDue && this.clock.isSettled) return;
    this.#wasLeading = isLeading;
    const stepMs = this.clock.tick(isLeading);
    if (stepMs > 0) {
      this.gaps.noteJump(stepMs);
      this.#modules.logger.warn('log time set forward: the clock has long been ahead of it', {
        stepMs,
      });
      void this.#modules.proposeOwn([{ kind: 'clock' }]);
    }
    if (!isLeading) return;
    this.#offsets.check(this.time(0));
    this.#broadcast();
  }

  /** Sends log time to the other members. */
  #broadcast(): void {
    // Do not send a time that includes a jump which the log has not recorded yet.
    if (this.gaps.pendingGap().length > 0) return;
    const { cluster, peers } = this.#modules;
    const offsetMs = this.clock.offsetMs();
    const at = this.clock.now();
    for (const to of cluster.others()) peers.send(to, { kind: 'time', at, offsetMs }, 'control');
  }

  /** Prevents this node from leading while its clock is far from the clocks of most voters. */
  checkClock(): void {
    this.#clockCheck.check(this.#modules.cluster.voters().length, this.#clockOffsets());
  }

  /** Returns the clock offset to put on clients' commands. */
  clientOffsetMs(): number {
    const offsetMs = this.clock.offsetMs();
    return Math.abs(offsetMs) >= OFFSET_MS_MIN ? offsetMs : 0;
  }

  /** Returns each other voter's clock minus this node's clock, or null for a voter without a recent frame. */
  #clockOffsets(): readonly (number | null)[] {
    const { cluster, peers } = this.#modules;
    return cluster.otherVoters().map((voter) => peers.clockOffsetMs(voter));
  }
}
