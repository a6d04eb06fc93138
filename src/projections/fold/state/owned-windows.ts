/**
 * Knows which windows the fold may change in place, and can undo these changes while their entry is incomplete.
 *
 * A row of `tracks` is *owned* if a reading has copied its samples since the state was last kept. No kept state has these
 * samples, so the next reading need not copy them. An earlier state that was not kept then sees the new point too.
 * Any write of the row ends its ownership, and so does a new configuration or reducer version.
 */

import type { State } from './state.ts';
import { changedPages, rowAt } from './store/paged-table.ts';
import type { Track } from './tables/conditions.ts';

type Samples = Track['samples'];

/**
 * Limits the changes in place of one entry, because they are undone without yielding to the event loop. Each change counts
 * as the length of its samples plus `UNDO_COST`. That allows 40,000 changes of `avg(series, 5m)`, or 9,000 of the longest
 * windows. Further readings copy their windows.
 */
export const UNDO_WORK_MAX = 8_388_608;
const UNDO_COST = 128;

/** A saved change consists of the front and the tail of the samples, followed by four numbers that describe it. */
const DESCRIPTION_LENGTH = 4;

export class OwnedWindows {
  /** By the id of each owned row, what `sources/steps/in-place.ts` knows about that row. */
  readonly #rows: (object | undefined)[] = [];
  /** The changes of the current entry, oldest first, and the number of items that they use. */
  #saved = new Float64Array(0);
  #savedLength = 0;
  /** The samples of each saved change. */
  readonly #changed: Samples[] = [];
  #work = 0;

  get(id: number): object | undefined {
    return id >= 0 && id < this.#rows.length ? this.#rows[id] : undefined;
  }

  set(id: number, row: object): void {
    // V8 would turn a list with large holes into a slow dictionary.
    while (this.#rows.length < id) this.#rows.push(undefined);
    this.#rows[id] = row;
  }

  delete(id: number): void {
    if (id < this.#rows.length) this.#rows[id] = undefined;
  }

  clear(): void {
    this.#rows.length = 0;
  }

  /**
   * Call this before appending a point in place to samples of the series `id`. The change may also rewrite or resize the
   * first `frontLength` numbers, and rewrite the last `tailLength` numbers. Returns false if the samples must be copied.
   */
  save(id: number, samples: Samples, frontLength: number, tailLength: number): boolean {
    const { length } = samples;
    if ((this.#work += length + UNDO_COST) > UNDO_WORK_MAX) return false;
    const front = Math.min(frontLength, length);
    const tail = Math.min(tailLength, length - front);
    let at = this.#savedLength;
    this.#savedLength += front + tail + DESCRIPTION_LENGTH;
    if (this.#savedLength > this.#saved.length) {
      const larger = new Float64Array(2 * this.#savedLength);
      larger.set(this.#saved);
      this.#saved = larger;
    }
    const saved = this.#saved;
    for (let i = 0; i < front; i++) saved[at++] = samples[i] as number;
    for (let i = length - tail; i < length; i++) saved[at++] = samples[i] as number;
    saved[at++] = id;
    saved[at++] = length;
    saved[at++] = front;
    saved[at] = tail;
    this.#changed.push(samples);
    return true;
  }

  /** Makes the changes of the current entry final. */
  complete(): void {
    this.#savedLength = 0;
    this.#changed.length = 0;
    this.#work = 0;
  }

  /**
   * Takes the state before the current entry, and returns it without the points that the entry has added in place. The
   * entry keeps the changed samples, so its fold can continue.
   */
  undo(state: State): State {
    if (this.#changed.length === 0) return state;
    const restored = new Map<Samples, Samples>();
    const ids = new Set<number>();
    let end = this.#savedLength;
    for (const changed of this.#changed.toReversed()) {
      end -= DESCRIPTION_LENGTH;
      const [id = 0, length = 0, front = 0, tail = 0] = this.#saved.subarray(end);
      end -= front + tail;
      const later = restored.get(changed) ?? changed;
      // Without the appended point, the samples end where they ended before.
      const shift = later.length - 2 - length;
      const earlier: number[] = [];
      for (let i = 0; i < front; i++) earlier.push(this.#saved[end + i] as number);
      for (let i = front; i < length - tail; i++) earlier.push(later[i + shift] as number);
      for (let i = 0; i < tail; i++) earlier.push(this.#saved[end + front + i] as number);
      restored.set(changed, earlier);
      ids.add(id);
    }
    this.complete();
    const rows = ids.values().map((id) => {
      const tracks = rowAt(state.tracks, id)?.map((track) => {
        // A list that has grown keeps unused capacity, so copy it.
        return { ...track, samples: restored.get(track.samples)?.slice() ?? track.samples };
      });
      return [id, tracks ?? null] as const;
    });
    return { ...state, tracks: changedPages(state.tracks, rows) };
  }
}
