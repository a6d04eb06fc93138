/** The node as adapters call it, and the events that it reports to them. */

import type { Actor } from '../../commands/actor.ts';
import type { Admin } from '../../commands/admin.ts';
import type { Batch } from '../../commands/command.ts';
import type { State } from '../../projections/state.ts';
import type { Transition } from '../../projections/transitions.ts';
import type { Effect } from '../../raft/types.ts';
import type { Ingest, Proposed } from './ingest.ts';
import type { MembershipAnswer, MembershipChange } from './membership.ts';
import type { SnapshotWritten } from './snapshots.ts';
import type { NodeStatus, TransferReason } from './status.ts';
import type { PeerAddress } from './transport.ts';

/** The state as of one index. */
export interface View {
  readonly state: State;
  readonly index: number;
  readonly term: number;
  /** The time of the entry at `index`. */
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
  /**
   * Waits until {@link view} has every entry that was committed before this call, and then resolves to null.
   * Without a leader, or on a member that is far behind, it resolves to the reason after some seconds.
   */
  linearizableRead(): Promise<Extract<Proposed, { readonly ok: false }> | null>;
  status(): NodeStatus;
  /**
   * True when a leader is known and this node has applied all entries that were committed when it
   * started.
   */
  ready(): boolean;
  /** Why the next member may not be stopped yet, for `/-/ready`; null when it may. */
  unreadiness(): string | null;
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
  /** Switches to the highest reducer version that all members run. Never rejects. */
  finalizeUpgrade(actor?: Actor): Promise<MembershipAnswer>;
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
  /** A decision of this node omitted this many alerts because of a limit. */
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
