/**
 * Tracks this node's latest snapshot, and checks that the other members computed the same state.
 *
 * The Raft core may drop only the entries before the second newest snapshot, so that a member that is slightly behind
 * still gets entries. The root hash of each snapshot is sent to every member, and a node whose state differs from the
 * others stops.
 */

import type { Input, NodeId } from '../../../../raft/types.ts';
import type { Frame } from '../consensus/wire.ts';
import { RootComparison, StateDiffers } from './roots.ts';

export interface LatestSnapshotModules {
  readonly step: (input: Input) => void;
  readonly others: () => readonly NodeId[];
  readonly leader: () => NodeId | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly onFailure: (error: Error) => void;
}

export class LatestSnapshot {
  readonly #modules: LatestSnapshotModules;
  readonly #roots = new RootComparison();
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

  taken(index: number, root: string): void {
    const { leader, others, send, step } = this.#modules;
    const olderIndex = this.#newest.index;
    this.#newest = { index, root };
    // Report this index as applied first. The core normally learns of applied entries one group at a time, and the rest
    // of this group may still be folding.
    step({ type: 'applied', index });
    step({ type: 'snapshotTaken', index });
    // Compact only up to the previous snapshot, so that members that are slightly behind get entries instead of the
    // whole state.
    if (olderIndex > 0) step({ type: 'compacted', index: olderIndex });
    for (const to of others()) send(to, { kind: 'root', index, root });
    this.#failOn(this.#roots.own(index, root, leader()));
  }

  /** Compares the root of another member's snapshot at `index` with this node's root. */
  onRoot(from: NodeId, index: number, root: string): void {
    this.#failOn(this.#roots.other(from, index, root, this.#modules.leader()));
  }

  #failOn(problem: string | null): void {
    if (problem !== null) this.#modules.onFailure(new StateDiffers(problem));
  }
}
