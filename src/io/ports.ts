/**
 * Interfaces: what the node needs from its environment, and what adapters may call on the node.
 *
 * Boundary: adapters (disk, http, monitors, notify …) import this file and the pure folders, but
 * never each other. The daemon binds these ports to the real system, the simulator to a virtual
 * one.
 */

import type { Actor } from '../commands/actor.ts';
import type { Admin } from '../commands/admin.ts';
import type { Batch, Command } from '../commands/command.ts';
import type { Observe } from '../commands/observe.ts';
import type { State } from '../projections/state.ts';
import type { Steps } from '../projections/store/steps.ts';
import type { Transition } from '../projections/transitions.ts';
import type { Effect } from '../raft/types.ts';
import type { SnapshotWritten } from './snapshot-ports.ts';

export type * from './notifier-ports.ts';

/** Wall time for stamps, monotonic time for durations, timers for both. */
export interface Clock {
  /** Epoch milliseconds. May jump. */
  now(): number;
  /** Milliseconds from an arbitrary start. Never decreases. */
  monotonicMs(): number;
  /** Runs `task` once after `delayMs`; the returned function cancels it. */
  after(delayMs: number, task: () => void): () => void;
  /** As `after(0)` without its millisecond: when the input that has already arrived is handled. */
  afterInput?(task: () => void): void;
  /**
   * Milliseconds from an arbitrary start that also increase while the process computes. Needed only
   * in simulations, where `monotonicMs` does not change within a task.
   */
  computedMs?(): number;
}

/** Random numbers, injected so that a simulated run can be repeated. */
export interface Random {
  /** From 0 inclusive to 1 exclusive. */
  next(): number;
  /** A new RFC 4122 UUID. */
  uuid(): string;
}

/** The fields of a log line: `{index: 7, file: 'a'}`. */
export type LogFields = Readonly<Record<string, unknown>>;

/** Levels are defined in CONTRIBUTING.md. */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

/**
 * The error of a proposal. `indeterminate`: the proposal may be in the log. All others: it is not
 * in the log.
 */
export type Proposed =
  | { readonly ok: true; readonly index: number; readonly at: number }
  | {
      readonly ok: false;
      readonly code:
        | 'busy'
        | 'stopping'
        | 'failed'
        | 'malformed'
        | 'not-leader'
        | 'indeterminate'
        /** The state has reached a limit; the message names it. */
        | 'over-limit'
        /** A member has too little memory left. */
        | 'memory';
      readonly message: string;
      /** Set if only so many alerts or readings were refused, and all others are committed. */
      readonly leftOut?: number;
    };

/** Accepts commands and readings from inputs. */
export interface Ingest {
  /** The id of a series according to the log that this node has applied, or -1. */
  seriesId(name: string): number;
  /**
   * How often series were forgotten, according to the log that this node has applied. An id is
   * valid only in a command of the generation in which it was looked up.
   */
  seriesGeneration(): number;
  /** Commits commands. Resolves after they are on disk and applied here. Never rejects. */
  propose(commands: readonly Command[]): Promise<Proposed>;
  /**
   * Accepts readings whose sender does not wait for a result (carbon, monitors). Each of them is
   * eventually in the log, or `lost` is called for it, possibly much later, so that the caller can
   * count and log it. Returns false when no reading was accepted. A malformed reading does not
   * affect the others.
   */
  offer(readings: Observe, lost: OnReadingsLost): boolean;
}

/** Readings that were offered and lost. */
export interface LostReadings {
  /** Why; `indeterminate` means that they may still be in the log. */
  readonly code: Extract<Proposed, { ok: false }>['code'];
  readonly count: number;
  /** Text for the log: one of the readings, or a sentence. */
  readonly sample: string;
}

/** Must not throw. */
export type OnReadingsLost = (lost: LostReadings) => void;

/** The state as of one index. */
export interface View {
  readonly state: State;
  readonly index: number;
  readonly term: number;
  /** The time of the entry at `index`. */
  readonly at: number;
}

export type Role = 'follower' | 'candidate' | 'leader' | 'learner';

/** The status of a node, for `tocsin status`, `/tocsin/v1/status` and the metrics. */
export interface NodeStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly clusterId: string;
  /** Whether it decides everything but sends no notifications. */
  readonly shadow: boolean;
  readonly role: Role;
  readonly term: number;
  /** The leader's name, or null when none is known. */
  readonly leader: string | null;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly snapshotIndex: number;
  /** Hex SHA-256 of the state at `snapshotIndex`. */
  readonly snapshotRoot: string;
  readonly startedAt: number;
  /** The size of the log on disk. */
  readonly logBytes: number;
  readonly members: readonly MemberStatus[];
}

export interface MemberStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
  readonly role: Role;
  /** Whether it answers; its role is that of the configuration, also while it is down. */
  readonly health: 'up' | 'down' | 'unknown';
  /** Entries that it lacks, according to the leader; null where that is unknown. */
  readonly lag: number | null;
  /** Milliseconds since the leader received a message of it; null where that is unknown. */
  readonly silentMs: number | null;
  /** How far its clock is ahead of this node's; null without a recent frame. */
  readonly clockOffsetMs: number | null;
  /** Its last report of its fitness to lead; null where that is unknown. */
  readonly fitness: FitnessReport | null;
}

/** How well a member could work as the leader, by its own measurements. */
export interface Fitness {
  /**
   * The duration of syncs of its disk, in milliseconds; null without one in the last 30 seconds.
   */
  readonly syncMs: number | null;
  /** The delay of its event loop, in milliseconds. */
  readonly lagMs: number;
  /** File descriptors that it may still open; null where the system does not report them. */
  readonly descriptorsFree: number | null;
  /** Keys of integrations to which it recently could not connect. */
  readonly unreachable: readonly string[];
  /** The used part of its heap in percent; null when it is unknown. */
  readonly heapPercent: number | null;
}

export interface FitnessReport extends Fitness {
  /** Milliseconds since the member reported it. */
  readonly ageMs: number;
}

/** The problem that prevents a leader from working, so that another member replaces it. */
export type TransferReason = 'receivers' | 'descriptors' | 'disk' | 'event loop';

/**
 * Measurements of the process and its machine. The node reads them at every tick, so they come from
 * memory.
 */
export interface Vitals {
  /**
   * The duration of syncs of the log's disk, in milliseconds; null without one in the last 30
   * seconds.
   */
  syncMs(): number | null;
  /** File descriptors that may still be opened; null where the system does not report them. */
  descriptorsFree(): number | null;
  /** The used part of the heap's limit in percent; null when it is not measured. */
  heapPercent(): number | null;
  /** The same for a rare decision that must not rest on an old figure: with garbage, or after the next full collection. */
  measureHeap?(when: HeapMoment): Promise<HeapUse>;
}

export type HeapMoment = 'now' | 'collected';

export interface HeapUse {
  readonly usedPercent: number;
  readonly limitBytes: number;
}

/** The status of a monitor that this node runs. */
export interface MonitorReport {
  readonly name: string;
  readonly type: string;
  readonly polls: number;
  /** Failed polls. */
  readonly failures: number;
  /** Why the last poll failed; null when it did not. */
  readonly problem: string | null;
  /** Invalid readings in answers since the monitor was started. */
  readonly dropped: readonly DroppedOfMonitor[];
  /** Another monitor with a series of the same name, and that name. */
  readonly shared: { readonly monitor: string; readonly series: string } | null;
}

export interface DroppedOfMonitor {
  readonly reason: string;
  readonly count: number;
  /** The faults of the last poll that had some. */
  readonly sample: string;
  /** When that was, in epoch milliseconds. */
  readonly at: number;
}

/** Log time: all times in the state are compared with it. */
export interface LogTime {
  /** Epoch milliseconds; never before the time of the last applied entry. */
  readonly at: number;
  /** How far the accepted wall clock is ahead of it. */
  readonly offsetMs: number;
}

/** The node as the HTTP server and the metrics see it. */
export interface NodeHandle extends Ingest {
  /** Why all input is refused for lack of memory, or null; then `count` items are counted as refused. */
  shed(count: number): string | null;
  view(): View;
  status(): NodeStatus;
  /**
   * True when a leader is known and this node has applied all entries that were committed when it
   * started.
   */
  ready(): boolean;
  /** Whether this node leads and has applied all entries that were committed before. */
  isServing(): boolean;
  /** The current log time, and its difference to the wall clock of users and senders. */
  time(): LogTime;
  /** Accepts the wall clock at once, for `actor`. Returns how far it is ahead of log time. */
  acceptClock(actor?: Actor): number;
  /**
   * Records a request of an administrator in the log. Nothing waits for it; if it cannot be
   * recorded, a log line reports it.
   */
  record(request: Omit<Admin, 'kind'>): void;
  /** Changes the members of the cluster, here or through the leader. Never rejects. */
  changeMembership(change: MembershipChange): Promise<MembershipAnswer>;
  /**
   * Calls `listener` after each group of applied entries, until the returned function is called.
   */
  onApplied(listener: AppliedListener): () => void;
}

export type AppliedListener = (view: View, happened: Happened) => void;

/** The effects of a group of entries: the first facts, and the number of further ones. */
export interface Happened {
  readonly facts: readonly AppliedFact[];
  readonly omitted: number;
}

export interface AppliedFact {
  readonly index: number;
  readonly term: number;
  readonly at: number;
  readonly transition: Transition;
}

/** An applied entry with its effects. */
export interface AppliedEntry {
  readonly index: number;
  readonly batch: Batch;
  readonly transitions: readonly Transition[];
}

/** Limits by which a node refuses input: keys of the configuration, and what a process may use. */
export type StateLimitName = 'max_series' | 'max_alerts' | 'max_silences' | 'memory';

/** Receives events of the node, for metrics and logs. Must not throw and must not wait. */
export interface NodeObserver {
  /** An entry of this node became durable, this long after it was passed to the log. */
  appended(seconds: number): void;
  applied(entry: AppliedEntry): void;
  snapshotTaken(written: SnapshotWritten): void;
  /** Called at every tick with the delay of the event loop in milliseconds. */
  ticked?(lateMs: number): void;
  /** The output of Raft, before the node executes it. */
  carriedOut?(effect: Effect): void;
  /** A limit refused so many new series, alerts or silences, or with `memory` so many inputs. */
  refused?(limit: StateLimitName, count: number): void;
  /** A decision of this node had no room for so many alerts. */
  omitted?(limit: 'group-size', count: number): void;
  /** This node led, could not do its work, and has begun to transfer leadership. */
  transferring?(reason: TransferReason): void;
  /**
   * The other members of the cluster and their addresses, as this node knows them: called at its
   * start, and again after changes; an unknown address is empty. Not called while the node has no
   * configuration, or may have lost the newest. Store them outside of the log: they show whether
   * other members can restore lost data.
   */
  membersChanged?(others: readonly PeerAddress[]): void;
}

/** How urgent a frame is: control frames never wait behind bulk ones. */
export type Channel = 'control' | 'bulk';

/** Where a member listens for its peers, as HOST:PORT. */
export interface PeerAddress {
  readonly nodeId: string;
  readonly address: string;
}

/**
 * Sends frames to the other members. Frames may be lost, duplicated, delayed and reordered; a
 * received frame is complete, and comes from the member that it names.
 */
export interface Transport {
  /** Sets the receiver of incoming frames. Called once, before the first frame is sent. */
  attach(receiver: PeerReceiver): void;
  /** Never throws and never waits: frames that cannot be sent are dropped. */
  send(to: string, frame: Uint8Array, channel: Channel): void;
  /**
   * The level of frames that the process of a member reads, as its hello gives it; null while none of its
   * processes is connected to this node.
   */
  framesLevel(nodeId: string): number | null;
  /** Sets the members to connect to; replaces the previous list. */
  setPeers(peers: readonly PeerAddress[]): void;
}

/** Why a frame was refused. */
export interface FrameProblem {
  readonly problem: string;
  /** No correct member sends such a frame: the connection must end. */
  readonly isAbsurd: boolean;
}

/** The node as its transport sees it. */
export interface PeerReceiver {
  /**
   * The receiver owns `frame` from now on. `incarnation` is that of the sender when it opened the
   * connection. Returns why the frame was refused, or null. Never throws.
   */
  onFrame(from: string, frame: Uint8Array, incarnation: number): FrameProblem | null;
  /** A connection to `to` was lost, or cannot be opened. */
  onUnreachable(to: string): void;
  /**
   * The member `by` refuses this process: it saw a later start of this node, or another process.
   */
  onOutdated(by: string): void;
  /** Why `nodeId` may not connect to this cluster (it was removed from it), or null. */
  refusalFor(nodeId: string): string | null;
  /** A node asks to become a member, or a member announces its address. Never rejects. */
  onJoin(applicant: JoinRequest): Promise<JoinAnswer>;
}

/** A node that wants to become a member. */
export interface Candidate {
  readonly nodeId: string;
  readonly name: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
}

/** A request of a candidate to join. */
export interface JoinRequest extends Candidate {
  /** The cluster of its data; empty for a node without data. */
  readonly clusterId: string;
}

/** Rounds are ordered by their number, then by the node that started them. */
export interface BootstrapRound {
  readonly number: number;
  /** The id of the node that started it; empty before the first round. */
  readonly by: string;
}

/**
 * A request from one node without data to another for its vote on which node creates the cluster.
 */
export interface BootstrapRequest {
  readonly round: BootstrapRound;
  /** The id of the proposed creator of the cluster; null requests only a promise. */
  readonly creator: string | null;
}

/** The promise and the accepted value of a node after a request. */
export interface BootstrapVote {
  readonly nodeId: string;
  readonly promised: BootstrapRound;
  readonly accepted: { readonly round: BootstrapRound; readonly creator: string } | null;
}

/** A membership change by an administrator; `node` is a node id. */
export type MembershipChange = {
  /** The user who requests it; absent when unknown. */
  readonly actor?: Actor | undefined;
} & (
  | { readonly op: 'remove'; readonly node: string }
  /** Null: the leader chooses. */
  | { readonly op: 'transfer'; readonly node: string | null }
);

/** The result of a membership change. */
export interface MembershipAnswer {
  /**
   * `retry`: not now. `refused`: not with these arguments. `unknown`: the change may have been
   * made.
   */
  readonly code: 'ok' | 'retry' | 'refused' | 'unknown';
  readonly message: string;
}

export type JoinAnswer =
  | { readonly ok: true; readonly clusterId: string }
  /**
   * `retry`: the candidate is acceptable, but the cluster cannot admit it now. `superseded`: its
   * cluster was recovered elsewhere, and continues without its data.
   */
  | {
      readonly ok: false;
      readonly code: 'retry' | 'refused' | 'superseded';
      readonly message: string;
    };

/** The data of the status page. */
export interface PageFacts {
  readonly view: View;
  readonly status: NodeStatus;
  readonly isReady: boolean;
  readonly monitors: readonly MonitorReport[];
  /** Epoch milliseconds. */
  readonly now: number;
  /** False when the user has stopped the automatic refresh of the page. */
  readonly refreshes: boolean;
}

/** A file of the web interface, as it is sent. */
export interface WebFile {
  /** Its media type. */
  readonly type: string;
  readonly body: Uint8Array<ArrayBuffer>;
  /** The same, compressed; null when compression does not make it smaller. */
  readonly gzip: Uint8Array<ArrayBuffer> | null;
  readonly brotli: Uint8Array<ArrayBuffer> | null;
}

export interface WebApp {
  /** The document for `/`, and the one for `/ui/`, which has relative links for that path. */
  readonly root: WebFile;
  readonly index: WebFile;
  /** By name; the content behind a name never changes. */
  readonly assets: ReadonlyMap<string, WebFile>;
}

export interface StatusPage {
  /**
   * A whole HTML document; its links are relative. Created in steps, because it reads the whole
   * state.
   */
  readonly html: (facts: PageFacts) => Steps<string>;
  /** Files that the document names, by name. */
  readonly assets: Readonly<Record<string, { readonly type: string; readonly body: string }>>;
}
