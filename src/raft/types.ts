/**
 * Declares every input, effect and message of the Raft core as plain data.
 *
 * All of it can be copied, logged, encoded and compared by value. Nothing here depends on disks, sockets or clocks, and
 * time is counted in ticks. The core knows a node only by its id. The host checks cluster id, incarnation and epoch in
 * the envelope in which it carries messages.
 */

/** The id of a member. It stays with the member's data directory, and is never given to another member. */
export type NodeId = string;

/** The host's tag for a request. The core returns it with the answer, and never interprets it. */
export type Ref = number;

export type EntryType = 'command' | 'noop' | 'config';

/** One slot of the log. Indexes start at 1, and terms never decrease along the log. */
export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/**
 * The state that must never be lost (paper, figure 2, "persistent state").
 *
 * `commit` is only an optimization. Losing its newest value is safe, so it is written along with other changes.
 */
export interface HardState {
  readonly term: number;
  readonly vote: NodeId | null;
  readonly commit: number;
}

/**
 * A configuration. While `votersOutgoing` is not empty it is joint (thesis 4.3): decisions then need
 * a majority of `voters` and a majority of `votersOutgoing`.
 *
 * Lists are sorted by code unit and free of duplicates, so equal configurations are equal bytes.
 */
export interface ConfState {
  readonly voters: readonly NodeId[];
  readonly votersOutgoing: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Voters of the outgoing side that become learners once the joint configuration is left. */
  readonly learnersNext: readonly NodeId[];
  /** The learners that the leader promotes to voters as soon as they have caught up. */
  readonly promote: readonly NodeId[];
  /** Whether the leader leaves the joint configuration by itself once it is committed. */
  readonly autoLeave: boolean;
}

/** A configuration, and the index of the log entry that holds it. Index 0 is the configuration from bootstrap. */
export interface ConfigAt {
  readonly index: number;
  readonly confState: ConfState;
}

export interface ConfChange {
  /**
   * `voter` makes the node a voter at once. `join` makes it a learner that is promoted when it has caught up. `learner`
   * makes it a learner that is not promoted, which demotes a voter. `remove` removes it.
   */
  readonly op: 'voter' | 'join' | 'learner' | 'remove';
  readonly node: NodeId;
}

/** The log position that a snapshot covers. Only the host has the snapshot's content. */
export interface SnapshotPosition {
  readonly index: number;
  readonly term: number;
  readonly config: ConfigAt;
}

/** A run of entries of one term: from `from` up to the next run or the end of the log. */
export interface TermRun {
  readonly term: number;
  readonly from: number;
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

// ---------------------------------------------------------------------------------------------
// Messages between members

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sending node's term. A `preVote` and its grant carry the term of the possible election instead. */
  readonly term: number;
}

export interface PreVote extends Envelope {
  readonly type: 'preVote';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface PreVoteReply extends Envelope {
  readonly type: 'preVoteReply';
  readonly granted: boolean;
}

export interface Vote extends Envelope {
  readonly type: 'vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The leader itself requested this election, so voters need not protect it (thesis 4.2.3). */
  readonly transfer: boolean;
}

export interface VoteReply extends Envelope {
  readonly type: 'voteReply';
  readonly granted: boolean;
}

export interface Append extends Envelope {
  readonly type: 'append';
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

export interface AppendReply extends Envelope {
  readonly type: 'appendReply';
  readonly ok: boolean;
  /** If accepted: the log durably matches the leader's up to this index. If refused: the refused `prevIndex`. */
  readonly index: number;
  /** Only if refused: the last index at which the logs may still agree, and the term at that index. */
  readonly hintIndex: number;
  readonly hintTerm: number;
  /** Only if refused: the follower has lost acknowledged entries, so the leader must lower its `match`. */
  readonly lost: boolean;
}

export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  readonly commit: number;
  /** The number of the latest round of reads. A reply that echoes it confirms leadership for that round. */
  readonly round: number;
}

export interface HeartbeatReply extends Envelope {
  readonly type: 'heartbeatReply';
  readonly round: number;
}

/** Tells a follower to install a snapshot whose content it has already received. */
export interface SnapshotReady extends Envelope {
  readonly type: 'snapshot';
  readonly snapshot: SnapshotPosition;
}

export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
}

export interface ReadIndexAsk extends Envelope {
  readonly type: 'readIndex';
  readonly readId: number;
}

export interface ReadIndexReply extends Envelope {
  readonly type: 'readIndexReply';
  readonly readId: number;
  /** The commit index of a leader whose leadership was confirmed after the read was requested. */
  readonly index: number;
  /** The last index of the leader's log at that time. A damaged node must reach it to be healed. */
  readonly lastIndex: number;
}

export type Message =
  | PreVote
  | PreVoteReply
  | Vote
  | VoteReply
  | Append
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | SnapshotReady
  | TimeoutNow
  | ReadIndexAsk
  | ReadIndexReply;

// ---------------------------------------------------------------------------------------------
// Inputs

export type Input =
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly message: Message }
  | { readonly type: 'propose'; readonly ref: Ref; readonly data: Uint8Array }
  /** A follower waits `timeoutTicks` for its leader's answer. The default is one election timeout. */
  | { readonly type: 'readIndex'; readonly ref: Ref; readonly timeoutTicks?: number }
  /** Without `to`, the most up-to-date voter is chosen. */
  | { readonly type: 'transfer'; readonly ref: Ref; readonly to?: NodeId }
  | {
      readonly type: 'confChange';
      readonly ref: Ref;
      /** An empty list leaves a joint configuration that has no `autoLeave`. */
      readonly changes: readonly ConfChange[];
      /** The index of the configuration that the change is meant for (compare-and-set). */
      readonly expectedIndex: number;
      /** With `explicit`, the configuration stays joint until a request leaves it. Defaults to `auto`. */
      readonly leave?: 'auto' | 'explicit';
    }
  /** Every `persist` up to this id is durable, in order. Acknowledging the last one is enough. */
  | { readonly type: 'persisted'; readonly id: number }
  /** The state machine has applied everything up to `index`. */
  | { readonly type: 'applied'; readonly index: number }
  /** The answer to `readEntries`. An empty list means that the entries could not be read right now. */
  | { readonly type: 'entriesRead'; readonly id: number; readonly entries: readonly Entry[] }
  /** The host has durably stored a snapshot of its state at `index`. */
  | { readonly type: 'snapshotTaken'; readonly index: number }
  /** The host dropped its log up to `index`, which a snapshot covers. */
  | { readonly type: 'compacted'; readonly index: number }
  /** The peer `to` has stored `done` of the snapshot's `total` parts. */
  | {
      readonly type: 'snapshotProgress';
      readonly to: NodeId;
      readonly index: number;
      readonly done: number;
      readonly total: number;
    }
  /** The snapshot transfer to `to` has ended: with `ok` it has all parts, otherwise the transfer failed. */
  | {
      readonly type: 'snapshotSent';
      readonly to: NodeId;
      readonly index: number;
      readonly ok: boolean;
    }
  /** Messages to `to` are being lost. */
  | { readonly type: 'unreachable'; readonly to: NodeId }
  /** The disk or the event loop stalled: give up leadership and do not campaign until `recovered`. */
  | { readonly type: 'stalled' }
  /**
   * This node's disk was restored from an older copy. Another member knows that this node reached `term` and had more
   * entries, so its later votes and acknowledgements are lost.
   */
  | { readonly type: 'rolledBack'; readonly term: number }
  | { readonly type: 'recovered' };

// ---------------------------------------------------------------------------------------------
// Effects

export type RejectReason =
  /** This node is not the leader. `leader` names the leader if it is known. */
  | 'not-leader'
  /** Leadership is being transferred. Retry on the new leader. */
  | 'transferring'
  /** Too many bytes wait for commit, or too many reads wait for a quorum. Try again later. */
  | 'overloaded'
  /** The entry exceeds `entryBytesMax` and will never be accepted. */
  | 'too-large'
  /** The leader has not yet committed an entry of its term, or a change is still in progress. */
  | 'config-pending'
  /** `expectedIndex` is not the index of the configuration in force. */
  | 'config-mismatch'
  /** The change is invalid for the configuration in force. `detail` says why. */
  | 'config-invalid'
  /** There is no suitable voter to transfer leadership to. */
  | 'no-target'
  /** The leader did not answer in time, or was replaced. */
  | 'no-answer';

export interface Persist {
  readonly type: 'persist';
  /** Increases by one for each write. The host writes and acknowledges in this order. */
  readonly id: number;
  /** Present only if it changed. */
  readonly hardState?: HardState;
  /** First drop every entry from this index on. */
  readonly truncateFrom?: number;
  /** Then append these entries, which continue the log without a gap. */
  readonly entries: readonly Entry[];
  /** Before anything else, restart the log empty after this snapshot, whose content the host already has. */
  readonly snapshot?: SnapshotPosition;
  /** False if only `commit` changed. That needs no sync, because losing it is safe. */
  readonly sync: boolean;
}

export type Effect =
  /**
   * Make this durable atomically, then answer `persisted`. The core withholds the messages that depend on the write
   * until that answer, so they cannot be sent too early.
   */
  | Persist
  /** Send these messages now, in any order. They may be lost. */
  | { readonly type: 'send'; readonly messages: readonly Message[] }
  /** These entries are committed and durable on this node. Fold them in order, then answer `applied`. */
  | { readonly type: 'apply'; readonly entries: readonly Entry[] }
  /** Replace the state with this durable snapshot, in order with `apply`, then answer `applied`. */
  | { readonly type: 'installSnapshot'; readonly snapshot: SnapshotPosition }
  /** Read durable entries of [from, to], as many as fit in `bytesMax` but at least one. */
  | {
      readonly type: 'readEntries';
      readonly id: number;
      readonly from: number;
      readonly to: number;
      readonly bytesMax: number;
    }
  /** Send the snapshot's parts to `to`, starting at part `resumeAt`. Report the progress and the result. */
  | {
      readonly type: 'sendSnapshot';
      readonly to: NodeId;
      readonly snapshot: SnapshotPosition;
      readonly resumeAt: number;
    }
  | { readonly type: 'cancelSnapshot'; readonly to: NodeId }
  /** The read `ref` is linearizable once this node has applied `index`. */
  | { readonly type: 'readReady'; readonly ref: Ref; readonly index: number }
  | {
      readonly type: 'roleChanged';
      readonly role: Role;
      readonly term: number;
      readonly leader: NodeId | null;
    }
  /** The configuration in force has changed, because its entry was appended or truncated. */
  | { readonly type: 'configChanged'; readonly index: number; readonly confState: ConfState }
  /** The proposal is in the log at `term` and `index`. It has succeeded once an entry with both is applied. */
  | {
      readonly type: 'accepted';
      readonly ref: Ref;
      readonly term: number;
      readonly index: number;
    }
  /** The request was rejected. A rejected proposal is not in the log, and never will be. */
  | {
      readonly type: 'rejected';
      readonly ref: Ref;
      readonly reason: RejectReason;
      readonly leader: NodeId | null;
      readonly detail?: string;
    }
  /** A message was ignored, because it is from a non-member or no correct member would send it. */
  | {
      readonly type: 'refused';
      readonly message: Message;
      readonly kind: 'non-member' | 'absurd';
      readonly problem: string;
    }
  /** An accepted proposal may or may not be committed, because leadership was lost before that was known. */
  | {
      readonly type: 'indeterminate';
      readonly ref: Ref;
      readonly term: number;
      readonly index: number;
    }
  | { readonly type: 'transferEnded'; readonly ref: Ref; readonly moved: boolean }
  /** A damaged node again holds everything that was ever committed, and votes from now on. */
  | { readonly type: 'healed' };

// ---------------------------------------------------------------------------------------------
// Making a core

/** All limits of the core. A size in bytes counts an entry's data plus a fixed overhead. */
export interface Limits {
  /** A larger proposal is refused, because it could never be sent in one frame. */
  readonly entryBytesMax: number;
  /** The most bytes in one append message. A single entry may exceed this. */
  readonly appendBytesMax: number;
  /** The most append messages to one peer that may await their reply. */
  readonly inflightMessagesMax: number;
  /** The most bytes in such messages, so that a slow link ties up little memory. */
  readonly inflightBytesMax: number;
  /** The leader refuses proposals while more than this many bytes are uncommitted. */
  readonly uncommittedBytesMax: number;
  /** The most bytes in one `apply` effect. */
  readonly applyBytesMax: number;
  /** The most bytes emitted by `apply` and not yet answered by `applied`. */
  readonly applyInflightBytesMax: number;
  /** The most bytes of recent entries kept in memory for peers. The host reads older entries from disk. */
  readonly windowBytesMax: number;
  /** The window shrinks to this size as its oldest entries are applied and replicated to all active peers. */
  readonly doneBytesMax: number;
  /** The most reads that may await a quorum. */
  readonly readsMax: number;
  /** A learner in `promote` is promoted when at most this many entries behind. */
  readonly promoteLagMax: number;
  /** A snapshot transfer that makes no progress for this long is resumed from where it stopped. */
  readonly snapshotStallTicks: number;
  /** A write that is not acknowledged for this long counts as a stalled disk. */
  readonly persistStallTicks: number;
}

export interface RaftOptions {
  readonly id: NodeId;
  /** The ticks without a leader before an election starts. The actual timeout is random, up to twice this. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Must differ between nodes and between starts of one node. */
  readonly seed: number;
  readonly limits?: Partial<Limits>;
}

/** The data that the host found on its disk. */
export interface Restored {
  readonly hardState: HardState;
  /**
   * The configurations in ascending order: the newest at or below `appliedIndex` (index 0 from bootstrap), then each
   * later `config` entry of the log. Empty for a node that waits to be added.
   */
  readonly configs: readonly ConfigAt[];
  /** The entry just before the first entry that the log still holds. Both numbers are 0 if nothing was dropped. */
  readonly compacted: { readonly index: number; readonly term: number };
  readonly lastIndex: number;
  /** Runs of terms covering (compacted.index, lastIndex]. */
  readonly terms: readonly TermRun[];
  readonly snapshot: SnapshotPosition | null;
  /** The index that the state machine has applied at startup. It is at least the snapshot's index. */
  readonly appliedIndex: number;
  /** Whether entries were lost. The node then neither votes nor campaigns until `healed`. Its term must be intact. */
  readonly damaged?: boolean;
}

export interface PeerStatus {
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly match: number;
  readonly next: number;
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  readonly ticksSinceContact: number;
  readonly snapshot: {
    readonly index: number;
    readonly done: number;
    readonly total: number;
  } | null;
}

export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: number;
  readonly vote: NodeId | null;
  readonly leader: NodeId | null;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The highest index of the current log that is on this node's disk. */
  readonly durableIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly snapshotIndex: number;
  readonly config: ConfigAt;
  readonly configCommitted: boolean;
  readonly uncommittedBytes: number;
  readonly windowBytes: number;
  readonly pendingPersists: number;
  readonly pendingReads: number;
  readonly transferTarget: NodeId | null;
  readonly stalled: boolean;
  readonly damaged: boolean;
  readonly electionElapsed: number;
  /** On the leader: the status of every other member, sorted by id. */
  readonly peers: Readonly<Record<NodeId, PeerStatus>>;
}

export interface Raft {
  /**
   * Processes one input completely. The host must perform the effects in the order given. Throws on an impossible
   * condition, such as a broken host or two leaders in a term. The core must not be used after that.
   */
  step(input: Input): readonly Effect[];
  status(): RaftStatus;
  /** Returns the configuration that was in force at `index`, which must not be before the last snapshot. */
  configAt(index: number): ConfigAt;
}
