/**
 * Declares the state of the core, and restores it at startup.
 *
 * The other modules of this folder hold the protocol's rules, which change this state. It changes only within a `step`,
 * and is never shared with the host.
 */

import { ConfigHistory } from './configs.ts';
import { resolveLimits } from './limits.ts';
import { LogView } from './log.ts';
import type { Progress } from './progress.ts';
import { createRandom, type Random } from './random.ts';
import type {
  ConfState,
  Effect,
  Limits,
  Message,
  NodeId,
  RaftOptions,
  Ref,
  Restored,
  Role,
  SnapshotPosition,
} from './types.ts';
import { Writes } from './writes.ts';

/** An entry that this leader appended and has not committed. */
export interface UncommittedEntry {
  readonly ref: Ref | null;
  readonly index: number;
  readonly term: number;
  readonly bytes: number;
}

/** A read on the leader: either its own (`ref`) or a follower's (`readId`). */
export type Read =
  | { readonly from: 'self'; readonly ref: Ref }
  | { readonly from: 'peer'; readonly node: NodeId; readonly readId: number };

export interface ReadRound {
  readonly round: number;
  readonly index: number;
  readonly reads: readonly Read[];
}

export interface Transfer {
  readonly ref: Ref;
  readonly to: NodeId;
  readonly startTick: number;
  /** The message `timeoutNow` was sent to the target. */
  timeoutNowSent: boolean;
}

export interface RaftState {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly limits: Limits;
  readonly random: Random;

  term: number;
  vote: NodeId | null;
  commit: number;
  readonly log: LogView;
  readonly configs: ConfigHistory;
  readonly writes: Writes;
  snapshot: SnapshotPosition | null;

  role: Role;
  leader: NodeId | null;
  tick: number;
  electionElapsed: number;
  electionTimeout: number;
  heartbeatElapsed: number;
  votes: Map<NodeId, boolean>;
  stalledByHost: boolean;
  damaged: boolean;
  /**
   * On a damaged node: the index that it must reach to be healed, and the term of the leader that named it. The index
   * is that leader's last index, requested after this node started.
   */
  healGoal: { readonly term: number; readonly index: number } | null;

  /** On the leader: the progress of every other member. */
  peers: Map<NodeId, Progress>;
  proposals: UncommittedEntry[];
  uncommittedBytes: number;
  transfer: Transfer | null;
  round: number;
  rounds: ReadRound[];
  waitingReads: Read[];

  /** On a follower: the reads that the leader has not answered yet. */
  pendingReadIndex: Map<number, { readonly ref: Ref | null; readonly untilTick: number }>;
  nextReadId: number;

  applied: number;
  /** The entries up to this index were handed to the host to apply. */
  applying: number;
  applyInflight: { readonly last: number; readonly bytes: number }[];
  /** A snapshot after which the log restarts. It is kept here until it is durable and handed to the host. */
  install: SnapshotPosition | null;
  fetchId: number | null;
  lastFetchId: number;

  /** The effects of the running step. */
  effects: Effect[];
  outbox: Message[];
  /** The messages that must wait for this step's write, or for earlier writes that are not yet durable. */
  withheld: Message[];
}

export function restore(options: RaftOptions, restored: Restored): RaftState {
  const limits = resolveLimits(options);
  const random = createRandom(options.seed);
  const log = new LogView(restored, limits.windowBytesMax);
  const { term, vote } = restored.hardState;
  checkRestored(restored, log);
  const committed = Math.max(restored.hardState.commit, restored.appliedIndex, log.compactedIndex);
  const commit = Math.min(committed, log.lastIndex);
  return {
    id: options.id,
    electionTicks: options.electionTicks,
    heartbeatTicks: options.heartbeatTicks,
    limits,
    random,
    term,
    vote,
    commit,
    log,
    configs: new ConfigHistory(restored.configs),
    writes: new Writes({ term, vote, commit: restored.hardState.commit }),
    snapshot: restored.snapshot,
    role: 'follower',
    leader: null,
    tick: 0,
    electionElapsed: 0,
    electionTimeout: options.electionTicks + random.below(options.electionTicks),
    heartbeatElapsed: 0,
    votes: new Map(),
    stalledByHost: false,
    damaged: restored.damaged ?? false,
    healGoal: null,
    peers: new Map(),
    proposals: [],
    uncommittedBytes: 0,
    transfer: null,
    round: 0,
    rounds: [],
    waitingReads: [],
    pendingReadIndex: new Map(),
    // Start at a random id, so that a reply to a read from before the restart cannot answer a new read.
    nextReadId: random.below(0x8000_0000) * 0x10_0000,
    applied: restored.appliedIndex,
    applying: restored.appliedIndex,
    applyInflight: [],
    install: null,
    fetchId: null,
    lastFetchId: 0,
    effects: [],
    outbox: [],
    withheld: [],
  };
}

export function config(state: RaftState): ConfState {
  return state.configs.current.confState;
}

export function configCommitted(state: RaftState): boolean {
  return state.configs.current.index <= state.commit;
}

/**
 * Whether the leader has committed an entry of its own term. Only then is its commit index certain (thesis 6.4; paper,
 * section 8).
 */
export function committedInOwnTerm(state: RaftState): boolean {
  return state.log.term(state.commit) === state.term;
}

/** Whether a write has gone unacknowledged for too long, or the host has reported a stall. */
export function isStalled(state: RaftState): boolean {
  return state.stalledByHost || state.writes.ageTicks(state.tick) >= state.limits.persistStallTicks;
}

/** Returns the last index that the newest snapshot covers, or 0 if there is no snapshot. */
export function snapshotIndex({ snapshot }: Pick<RaftState, 'snapshot'>): number {
  return snapshot?.index ?? 0;
}

function checkRestored(restored: Restored, log: LogView): void {
  const { hardState, appliedIndex } = restored;
  const positions =
    `first ${log.firstIndex}, last ${log.lastIndex}, commit ${hardState.commit}, ` +
    `applied ${appliedIndex}, snapshot ${snapshotIndex(restored)}`;
  if (hardState.commit > log.lastIndex && restored.damaged !== true) {
    throw new Error(
      `raft: the log ends before what was committed (${positions}); ` +
        'entries were lost, so restore it as damaged and let it heal from the leader',
    );
  }
  if (hardState.term < log.lastTerm) {
    throw new Error(
      `raft: term ${hardState.term} is older than the log's last term ${log.lastTerm}; ` +
        'a promise may have been lost, so this member must be replaced',
    );
  }
  if (appliedIndex > log.lastIndex) {
    throw new Error(
      `raft: the state is ahead of the log (${positions}); restore the log as empty after the snapshot`,
    );
  }
  if (appliedIndex < log.compactedIndex || snapshotIndex(restored) < log.compactedIndex) {
    throw new Error(`raft: no snapshot covers the start of the log (${positions})`);
  }
}
