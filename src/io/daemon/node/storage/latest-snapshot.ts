/**
 * Tracks this node's latest snapshot, and checks that the other members computed the same state.
 *
 * The Raft core may drop only the entries before the second newest snapshot, so that a member that is slightly behind
 * still gets entries. For a limited time, it also keeps the entries that an absent member lacks. A member that installs a
 * snapshot loses its own log, so a rolling reboot could otherwise delete the log on every member.
 *
 * The root hash of each snapshot is sent to every member, and a node whose state differs from the others stops.
 */

import type { Clock } from '#base/ports/system.ts';
import type { Input, NodeId } from '#raft/types.ts';
import type { Frame } from '../consensus/wire.ts';
import { RootComparison, StateDiffers } from './roots.ts';

export interface LatestSnapshotModules {
  readonly clock: Clock;
  /** See `NodeOptions.catchUpMs`. */
  readonly catchUpMs: number;
  readonly step: (input: Input) => void;
  readonly others: () => readonly NodeId[];
  readonly leader: () => NodeId | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly onFailure: (error: Error) => void;
}

/**
 * Limits the entries that are kept for an absent member. If the member becomes the leader, it notifies nobody until it has
 * folded these entries. The limits are checked only at each snapshot, so the entries of up to two more intervals between
 * snapshots may be kept. A member that lacks older entries gets a snapshot.
 */
const CATCH_UP_MAX = { entries: 10_000, readings: 3_000_000 } as const;

/** A snapshot of this node, with its monotonic time and the number of readings that this process had folded by then. */
type Recent = Readonly<Record<'index' | 'atMs' | 'readings', number>>;

export class LatestSnapshot {
  readonly #modules: LatestSnapshotModules;
  readonly #roots = new RootComparison();
  /** The index of the last snapshot that each other member has reported. That member has all entries up to there. */
  readonly #reported = new Map<NodeId, number>();
  /** The snapshots that are within the limits of a catch-up, oldest first. */
  #recent: readonly Recent[] = [];
  /** Entries up to this index are not kept for an absent member. */
  #givenUpIndex = 0;
  #newest: { readonly index: number; readonly root: string };

  constructor(
    newest: { readonly index: number; readonly root: string },
    modules: LatestSnapshotModules,
  ) {
    this.#newest = newest;
    this.#modules = modules;
  }

  /** The newest snapshot. The index is 0 and the root is empty if there is none. */
  get newest(): { readonly index: number; readonly root: string } {
    return this.#newest;
  }

  /** Called when a snapshot from the leader was installed. The log now begins after it. */
  installed(index: number, root: string): void {
    this.#newest = { index, root };
  }

  /** Called when the snapshot at `index` cannot be sent. Raft offers a newer snapshot only once it has compacted past it. */
  unreadable(index: number): void {
    this.#givenUpIndex = Math.max(this.#givenUpIndex, index + 1);
  }

  taken(index: number, root: string, readings: number): void {
    const { clock, leader, others, send, step } = this.#modules;
    const olderIndex = this.#newest.index;
    this.#newest = { index, root };
    // Report this index as applied first. The core normally learns of applied entries one group at a time, and the rest
    // of this group may still be folding.
    step({ type: 'applied', index });
    step({ type: 'snapshotTaken', index });
    this.#addRecent({ index, readings, atMs: clock.monotonicMs() });
    // Compact only up to the previous snapshot, so that members that are slightly behind get entries instead of the
    // whole state.
    const compacted = Math.min(olderIndex, Math.max(this.#givenUpIndex, this.#reportedByAll()));
    if (compacted > 0) step({ type: 'compacted', index: compacted });
    for (const to of others()) send(to, { kind: 'root', index, root });
    this.#failOn(this.#roots.own(index, root, leader()));
  }

  /** Compares the root of another member's snapshot at `index` with this node's root. */
  onRoot(from: NodeId, index: number, root: string): void {
    this.#reported.set(from, index);
    this.#failOn(this.#roots.other(from, index, root, this.#modules.leader()));
  }

  /** Adds a snapshot to the recent snapshots, and gives up the entries before each snapshot that is too far behind it. */
  #addRecent(newest: Recent): void {
    const all = [...this.#recent, newest];
    this.#recent = all.filter(
      ({ atMs, index, readings }) =>
        newest.atMs - atMs < this.#modules.catchUpMs &&
        newest.index - index < CATCH_UP_MAX.entries &&
        newest.readings - readings < CATCH_UP_MAX.readings,
    );
    const expired = all[all.length - this.#recent.length - 1];
    this.#givenUpIndex = Math.max(this.#givenUpIndex, expired?.index ?? 0);
  }

  /** Returns the index up to which every other member is known to have the log, and forgets removed members. */
  #reportedByAll(): number {
    const others = this.#modules.others();
    for (const id of this.#reported.keys()) if (!others.includes(id)) this.#reported.delete(id);
    return Math.min(...others.map((id) => this.#reported.get(id) ?? 0));
  }

  #failOn(problem: string | null): void {
    if (problem !== null) this.#modules.onFailure(new StateDiffers(problem));
  }
}
