/**
 * Collects the readings of *lead-ins* from several entries, so that the fold gets them in one entry.
 *
 * A lead-in is the early part of an excerpt under a window. None of its values can begin a breach. The fold needs
 * its points only to learn in which step each later point counts. That depends on their timestamps, not on their arrival.
 */

import { timeOfPoint, timesField, type Observe } from '#commands/input/observe.ts';

/** The longest time for which a reading is held back. */
const HELD_MS_MAX = 5_000;

/** Consecutive readings from one source, with ids of one generation. */
interface Run extends Pick<Observe, 'generation' | 'source'> {
  readonly ids: number[];
  readonly values: number[];
  readonly times: number[];
}

export class LeadInReadings {
  /** The readings must be folded in an entry before this time. It is Infinity while no reading is held. */
  dueAt = Infinity;
  readonly #runs: Run[] = [];

  /** Holds back the readings of a command that has arrived at the time `at`. */
  hold(command: Observe, at: number): void {
    const { generation, ids, source, values } = command;
    this.dueAt = Math.min(this.dueAt, at + HELD_MS_MAX);
    let run = this.#runs.at(-1);
    if (run?.source !== source || run.generation !== generation)
      this.#runs.push((run = { generation, source, ids: [], values: [], times: [] }));
    for (let i = 0; i < ids.length; i++) {
      run.ids.push(ids[i] as number);
      run.values.push(values[i] as number);
      run.times.push(timeOfPoint(command, i, at));
    }
  }

  /** Removes all held readings, and returns them as commands. */
  release(): readonly Observe[] {
    this.dueAt = Infinity;
    return this.#runs.splice(0).map(({ ids, times, values, ...origin }) => ({
      kind: 'observe',
      ...origin,
      names: [],
      ids: Int32Array.from(ids),
      values: Float64Array.from(values),
      ...timesField(times),
    }));
  }
}
