/**
 * Translates the series ids in recorded commands to the ids of the second fold. The same series name may have a
 * different id in each fold.
 *
 * A reading applies to the same series name in both folds. If its id was freed before the reading was folded, it
 * applies to no series in either fold.
 */

import { timesAt, type Observe } from '#commands/input/observe.ts';
import type { ForgetSeries } from '#commands/input/series.ts';
import type { Projection } from '#fold/projection.ts';
import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';

/** `a` is the recorded state before the command, and `b` is the second fold. */
interface Sides {
  readonly a: State;
  readonly b: Projection;
}

export class SeriesNames {
  /** For each recorded id, 1 plus the id in the second fold; 0 if it has not been looked up yet. */
  #ids = new Int32Array(1_024);
  /**
   * The generations of both folds for which `#ids` is valid. A new generation clears it, because the id of a forgotten
   * series is reused.
   */
  #ofA = 0;
  #ofB = 0;

  /** Returns the readings with the ids of the second fold. Returns the same command if no id changes. */
  observe(command: Observe, sides: Sides): Observe {
    const { a, b } = sides;
    const { generation = 0, ids } = command;
    const ofA = seriesGenerationOf(a.facts);
    const ofB = seriesGenerationOf(b.state.facts);
    if (ofA !== this.#ofA || ofB !== this.#ofB) this.#ids.fill(0);
    [this.#ofA, this.#ofB] = [ofA, ofB];
    if (generation !== ofA || ofA !== ofB) return this.#translate(command, sides);
    for (let i = 0; i < ids.length; i++) {
      const id = ids[i] as number;
      if (id < 0 || this.#ids[id] === id + 1) continue;
      if (this.#idOf(id, sides) !== id) return this.#translate(command, sides);
    }
    return command;
  }

  /** Returns the command that forgets the same series in the second fold. */
  forget(command: ForgetSeries, sides: Sides): ForgetSeries {
    const { byHand } = command;
    if (byHand !== undefined) {
      const { a, b } = sides;
      const ids = command.ids
        .filter((id) => (rowAt(a.generations, id) ?? 0) <= byHand.generation)
        .map((id) => b.seriesId(rowAt(a.series, id) ?? ''))
        .filter((id) => id >= 0);
      const generation = seriesGenerationOf(b.state.facts);
      const isSame = generation === byHand.generation && hasIds(command, ids);
      return isSame ? command : { ...command, ids, byHand: { ...byHand, generation } };
    }
    const ids = command.ids.map((id) => this.#idOf(id, sides)).filter((id) => id >= 0);
    return hasIds(command, ids) ? command : { ...command, ids };
  }

  #translate(command: Observe, sides: Sides): Observe {
    const { a, b } = sides;
    const names = [...command.names];
    const addedIds = new Map<string, number>();
    const ids: number[] = [];
    const positions: number[] = [];
    const generation = seriesGenerationOf(b.state.facts);
    for (const [i, id] of command.ids.entries()) {
      let own = id;
      if (id >= 0) {
        // Skip a reading whose id was freed since it was proposed. This repeats the reducer's `isFreedSince`, which
        // needs a transaction.
        if ((rowAt(a.generations, id) ?? 0) > (command.generation ?? 0)) continue;
        own = this.#idOf(id, sides);
        if (own < 0) {
          const name = rowAt(a.series, id);
          if (name === undefined) continue;
          own = addedIds.get(name) ?? -names.push(name);
          addedIds.set(name, own);
        }
      }
      ids.push(own);
      positions.push(i);
    }
    return {
      kind: 'observe',
      source: command.source,
      names,
      ids: Int32Array.from(ids),
      values: Float64Array.from(positions, (i) => command.values[i] as number),
      ...timesAt(command, positions),
      ...(generation === 0 ? {} : { generation }),
    };
  }

  /** Returns the second fold's id for a recorded id, or -1 if the second fold has no such series. */
  #idOf(id: number, { a, b }: Sides): number {
    const known = this.#ids[id] ?? 0;
    if (known > 0) return known - 1;
    const name = rowAt(a.series, id);
    const own = name === undefined ? -1 : b.seriesId(name);
    if (own < 0) return own;
    if (id >= this.#ids.length) {
      const larger = new Int32Array(Math.max(id + 1, 2 * this.#ids.length));
      larger.set(this.#ids);
      this.#ids = larger;
    }
    this.#ids[id] = own + 1;
    return own;
  }
}

function hasIds(command: ForgetSeries, ids: Int32Array): boolean {
  return ids.length === command.ids.length && ids.every((id, i) => id === command.ids[i]);
}
