/**
 * Members that stop: their notices, and the votes that they hand back (ADR 46).
 *
 * A stopping member notifies all others at each tick. With a wanted list it also waits until the
 * leader releases it, so that one node judges all stops that overlap.
 *
 * Promise: the leader releases a voter only if a majority stays, if no voter stays, or once it is a
 * learner. The wait is bounded. A member whose build does not read these frames gets none.
 */

import { isJoint } from '../../../raft/confchange.ts';
import type { NodeId, RaftStatus } from '../../../raft/types.ts';
import type { Clock } from '../../ports/system.ts';
import { DEPARTURES_LEVEL, type Frame } from '../consensus/wire.ts';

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
  /** When the last frame of a member arrived, in monotonic milliseconds. */
  readonly heardAtMs: (node: NodeId) => number | null;
  readonly framesLevel: (node: NodeId) => number | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly transfer: (to: NodeId | null) => Promise<boolean>;
  /** Leader: makes them learners that are not promoted, unless another change is in progress. */
  readonly demote: (nodes: readonly NodeId[]) => void;
}

interface Notice {
  readonly incarnation: number;
  /** When the first one of this stop arrived. */
  readonly atMs: number;
}

/** How long the leader waits for further notices before it demotes: all may be stopping. */
const GATHER_TICKS = 10;
/** A voter that has not answered the leader for this time is absent. */
const ABSENT_TICKS = 10;
/** How long a stopping member waits for its release. */
const RELEASE_TICKS_MAX = 80;
/** How long it waits without a leader: longer than an election takes. */
const LEADERLESS_TICKS_MAX = 25;

export class Departures {
  readonly #options: DeparturesOptions;
  readonly #modules: DeparturesModules;
  /** Of members only. */
  readonly #notices = new Map<NodeId, Notice>();
  #lastNoticeAtMs = -Infinity;
  #phase: 'running' | 'waiting' | 'released' = 'running';

  constructor(options: DeparturesOptions, modules: DeparturesModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Whether a member has said that it stops, and has not started since. */
  isLeaving(node: NodeId): boolean {
    return node === this.#modules.raft().id ? this.#phase !== 'running' : this.#notices.has(node);
  }

  /** Ticks since another member began to stop; Infinity if none has. */
  ticksSinceNotice(): number {
    return this.#ticksSince(this.#lastNoticeAtMs);
  }

  /** This node begins to stop. */
  announce(): void {
    this.#phase = this.#modules.handsVoteBack() ? 'waiting' : 'released';
    this.tick();
  }

  tick(): void {
    if (this.#phase === 'running') return;
    for (const node of this.#modules.others()) {
      this.#send(node, { kind: 'leaving', waits: this.#phase === 'waiting' });
    }
  }

  /** Transfers leadership, and resolves when this node may stop or has waited long enough. */
  async leave(): Promise<void> {
    const { clock, isHalted, isLeading, others, raft, transfer } = this.#modules;
    if (others().length === 0) return;
    const startedAtMs = clock.monotonicMs();
    let ledAtMs = startedAtMs;
    do {
      if (isLeading()) {
        const staying = this.#mayStay();
        if (staying.length === 0) return this.#releaseAll();
        // Consensus picks the voter that is furthest along, which may be stopping too.
        const isAnyLeaving = raft().config.confState.voters.some((id) => this.#notices.has(id));
        await transfer(isAnyLeaving ? (staying[0] ?? null) : null);
      }
      const { leader } = raft();
      if (leader !== null) ledAtMs = clock.monotonicMs();
      if (this.#phase === 'released' || this.#isOfEarlierBuild(leader)) return;
      await new Promise<void>((resolve) => clock.after(this.#options.tickMs / 2, resolve));
    } while (
      !isHalted() &&
      this.#ticksSince(startedAtMs) < RELEASE_TICKS_MAX &&
      this.#ticksSince(ledAtMs) < LEADERLESS_TICKS_MAX
    );
  }

  /** Call for every frame: a later start of its sender ends the notice. */
  heard(from: NodeId, incarnation: number): void {
    const notice = this.#notices.get(from);
    if (notice !== undefined && incarnation > notice.incarnation) this.#notices.delete(from);
  }

  /** Returns false for frames about anything else. */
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
    if (frame.waits && this.#modules.isLeading() && this.#judge(from, notice)) {
      this.#send(from, { kind: 'released', incarnation });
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

  /** Leader: whether a member may stop now. Otherwise begins the change that it waits for. */
  #judge(node: NodeId, { atMs }: Notice): boolean {
    const { demote, heardAtMs, raft } = this.#modules;
    const { config, configCommitted, id } = raft();
    const { promote, voters } = config.confState;
    const mayStay = this.#mayStay();
    if (mayStay.length === 0) return true;
    if (!configCommitted || isJoint(config.confState)) return false;
    if (promote.includes(node)) demote([node]);
    if (!voters.includes(node)) return !promote.includes(node);
    // A voter that was killed just before the notice does not count as absent yet.
    const staying = mayStay.filter((voter) => voter === id || (heardAtMs(voter) ?? 0) > atMs);
    if (staying.length > voters.length / 2) return true;
    if (this.ticksSinceNotice() < GATHER_TICKS || staying.length === 0) return false;
    // As leader, a member of an earlier build would never give the votes back.
    if (staying.some((voter) => this.#isOfEarlierBuild(voter))) return true;
    // A leader that stops is judged by its successor.
    demote(voters.filter((voter) => voter !== id && !staying.includes(voter)));
    return false;
  }

  /** Leader: the voters that neither stop nor are absent. */
  #mayStay(): readonly NodeId[] {
    const { config, peers } = this.#modules.raft();
    return config.confState.voters.filter(
      (voter) => !this.isLeaving(voter) && (peers[voter]?.ticksSinceContact ?? 0) < ABSENT_TICKS,
    );
  }

  #releaseAll(): void {
    for (const [node, { incarnation }] of this.#notices) {
      this.#send(node, { kind: 'released', incarnation });
    }
  }

  #isOfEarlierBuild(node: NodeId | null): boolean {
    if (node === null || node === this.#modules.raft().id) return false;
    return (this.#modules.framesLevel(node) ?? DEPARTURES_LEVEL) < DEPARTURES_LEVEL;
  }

  #send(to: NodeId, frame: Frame): void {
    const { framesLevel, send } = this.#modules;
    if ((framesLevel(to) ?? 0) >= DEPARTURES_LEVEL) send(to, frame);
  }

  #ticksSince(atMs: number): number {
    return (this.#modules.clock.monotonicMs() - atMs) / this.#options.tickMs;
  }
}
