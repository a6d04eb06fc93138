/**
 * Finds the name of the series of a reading that carries only an id, as a rule without folding the log.
 *
 * Ids are reused, but within one generation (see `series-ids.ts`) an id has at most one name. So any state, earlier or
 * later than the reading, proves the name if the id has not been freed between that state and the reading's generation.
 * Only if neither neighbouring snapshot proves the name, the log is folded from the earlier snapshot.
 */

import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import type { SeriesOfSegment } from '#log/by-series/select.ts';
import type { KeptState, State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { TableName } from '#state/tables.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import { Fold } from '../recording/fold.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';

const TABLES: readonly TableName[] = ['series', 'generations', 'facts'];

/** For each id: the name of a wanted series, null for an unwanted series, or undefined if the id was not looked up. */
export type WantedNames = readonly (string | null | undefined)[];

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
  known(generation: number): WantedNames {
    if (generation !== this.#generation) [this.#generation, this.#names] = [generation, []];
    return this.#names;
  }

  /**
   * Returns the name of an id in the entry `index`. Returns null if the series is not wanted, and undefined if the name
   * cannot be known. Call it in the order of the log.
   */
  async find(id: number, generation: number, index: number): Promise<string | null | undefined> {
    const generations = { min: generation, max: generation };
    const name = this.#proven(id, generations) ?? (await this.#search(id, generation, index));
    return name === undefined ? undefined : this.#remember(id, generation, name);
  }

  /**
   * Returns the ids of a segment whose readings may be wanted. It leaves out an id only if a snapshot proves that the id
   * belongs to an unwanted series throughout the segment. {@link find} decides about the other ids.
   */
  async candidates({ generations, ids, lastIndex }: SeriesOfSegment): Promise<readonly number[]> {
    const isOneGeneration = generations.min === generations.max;
    const known = isOneGeneration ? this.known(generations.min) : [];
    const neighbours = this.#neighboursOf(lastIndex);
    const wanted: number[] = [];
    /** Adds the id to `wanted` if its series is wanted. Returns true if no loaded snapshot proves its name. */
    const staysUnproven = (id: number): boolean => {
      const name = known[id] ?? this.#proven(id, generations);
      if (name === undefined) return true;
      const isWanted = isOneGeneration
        ? this.#remember(id, generations.min, name) !== null
        : this.#isWanted(name);
      if (isWanted) wanted.push(id);
      return false;
    };
    let unproven = withoutUnwanted(ids, known).filter(staysUnproven);
    for (const manifest of neighbours) {
      if (unproven.length === 0) break;
      await this.#hold(manifest, neighbours);
      unproven = unproven.filter(staysUnproven);
    }
    return wanted.concat(unproven);
  }

  /** Adds a name to {@link known}. Returns the name, or null if the series is not wanted. */
  #remember(id: number, generation: number, name: string | null): string | null {
    this.known(generation);
    // An array that is filled far beyond its end becomes a slow dictionary.
    while (this.#names.length < id && name !== null) this.#names.push(undefined);
    return (this.#names[id] = name !== null && this.#isWanted(name) ? name : null);
  }

  /** Returns the name that an id had in all these generations, if a loaded snapshot proves it. */
  #proven(id: number, { max, min }: SeriesOfSegment['generations']): string | undefined {
    for (const state of this.#snapshots.values()) {
      if (state === null || seriesGenerationOf(state.facts) < max) continue;
      const name = nameIn(state, id, min);
      if (name !== undefined) return name;
    }
    return undefined;
  }

  /** Returns the snapshot at or after the entry `index`, and then the snapshot before it, as far as they exist. */
  #neighboursOf(index: number): readonly ManifestHead[] {
    const { manifests } = this.#recording;
    const before = manifests.findLastIndex((each) => each.index < index);
    return [manifests[before + 1], manifests[before]].filter((each) => !!each);
  }

  /** Loads the tables of one of the `neighbours`, unless they are loaded. It drops the tables of all other snapshots. */
  async #hold(manifest: ManifestHead, neighbours: readonly ManifestHead[]): Promise<void> {
    if (this.#snapshots.has(manifest.index)) return;
    for (const held of this.#snapshots.keys())
      if (!neighbours.some((each) => each.index === held)) this.#snapshots.delete(held);
    this.#snapshots.set(manifest.index, await this.#load(manifest, TABLES));
  }

  /** Returns null if the fold has ignored the reading, because its series was forgotten while it was on its way. */
  async #search(id: number, generation: number, index: number): Promise<string | null | undefined> {
    const neighbours = this.#neighboursOf(index);
    for (const manifest of neighbours) {
      await this.#hold(manifest, neighbours);
      const name = this.#proven(id, { min: generation, max: generation });
      if (name !== undefined) return name;
    }
    const earlier = this.#recording.manifests.filter((each) => each.index < index);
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

/** Returns the ids of series, apart from the ids that `known` has as unwanted. It runs over all ids of each segment. */
function withoutUnwanted(ids: Int32Array, known: WantedNames): number[] {
  const left: number[] = [];
  for (let i = 0; i < ids.length; i++) {
    const id = ids[i] as number;
    if (id >= 0 && known[id] !== null) left.push(id);
  }
  return left;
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
