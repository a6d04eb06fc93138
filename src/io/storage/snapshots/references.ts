/** Counts in memory how many snapshots use each chunk. */

interface Use {
  readonly hash: string;
  count: number;
}

/** A user of chunks: a snapshot by its index, or the snapshot that is being received. */
export type User = number | 'incoming';

export class ChunkReferences {
  readonly #uses = new Map<string, Use>();
  /** The chunks of each user. Users of the same chunk share one object, to save memory. */
  readonly #users = new Map<User, readonly Use[]>();

  /** Returns the indexes of the snapshots, newest first. */
  indexes(): readonly number[] {
    return [...this.#users.keys()].filter((user) => user !== 'incoming').sort((a, b) => b - a);
  }

  has(hash: string): boolean {
    return this.#uses.has(hash);
  }

  /** Replaces the chunks of `user`. Returns the hashes of the chunks that are now unused. */
  set(user: User, hashes: Iterable<string>): readonly string[] {
    const uses = [...new Set(hashes)].map((hash) => this.#use(hash));
    for (const use of uses) use.count++;
    const freed = this.remove(user);
    this.#users.set(user, uses);
    return freed;
  }

  /** Removes `user`. Returns the hashes of the chunks that are now unused. */
  remove(user: User): readonly string[] {
    const freed: string[] = [];
    for (const use of this.#users.get(user) ?? []) {
      use.count--;
      if (use.count > 0) continue;
      this.#uses.delete(use.hash);
      freed.push(use.hash);
    }
    this.#users.delete(user);
    return freed;
  }

  #use(hash: string): Use {
    const known = this.#uses.get(hash);
    if (known !== undefined) return known;
    const use = { hash, count: 0 };
    this.#uses.set(hash, use);
    return use;
  }
}
