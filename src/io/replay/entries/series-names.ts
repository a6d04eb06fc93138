/**
 * Finds the name of the series of a reading that carries only an id, as a rule without folding the log.
 *
 * Ids are reused, but within one generation (see `series-ids.ts`) an id has at most one name. So any state, earlier or
 * later than the reading, proves the name if the id has not been freed between that state and the reading's generation.
 * Only if neither neighbouring snapshot proves the name, the log is folded from the earlier snapshot.
 */

import { seriesGenerationOf } from '../../../projections/fold/sources/series/series-ids.ts';
import type { KeptState, State } from '../../../projections/fold/state/state.ts';
import { rowAt } from '../../../projections/fold/state/store/paged-table.ts';
import type { TableName } from '../../../projections/fold/state/tables.ts';
import { PageHashes } from '../../storage/snapshots/root.ts';
import { Fold } from '../recording/fold.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';

const TABLES: readonly TableName[] = ['series', 'generations', 'facts'];

export class SeriesNames {
  /** Descriptions of the snapshots that could not be loaded. */
  readonly damages = new Set<string>();
  readonly #recording: Recording;
  readonly #isWanted: (name: string) => boolean;
  /** The name of each id in `#generation` that was looked up; null if its series is not wanted. */
  #names: (string | null | undefined)[] = [];
  #generation = 0;
  /** The tables of the two snapshots that were loaded last, by index. Null stands for a damaged snapshot. */
  readonly #snapshots = new Map<number, State | null>();
  /** The fold that follows the reader on demand. `base` is the index of the snapshot before the reader. */
  #follower: (Follower & { readonly base: number }) | null = null;

  constructor(recording: Recording, isWanted: (name: string) => boolean) {
    this.#recording = recording;
    this.#isWanted = isWanted;
  }

  /** Returns the results of {@link find} in a generation, by id. The caller needs no `await` for these ids. */
  known(generation: number): readonly (string | null | undefined)[] {
    if (generation !== this.#generation) [this.#generation, this.#names] = [generation, []];
    return this.#names;
  }

  /**
   * Returns the name of an id in the entry `index`. Returns null if the series is not wanted, and undefined if the name
   * cannot be known. Call it in the order of the log.
   */
  async find(id: number, generation: number, index: number): Promise<string | null | undefined> {
    const name = this.#proven(id, generation) ?? (await this.#search(id, generation, index));
    if (name === undefined) return undefined;
    this.known(generation);
    // An array that is filled far beyond its end becomes a slow dictionary.
    while (this.#names.length < id && name !== null) this.#names.push(undefined);
    return (this.#names[id] = name !== null && this.#isWanted(name) ? name : null);
  }

  #proven(id: number, generation: number): string | undefined {
    for (const state of this.#snapshots.values()) {
      if (state === null || seriesGenerationOf(state.facts) < generation) continue;
      const name = nameIn(state, id, generation);
      if (name !== undefined) return name;
    }
    return undefined;
  }

  /** Returns null if the fold has ignored the reading, because its series was forgotten while it was on its way. */
  async #search(id: number, generation: number, index: number): Promise<string | null | undefined> {
    const { manifests } = this.#recording;
    const earlier = manifests.filter((each) => each.index < index);
    const neighbours = [manifests[earlier.length], earlier.at(-1)].filter((each) => !!each);
    for (const manifest of neighbours) {
      if (this.#snapshots.has(manifest.index)) continue;
      for (const held of this.#snapshots.keys())
        if (!neighbours.some((each) => each.index === held)) this.#snapshots.delete(held);
      this.#snapshots.set(manifest.index, await this.#load(manifest, TABLES));
      const name = this.#proven(id, generation);
      if (name !== undefined) return name;
    }
    const base = earlier.at(-1)?.index ?? 0;
    if (this.#follower?.base !== base) this.#follower = { base, ...(await this.#follow(earlier)) };
    const state = await stateBefore(this.#follower, index);
    return state === null ? undefined : (nameIn(state, id, generation) ?? null);
  }

  /** Starts a fold at the newest of these snapshots that is intact, or else at the first entry. */
  async #follow(manifests: readonly ManifestHead[]): Promise<Follower> {
    const fold = new Fold();
    for (const manifest of manifests.toReversed()) {
      const state = await this.#load(manifest, null);
      if (state === null) continue;
      fold.resumeFrom(manifest.index, state);
      break;
    }
    return { fold, items: this.#recording.read({ from: fold.nextIndex }) };
  }

  async #load(
    manifest: ManifestHead,
    tables: readonly TableName[] | null,
  ): Promise<KeptState | null> {
    const state = await recordedState(this.#recording, manifest, new PageHashes(), tables);
    if (typeof state !== 'string') return state;
    this.damages.add(state);
    return null;
  }
}

interface Follower {
  readonly fold: Fold;
  /** The entries that the fold has not seen yet. */
  readonly items: ReturnType<Recording['read']>;
}

/** Folds up to the entry `index`, and returns the state before it. Returns null if an entry is missing or unreadable. */
async function stateBefore({ fold, items }: Follower, index: number): Promise<State | null> {
  while (fold.state !== null && fold.nextIndex < index) {
    const { done, value: item } = await items.next();
    if (!done && item.kind !== 'entry') continue;
    if (done || item.kind !== 'entry' || item.entry.index !== fold.nextIndex)
      fold.invalidate(index);
    else {
      try {
        fold.entry(item.entry);
      } catch {
        // The fold has marked its state as unknown.
      }
    }
  }
  return fold.state;
}

/** Returns the name of an id in a state, unless the id was freed after `generation`. */
function nameIn(state: State, id: number, generation: number): string | undefined {
  return (rowAt(state.generations, id) ?? 0) > generation ? undefined : rowAt(state.series, id);
}
