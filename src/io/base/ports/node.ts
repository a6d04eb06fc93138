/** Declares the interface through which adapters call the node, and the events that the node reports to them. */

import type { Actor } from '#commands/actor.ts';
import type { Admin } from '#commands/cluster/admin.ts';
import type { Batch } from '#commands/command.ts';
import type { Effect } from '#raft/types.ts';
import type { KeptState, State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import type { PagingCopy } from './alone.ts';
import type { Ingest, Proposed } from './ingest.ts';
import type { MembershipAnswer, MembershipChange } from './membership.ts';
import type { SnapshotWritten } from './snapshots.ts';
import type { NodeStatus, TransferReason } from './status.ts';
import type { PeerAddress } from './transport.ts';
import type { Trouble } from './troubles.ts';

/** The state as of one log index. */
export interface View {
  readonly state: State;
  readonly index: number;
  readonly term: number;
  /** The log time of the entry at `index`. */
  readonly at: number;
}

/** A view whose state no later entry changes. */
export interface KeptView extends View {
  readonly state: KeptState;
}

/** The current log time. All times in the state are compared with it. */
export interface LogTime {
  /** Epoch milliseconds. Never earlier than the time of the last applied entry. */
  readonly at: number;
  /** How far the believed wall clock is ahead of log time. */
  readonly offsetMs: number;
}

/** The node as the HTTP server and the metrics see it. */
export interface NodeHandle extends Ingest {
  /**
   * If the node refuses all input for lack of memory, counts `count` items as refused and returns the reason. Otherwise
   * returns null.
   */
  shed(count: number): string | null;
  view(): View;
  /** Like {@link view}, for a caller that stores the state or folds on from it. Each window is then copied once. */
  keptView(): KeptView;
  /**
   * Waits until {@link view} has every entry that was committed before this call, and then resolves to null. If there
   * is no leader, or this member is far behind, it resolves to the reason after a few seconds.
   */
  linearizableRead(): Promise<Extract<Proposed, { readonly ok: false }> | null>;
  status(): NodeStatus;
  /**
   * Whether a leader is known, and this node has applied all entries that were committed when it learned of that
   * leader.
   */
  ready(): boolean;
  /** Returns why `/-/ready` fails, or null if this node is ready and a rolling update may stop the next member. */
  unreadiness(): string | null;
  /**
   * Returns the troubles of this node with its cluster. The kinds `no-leader` and `removed` mean that the node has no
   * way to the log.
   */
  troubles(): readonly Trouble[];
  /** Returns the copy of the state from which this member pages while it is alone. Otherwise returns null. */
  pagingCopy?(): PagingCopy | null;
  /** Whether this node leads and has applied all entries committed before its term. */
  isServing(): boolean;
  /** Returns the current log time, and its offset from the wall clock that clients use. */
  time(): LogTime;
  /**
   * Believes this node's wall clock immediately, on behalf of `actor`. Returns how far that clock is ahead of log time.
   */
  acceptClock(actor?: Actor): number;
  /**
   * Writes an audit record of an administrator's request to the log, without waiting. If that fails, a warning is
   * logged.
   */
  record(request: Omit<Admin, 'kind'>): void;
  /** Changes the members of the cluster. A follower forwards the change to the leader. Never rejects. */
  changeMembership(change: MembershipChange): Promise<MembershipAnswer>;
  /** Switches to the highest reducer version that all members support. Never rejects. */
  finalizeUpgrade(actor?: Actor): Promise<MembershipAnswer>;
  /**
   * Calls `listener` after each group of applied entries, and when the member begins or stops to page alone. The returned
   * function ends that.
   */
  onApplied(listener: AppliedListener): () => void;
}

export type AppliedListener = (view: View, applied: AppliedTransitions) => void;

/** The transitions of a group of entries: the first few, and how many more were omitted. */
export interface AppliedTransitions {
  readonly transitions: readonly AppliedTransition[];
  readonly omitted: number;
}

export interface AppliedTransition {
  readonly index: number;
  readonly term: number;
  readonly at: number;
  readonly transition: Transition;
}

/** An applied entry with the transitions that it caused. */
export interface AppliedEntry {
  readonly index: number;
  readonly batch: Batch;
  readonly transitions: readonly Transition[];
}

export interface FoldedEntry extends AppliedEntry {
  readonly term: number;
  readonly before: State;
  readonly after: State;
}

/** Follows every step of the node's fold, in the order of the log. Must not throw and must not wait. */
export interface FoldFollower {
  /** Called for an entry with commands. `seriesId` returns the id of a series in the newest state, or -1. */
  folded(entry: FoldedEntry, seriesId: (name: string) => number): void;
  /** Called for an entry that concerns only Raft. */
  skipped(index: number): void;
  /** Called when the state is freed or replaced for a snapshot. The fold continues after `position`. */
  replaced(position: Omit<View, 'state'>): void;
}

/** The limits under which a node refuses input: four configuration keys, and the memory of the process. */
export type StateLimitName = 'max_series' | 'max_alerts' | 'max_silences' | 'max_open' | 'memory';

/** Receives events of the node, for metrics and logs. Must not throw and must not wait. */
export interface NodeObserver {
  /** Called when an entry became durable on this node, `seconds` after it was passed to the log. */
  appended(seconds: number): void;
  /** Called after an entry was folded. `before` is the state before the entry. */
  applied(entry: AppliedEntry, before?: State): void;
  readonly follower?: FoldFollower;
  snapshotTaken(written: SnapshotWritten): void;
  /** Called at every tick with the delay of the event loop in milliseconds. */
  ticked?(lateMs: number): void;
  /** Called with each effect of the Raft core, before the node performs it. */
  carriedOut?(effect: Effect): void;
  /**
   * Called when a limit refused `count` new series, alerts or silences. For `memory`, `count` may be any kind of input.
   */
  refused?(limit: StateLimitName, count: number): void;
  /** Called when this node has answered the refreshes of `count` alerts from memory. */
  remembered?(count: number): void;
  /** Called when a decision of this node omitted `count` alerts because of a limit. */
  omitted?(limit: 'group-size', count: number): void;
  /** Called when this node starts to transfer leadership because it is unfit to lead. */
  transferring?(reason: TransferReason): void;
  /**
   * Called with the other members and their addresses at startup, and again after each change. An unknown address is
   * empty. It is not called while the node has no Raft configuration, or may have lost the newest. Store the list
   * outside the log: after damage to the log, it shows whether other members can restore the data.
   */
  membersChanged?(others: readonly PeerAddress[]): void;
}
