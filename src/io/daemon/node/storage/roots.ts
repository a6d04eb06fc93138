/**
 * Checks that the members computed the same state: at the same index, all must have the same root hash.
 *
 * A node stops if more of the reported roots contradict its root than confirm it. In a tie, as between two members, the
 * node stops if the leader's root differs.
 */

/**
 * Thrown when this node's state differs from the state of the other members. The node must stop, and must never lead.
 */
export class StateDiffers extends Error {
  readonly code = 'state-differs';
}

interface Roots {
  readonly own: string;
  readonly others: Map<string, string>;
}

/**
 * How many snapshot indexes are remembered. A few are enough, because members take their snapshots at about the same
 * time.
 */
const INDEXES_MAX = 16;

export class RootComparison {
  readonly #byIndex = new Map<number, Roots>();
  /** The roots that other members sent for indexes that this node has not reached yet. */
  readonly #early = new Map<number, Map<string, string>>();

  /** Records this node's root at `index`. Returns an error message if this node must stop, otherwise null. */
  own(index: number, root: string, leader: string | null): string | null {
    const others = this.#early.get(index) ?? new Map<string, string>();
    this.#early.delete(index);
    this.#byIndex.set(index, { own: root, others });
    trim(this.#byIndex);
    return this.#compare(index, leader);
  }

  /** Records another member's root at `index`. Returns an error message if this node must stop, otherwise null. */
  other(node: string, index: number, root: string, leader: string | null): string | null {
    const known = this.#byIndex.get(index);
    if (known === undefined) {
      const early = this.#early.get(index) ?? new Map<string, string>();
      this.#early.set(index, early.set(node, root));
      trim(this.#early);
      return null;
    }
    known.others.set(node, root);
    return this.#compare(index, leader);
  }

  #compare(index: number, leader: string | null): string | null {
    const roots = this.#byIndex.get(index);
    if (roots === undefined) return null;
    const { own, others } = roots;
    const different = [...others].filter(([, root]) => root !== own);
    const [first] = different;
    if (first === undefined) return null;
    const agreeing = others.size - different.length + 1;
    const against = different.filter(([, root]) => root === first[1]).length;
    const leaderDiffers = different.some(([node]) => node === leader);
    if (against < agreeing || (against === agreeing && !leaderDiffers)) return null;
    return (
      `the state of this node at index ${index} has the root ${own}, but ` +
      `${different.map(([node, root]) => `${node} has ${root}`).join(' and ')}. ` +
      'The same log must give the same state. This node stops: keep its data directory for ' +
      'inspection, and let it join again with an empty one.'
    );
  }
}

function trim(map: Map<number, unknown>): void {
  for (const index of map.keys()) {
    if (map.size <= INDEXES_MAX) return;
    map.delete(index);
  }
}
