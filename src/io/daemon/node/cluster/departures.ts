/**
 * Coordinates members that are stopping, so that the cluster keeps a majority (ADR 29).
 *
 * A stopping member sends a notice to all other members on each tick. If a peer list defines the membership, or if there
 * are only two voters, the member also waits until the leader releases it, so that one node decides about all
 * overlapping stops. To "hand a vote back" means to be demoted to a learner before stopping.
 *
 * The leader releases a voter only if a majority stays, if no voter stays, or after demoting it to a learner. The wait
 * is bounded.
 */

import type { Clock } from '#base/ports/system.ts';
import { isJoint } from '#raft/confchange.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import type { Frame } from '../consensus/wire.ts';

export interface DeparturesOptions {
  readonly incarnation: number;
  readonly tickMs: number;
}

export interface DeparturesModules {
  readonly clock: Clock;
  readonly raft: () => RaftStatus;
  readonly others: () => readonly NodeId[];
  readonly handsVoteBack: () => boolean;
  readonly isLeading: () => boolean;
  readonly isHalted: () => boolean;
  /** Returns when the last frame from `node` arrived, in monotonic milliseconds. */
  readonly heardAtMs: (node: NodeId) => number | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly transfer: (to: NodeId | null) => Promise<boolean>;
  /**
   * On the leader: demotes `nodes` to learners that are not promoted automatically. Does nothing while another change
   * is in progress.
   */
  readonly demote: (nodes: readonly NodeId[]) => void;
}

interface Notice {
  readonly incarnation: number;
  /** When the first notice of this stop arrived. */
  readonly atMs: number;
}

/** How long the leader waits for more notices before it demotes members, because all members may be stopping. */
const GATHER_TICKS = 10;
/** A voter that has not answered the leader for this long counts as absent. */
const ABSENT_TICKS = 10;
/** How long a stopping member waits for its release. */
const RELEASE_TICKS_MAX = 80;
/** How long a stopping member waits if there is no leader. This is longer than an election takes. */
const LEADERLESS_TICKS_MAX = 25;

export class Departures {
  readonly #options: DeparturesOptions;
  readonly #modules: DeparturesModules;
  /** The notices of the members that are stopping. */
  readonly #notices = new Map<NodeId, Notice>();
  #lastNoticeAtMs = -Infinity;
  #phase: 'running' | 'waiting' | 'released' = 'running';

  constructor(options: DeparturesOptions, modules: DeparturesModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Whether `node` has announced that it is stopping, and has not restarted since. */
  isLeaving(node: NodeId): boolean {
    return node === this.#modules.raft().id ? this.#phase !== 'running' : this.#notices.has(node);
  }

  /** Returns the ticks since another member last began to stop, or Infinity if none has. */
  ticksSinceNotice(): number {
    return this.#ticksSince(this.#lastNoticeAtMs);
  }

  /** Announces that this node is stopping. */
  announce(): void {
    this.#phase = this.#modules.handsVoteBack() ? 'waiting' : 'released';
    this.tick();
  }

  tick(): void {
    if (this.#phase === 'running') return;
    for (const node of this.#modules.others()) {
      this.#modules.send(node, { kind: 'leaving', waits: this.#phase === 'waiting' });
    }
  }

  /** Transfers leadership if this node leads. Resolves when this node may stop, or has waited long enough. */
  async leave(): Promise<void> {
    const { clock, isHalted, isLeading, others, raft, transfer } = this.#modules;
    if (others().length === 0) return;
    const startedAtMs = clock.monotonicMs();
    let ledAtMs = startedAtMs;
    do {
      if (isLeading()) {
        const staying = this.#mayStay();
        if (staying.length === 0) return this.#releaseAll();
        // If another voter is stopping too, name the successor. Raft would pick the most up-to-date voter, which may be
        // that voter.
        const isAnyLeaving = raft().config.confState.voters.some((id) => this.#notices.has(id));
        await transfer(isAnyLeaving ? (staying[0] ?? null) : null);
      }
      if (raft().leader !== null) ledAtMs = clock.monotonicMs();
      if (this.#phase === 'released') return;
      await new Promise<void>((resolve) => clock.after(this.#options.tickMs / 2, resolve));
    } while (
      !isHalted() &&
      this.#ticksSince(startedAtMs) < RELEASE_TICKS_MAX &&
      this.#ticksSince(ledAtMs) < LEADERLESS_TICKS_MAX
    );
  }

  /** Call for every frame. A frame from a later incarnation of `from` cancels its notice. */
  heard(from: NodeId, incarnation: number): void {
    const notice = this.#notices.get(from);
    if (notice !== undefined && incarnation > notice.incarnation) this.#notices.delete(from);
  }

  /** Handles `leaving` and `released`. Returns false for any other frame. */
  onFrame(from: NodeId, incarnation: number, frame: Frame): boolean {
    if (frame.kind === 'released') {
      const isForThisStop = this.#phase === 'waiting';
      if (isForThisStop && frame.incarnation === this.#options.incarnation) {
        this.#phase = 'released';
      }
      return true;
    }
    if (frame.kind !== 'leaving') return false;
    const notice = this.#notices.get(from) ?? this.#note(from, incarnation);
    if (frame.waits && this.#modules.isLeading() && this.#decideRelease(from, notice)) {
      this.#modules.send(from, { kind: 'released', incarnation });
    }
    return true;
  }

  #note(from: NodeId, incarnation: number): Notice {
    const { clock, others } = this.#modules;
    for (const node of this.#notices.keys()) {
      if (!others().includes(node)) this.#notices.delete(node);
    }
    const notice = { incarnation, atMs: clock.monotonicMs() };
    this.#notices.set(from, notice);
    this.#lastNoticeAtMs = notice.atMs;
    return notice;
  }

  /** On the leader: returns whether `node` may stop now. If it may not, starts the demotion that it has to wait for. */
  #decideRelease(node: NodeId, { atMs }: Notice): boolean {
    const { demote, heardAtMs, raft } = this.#modules;
    const { config, configCommitted, id } = raft();
    const { promote, voters } = config.confState;
    const mayStay = this.#mayStay();
    if (mayStay.length === 0) return true;
    if (!configCommitted || isJoint(config.confState)) return false;
    if (promote.includes(node)) demote([node]);
    if (!voters.includes(node)) return !promote.includes(node);
    // Count only voters heard from after the notice, because a voter that was killed just before it does not count as
    // absent yet.
    const staying = mayStay.filter((voter) => voter === id || (heardAtMs(voter) ?? 0) > atMs);
    if (staying.length > voters.length / 2) return true;
    if (this.ticksSinceNotice() < GATHER_TICKS || staying.length === 0) return false;
    // Never demote this node. If the leader is stopping, its successor decides about it.
    demote(voters.filter((voter) => voter !== id && !staying.includes(voter)));
    return false;
  }

  /** On the leader: returns the voters that are neither stopping nor absent. */
  #mayStay(): readonly NodeId[] {
    const { config, peers } = this.#modules.raft();
    return config.confState.voters.filter(
      (voter) => !this.isLeaving(voter) && (peers[voter]?.ticksSinceContact ?? 0) < ABSENT_TICKS,
    );
  }

  #releaseAll(): void {
    for (const [node, { incarnation }] of this.#notices) {
      this.#modules.send(node, { kind: 'released', incarnation });
    }
  }

  #ticksSince(atMs: number): number {
    return (this.#modules.clock.monotonicMs() - atMs) / this.#options.tickMs;
  }
}
