/**
 * Log time on this node: the leader keeps it and the others follow it; it is compared with the
 * clocks of the voters.
 *
 * Promise: while this node leads, it sends the time to the others every second, and records in the
 * log by how much log time was set forward; members whose builds cannot read the time do not get
 * it.
 */

import type { Command } from '../../../commands/command.ts';
import type { State } from '../../../projections/state.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { Input } from '../../../raft/types.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { LogTime } from '../../ports/node.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import { ClockCheck } from './clock-check.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { GapDetector } from './gap-detector.ts';
import { LogClock, middleOf } from './log-clock.ts';
import type { Peers } from '../consensus/peers.ts';
import { FITNESS_LEVEL } from '../consensus/wire.ts';

/** How often clocks are compared, and a leader sends the time. */
const TIME_TICKS = 10;
/** A smaller offset is not sent: clocks of clients differ by more. */
const OFFSET_MS_MIN = 250;

export interface LogTimeKeeperModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly peers: Peers;
  readonly transport: Pick<Transport, 'framesLevel'>;
  readonly cluster: ClusterView;
  readonly state: () => State;
  readonly step: (input: Input) => void;
  readonly proposeOwn: (commands: readonly Command[]) => Promise<Proposed>;
}

export class LogTimeKeeper {
  readonly #modules: LogTimeKeeperModules;
  readonly #clockCheck: ClockCheck;
  readonly clock: LogClock;
  readonly gaps: GapDetector;
  #wasLeading = false;

  constructor(name: string, appliedAt: number, modules: LogTimeKeeperModules) {
    this.#modules = modules;
    const knowsSteps = (): boolean => this.#isReadable();
    const { clock } = modules;
    // How far the median clock of all voters is ahead of this one's.
    const middle = (): ReturnType<typeof middleOf> =>
      middleOf([0, ...this.#clockOffsets().filter((each) => each !== null)]);
    this.clock = new LogClock({ clock, middle, knowsSteps }, appliedAt);
    this.gaps = new GapDetector(name, { logClock: this.clock, knowsSteps }, appliedAt);
    this.#clockCheck = new ClockCheck(modules);
  }

  /** Log time, and how far the believed clock is ahead of it. */
  time(appliedAt: number): LogTime {
    return { at: Math.max(appliedAt, this.clock.now()), offsetMs: this.clock.offsetMs() };
  }

  /** Keeps time; `ticks` counts those since the start of the node. */
  tick(isLeading: boolean, ticks: number): void {
    if (isLeading) this.gaps.noteLeading();
    const isDue = ticks % TIME_TICKS === 0 || isLeading !== this.#wasLeading;
    if (!isDue && this.clock.isSettled) return;
    this.#wasLeading = isLeading;
    const stepMs = this.clock.tick(isLeading);
    if (stepMs > 0) {
      this.gaps.noteStep(stepMs);
      this.#modules.logger.warn('log time set forward: the clock has long been ahead of it', {
        stepMs,
      });
      void this.#modules.proposeOwn([{ kind: 'clock' }]);
    }
    if (isLeading) this.#broadcast();
  }

  /** Sends log time to the members whose builds can read it. */
  #broadcast(): void {
    // Not while log time was set forward and the log has not recorded it yet.
    if (this.gaps.pendingGap().length > 0) return;
    const { cluster, peers, transport } = this.#modules;
    const offsetMs = this.clock.offsetMs();
    const at = this.clock.now();
    for (const to of cluster.others()) {
      // The record of a member that has just gone back to an older build still names the newer one.
      const reads = this.#isReadable() || (transport.framesLevel(to) ?? 0) >= FITNESS_LEVEL;
      if (reads) peers.send(to, { kind: 'time', at, offsetMs }, 'control');
    }
  }

  /** Prevents this node from leading while its clock is far from those of most voters. */
  checkClock(): void {
    this.#clockCheck.check(this.#modules.cluster.voters().length, this.#clockOffsets());
  }

  /** The clock offset for commands of clients; with reducer version 1 they have none. */
  clientOffsetMs(): number {
    const offsetMs = this.clock.offsetMs();
    return this.#isReadable() && Math.abs(offsetMs) >= OFFSET_MS_MIN ? offsetMs : 0;
  }

  /** Whether all members can read that log time was set. */
  #isReadable(): boolean {
    return hasRule(this.#modules.state(), 'clockOffsets');
  }

  /** The clocks of the other voters, minus this one's; null for those without a recent frame. */
  #clockOffsets(): readonly (number | null)[] {
    const { cluster, peers } = this.#modules;
    return cluster.otherVoters().map((voter) => peers.clockOffsetMs(voter));
  }
}
