/**
 * Tracks whether this node leads, and starts and stops the work that only a leader does.
 *
 * Guarantees:
 * - A leader decides and proposes only after it has folded the first entry of its term.
 * - A leader decides only at a reducer version of at least `REDUCERS_MIN`.
 * - A node that stops leading makes no further decisions.
 * - A quorum's confirmation of leadership expires before another member can be elected.
 * - Each request for a confirmation or for a transfer is answered once.
 */

import { Turns } from '#base/lib/turns.ts';
import { ALONE_AFTER_MS } from '#base/ports/alone.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { Confirmation } from '#base/ports/notifier.ts';
import type { Role } from '#base/ports/status.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { actorOf } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import { ENTRY_COMMANDS } from '#commands/entry-size.ts';
import type { Outcome } from '#commands/notifications/delivery.ts';
import type { FirstAttempts } from '#decisions/next-commands.ts';
import { readableCommands } from '#decisions/readable-commands.ts';
import type { Effect, NodeId } from '#raft/types.ts';
import type { Build } from '#state/reducers.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Announcement } from './cluster/announcement.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { roleIn } from './cluster/member-status.ts';
import type { ReducerFloor } from './cluster/reducer-floor.ts';
import { switchCommands } from './cluster/upgrade.ts';
import { ELECTION_TICKS, type RaftDriver } from './consensus/raft-driver.ts';
import type { ReadIndex } from './consensus/read-index.ts';
import type { StateMachine } from './consensus/state-machine.ts';
import type { Decider } from './delivery/decider.ts';
import type { Dispatcher } from './delivery/dispatcher.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { LogTimeKeeper } from './time/log-time.ts';

/**
 * How long a quorum's confirmation allows this node to send notifications. A member that has confirmed does not vote
 * for another node for `ELECTION_TICKS`. Half of that time is kept as a margin for a slow write to the socket.
 */
const CONFIRMATION_TICKS = ELECTION_TICKS / 2;
/**
 * Callers share a confirmation that was requested less than this many ticks ago. With many notifications, hundreds of
 * confirmations are requested at once.
 */
const SHARED_TICKS = CONFIRMATION_TICKS / 10;
/**
 * After an outage in which members may have paged alone, a leader waits this long before it decides or sends anything. The
 * members hand over what they have heard in that time, so overdue pages take it into account.
 */
const HAND_OVER_MS = 3_000;

export interface LeadershipOptions {
  readonly name: string;
  /** The length of one Raft tick. */
  readonly tickMs: number;
  /** How long flushes are delayed after this node becomes leader. */
  readonly startDelayMs: number;
}

export interface LeadershipModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeId: NodeId;
  readonly build: Build;
  readonly raft: RaftDriver;
  readonly readIndex: ReadIndex;
  readonly cluster: ClusterView;
  readonly floor: ReducerFloor;
  readonly machine: StateMachine;
  readonly logTime: LogTimeKeeper;
  readonly announcement: Announcement;
  readonly proposer: Proposer;
  readonly dispatcher: Dispatcher;
  readonly decider: Decider;
  /** False once this node is stopping or has failed. */
  readonly isRunning: () => boolean;
  readonly onFailure: (error: Error) => void;
}

/** A request to the quorum to confirm leadership. Several callers may share its answer. */
interface AskedConfirmation {
  readonly term: number;
  /** Returns the milliseconds since the request was made. */
  readonly ageMs: () => number;
  readonly confirmed: Promise<Confirmation>;
}

export class Leadership {
  readonly #options: LeadershipOptions;
  readonly #modules: LeadershipModules;
  readonly #reads = new Map<number, (confirmed: boolean) => void>();
  /** The latest request for a confirmation. */
  #confirmation: AskedConfirmation | null = null;
  readonly #transfers = new Map<number, (moved: boolean) => void>();
  #role: Role = 'follower';
  #term = 0;
  #leader: NodeId | null = null;
  /** The latest term in which this node began to prepare for leading. */
  #preparedTerm = 0;
  /** The latest term in which this node appended the `lead` command. Proposals wait until this is the current term. */
  #leadingTerm = 0;
  readonly #turns: Turns;
  readonly #servingStarted: Promise<void>;
  #markServing: () => void = () => undefined;

  constructor(options: LeadershipOptions, modules: LeadershipModules) {
    this.#options = options;
    this.#modules = modules;
    this.#turns = new Turns(modules.clock);
    this.#servingStarted = new Promise((resolve) => {
      this.#markServing = resolve;
    });
  }

  get role(): Role {
    return this.#role;
  }

  get term(): number {
    return this.#term;
  }

  get leader(): NodeId | null {
    return this.#leader;
  }

  /** Resolves when this node first leads and has folded everything committed before its term. */
  whenLeading(): Promise<void> {
    return this.#servingStarted;
  }

  /** Whether Raft has elected this node leader. */
  isLeader(): boolean {
    return this.#role === 'leader';
  }

  /**
   * Whether this node is leader and has also folded the first entry of its term. Only then does it append proposals.
   */
  isLeading(): boolean {
    return this.#role === 'leader' && this.#leadingTerm === this.#term;
  }

  /**
   * Whether this node may act for the cluster: it is leading, has reached the floor of the reducer versions, and is not
   * stopping and has not failed.
   */
  isServing(): boolean {
    const { floor, isRunning } = this.#modules;
    return isRunning() && this.isLeading() && floor.isReached();
  }

  /** Whether the state has a configuration, is recent enough for reads, and has reached the floor. */
  isReady(): boolean {
    const { floor, isRunning, machine } = this.#modules;
    if (!isRunning() || machine.state.config === null || !floor.isReached()) return false;
    return this.#role === 'leader' ? this.isLeading() : this.hasCaughtUp();
  }

  /** Whether this node follows a leader, and has folded everything that was committed when it found that leader. */
  hasCaughtUp(): boolean {
    const { machine, readIndex } = this.#modules;
    return readIndex.index !== null && machine.appliedIndex >= readIndex.index;
  }

  // -------------------------------------------------------------------------------------------
  // What consensus reports

  roleChanged({ role, term, leader }: Extract<Effect, { type: 'roleChanged' }>): void {
    const { cluster, logger, logTime, proposer, readIndex } = this.#modules;
    const status = this.#modules.raft.status();
    const hadLead = this.#role === 'leader';
    if (leader !== this.#leader) readIndex.leaderChanged(leader !== null && role !== 'leader');
    this.#role = role === 'leader' ? role : roleIn(status, this.#modules.nodeId);
    this.#term = term;
    this.#leader = leader;
    logger.info('role changed', {
      role: this.#role,
      term,
      leader: leader === null ? null : cluster.nameOf(leader),
    });
    if (hadLead && this.#role !== 'leader') this.#stopServing();
    if (this.#role === 'leader') logTime.checkClock();
    proposer.flushSoon();
  }

  /**
   * Updates the role after a membership change. A learner that is promoted to voter changes its role without an
   * election.
   */
  configChanged(): void {
    const { nodeId, raft } = this.#modules;
    if (this.#role !== 'leader') this.#role = roleIn(raft.status(), nodeId);
  }

  /** Called after an entry of `term` was folded. */
  entryApplied(term: number): void {
    if (this.#role === 'leader' && term === this.#term) this.#startServing();
  }

  readReady(ref: number): void {
    this.#resolveRead(ref, true);
  }

  transferEnded(ref: number, isMoved: boolean): void {
    this.#transfers.get(ref)?.(isMoved);
    this.#transfers.delete(ref);
  }

  /** Handles a rejected Raft input. Returns false if `ref` belongs to no confirmation or transfer of this class. */
  rejected(ref: number): boolean {
    if (this.#reads.has(ref)) {
      this.#resolveRead(ref, false);
      return true;
    }
    if (!this.#transfers.has(ref)) return false;
    this.transferEnded(ref, false);
    return true;
  }

  // -------------------------------------------------------------------------------------------
  // Requests to consensus

  /** Asks a quorum whether this node leads. Calls within a short time share one answer. */
  confirm(): Promise<Confirmation> {
    const last = this.#confirmation;
    if (last?.term === this.#term && last.ageMs() < SHARED_TICKS * this.#options.tickMs) {
      return last.confirmed;
    }
    const term = this.#term;
    const ageMs = this.#stopwatch();
    const confirmed = this.#askQuorum(term, ageMs);
    this.#confirmation = { term, ageMs, confirmed };
    return confirmed;
  }

  /**
   * Proposes the decider's commands, and counts their commit as a confirmation of leadership. The commit proves that a
   * quorum accepted an append of this term that was sent after this call. That is as good as the heartbeat of a
   * ReadIndex (thesis 6.4).
   */
  async proposeConfirming(
    commands: readonly Command[],
    attempts?: FirstAttempts,
  ): Promise<Proposed> {
    const term = this.#term;
    const ageMs = this.#stopwatch();
    const result = await this.#modules.proposer.proposeOwn(commands, attempts);
    if (result.ok && ageMs() < SHARED_TICKS * this.#options.tickMs) {
      const isFresh = (): boolean => this.#isFresh(term, ageMs);
      this.#confirmation = { term, ageMs, confirmed: Promise.resolve({ isFresh }) };
    }
    return result;
  }

  #askQuorum(term: number, ageMs: () => number): Promise<Confirmation> {
    const { raft } = this.#modules;
    return new Promise((resolve) => {
      const ref = raft.newRef();
      // A follower's ReadIndex succeeds too, through its leader. That is why `#isFresh` also checks the role.
      this.#reads.set(ref, (isConfirmed) => {
        if (!isConfirmed) this.#confirmation = null;
        resolve({ isFresh: () => isConfirmed && this.#isFresh(term, ageMs) });
      });
      raft.step({ type: 'readIndex', ref });
    });
  }

  /** Whether a confirmation obtained in `term` still allows this node to send. */
  #isFresh(term: number, ageMs: () => number): boolean {
    return (
      this.#role === 'leader' &&
      this.#term === term &&
      // During a transfer the successor does not wait for its election timeout, so it may lead before the confirmation
      // expires.
      this.#modules.raft.status().transferTarget === null &&
      ageMs() < CONFIRMATION_TICKS * this.#options.tickMs
    );
  }

  /** Transfers leadership to `to`, or to any member if `to` is null. Resolves to whether the transfer succeeded. */
  transfer(to: NodeId | null): Promise<boolean> {
    const { raft } = this.#modules;
    return new Promise((resolve) => {
      const ref = raft.newRef();
      this.#transfers.set(ref, resolve);
      raft.step(to === null ? { type: 'transfer', ref } : { type: 'transfer', ref, to });
    });
  }

  #resolveRead(ref: number, confirmed: boolean): void {
    this.#reads.get(ref)?.(confirmed);
    this.#reads.delete(ref);
  }

  /**
   * Returns a function that gives the milliseconds elapsed since this call. It uses whichever of the two clocks
   * advanced more, because the monotonic clock may stop while the machine is suspended. A jump of the wall clock can
   * make one result too long, but never too short.
   */
  #stopwatch(): () => number {
    const { clock } = this.#modules;
    const startedAtMs = clock.monotonicMs();
    const startedAt = clock.now();
    return () => Math.max(clock.monotonicMs() - startedAtMs, clock.now() - startedAt);
  }

  // -------------------------------------------------------------------------------------------
  // Starting and stopping to lead

  #stopServing(): void {
    this.#modules.decider.pause();
    this.#modules.proposer.loseLeadership();
  }

  /** Starts to lead, once per term. Called when an entry of this node's own term has been applied. */
  #startServing(): void {
    if (this.#preparedTerm === this.#term) return;
    this.#preparedTerm = this.#term;
    this.#modules.logTime.clock.settle();
    this.#turns.start(this.#lead(this.#term));
  }

  /**
   * Finds the attempts that earlier leaders left open, which may take several turns, and then proposes the `lead`
   * entry.
   */
  *#lead(term: number): Interruptible<void> {
    const interrupted = yield* this.#modules.dispatcher.interruptedOutcomes();
    const announced = yield* this.#modules.announcement.firstCommands();
    if (term !== this.#term || !this.isLeader() || !this.#modules.isRunning()) return;
    this.#leadingTerm = term;
    this.#proposeLeaderStart(interrupted, announced);
  }

  /**
   * Proposes the `lead` entry. A leader makes no decisions before this entry, so it is proposed again until it is
   * accepted. The entry starts a new cluster at the newest reducer version, and raises an old cluster to the floor.
   */
  #proposeLeaderStart(all: readonly Outcome[], announced: readonly Command[]): void {
    const { build, dispatcher, logger, logTime, machine, proposer } = this.#modules;
    // There may be more open attempts than fit into one entry. The rest are reported after the commit.
    const interrupted = all.slice(0, ENTRY_COMMANDS);
    const term = this.#term;
    const before = machine.state.reducers.version;
    // A log without any command belongs to a new cluster, which has no older members.
    const isNew = machine.appliedAt === 0;
    const version = isNew ? build.reducersMax : Math.max(before, build.reducersMin);
    const isRaise = !isNew && version > before;
    const commands: readonly Command[] = [
      logTime.gaps.leaderStart(machine.appliedAt),
      ...(isNew ? [{ kind: 'reducers', version } as const] : []),
      ...(isRaise ? switchCommands(before, version, actorOf('node', this.#options.name)) : []),
      ...readableCommands({ reducers: { version } }, announced),
      ...interrupted,
    ];
    proposer.proposeFirst(commands, (result) => {
      if (result.ok) dispatcher.report(all.slice(interrupted.length));
      if (result.ok && isRaise) logger.info('reducer version changed', { version, before });
      this.#onLeaderStart(result, term);
    });
  }

  #onLeaderStart(result: Proposed, term: number): void {
    const { clock, cluster, decider, machine, onFailure } = this.#modules;
    if (!result.ok && result.code === 'malformed') {
      onFailure(new Error(`the first entry of a leader was refused: ${result.message}`));
    }
    if (term !== this.#term || !this.isLeading()) return;
    if (!result.ok) {
      clock.after(this.#options.tickMs, () => {
        if (term === this.#term && this.isLeading()) this.#turns.start(this.#lead(term));
      });
      return;
    }
    const decide = (): void => {
      if (term === this.#term && this.isLeading()) decider.start(this.#options.startDelayMs);
    };
    const gap = machine.state.facts.gaps?.at(-1);
    const endsOutage = gap?.until === result.at && gap.ms - (gap.stepMs ?? 0) >= ALONE_AFTER_MS;
    if (endsOutage && cluster.isCluster()) clock.after(HAND_OVER_MS, decide);
    else decide();
    this.#markServing();
  }
}
