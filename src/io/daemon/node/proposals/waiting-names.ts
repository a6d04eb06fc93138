/**
 * Keeps the readings of a new series in order until the series has an id.
 *
 * Readings with new names go through a slower lane of the queue than other input (proposals.ts). A second reading in
 * that lane could be overtaken by a third reading that already has the id, and the older value would then win. So while
 * a name is queued, later readings of that series wait here. They are queued when the name is folded or lost, before
 * any newer reading can get the id.
 *
 * A name with a reading in breach is prioritized in the queue, unless it would overtake an earlier reading of the same
 * series.
 */

import type { OnReadingsLost, Proposed } from '#base/ports/ingest.ts';
import type { Command } from '#commands/command.ts';
import { NO_TIME, sentTimes, timesField, type Observe } from '#commands/input/observe.ts';
import { inParts } from './reading-parts.ts';
import { onlyReadings } from './valid-readings.ts';

export interface WaitingNamesModules {
  /** Returns the id of a series in the current state, or -1 for an unknown name. */
  readonly seriesId: (name: string) => number;
  readonly seriesGeneration: () => number;
  /** Queues readings. If it returns true, it calls `settled` later, when the readings are folded or lost. */
  readonly offer: (readings: Observe, lost: OnReadingsLost, settled?: () => void) => boolean;
  /** Returns the positions in `readings.names` of the names that have a reading in breach. */
  readonly namesInBreach: (readings: Observe) => ReadonlySet<number>;
  /** Prioritizes `readings`, whether they are already queued or about to be queued. */
  readonly prioritize: (readings: Observe) => void;
}

/**
 * The most readings that may wait for their series id. Each takes about 30 bytes, and all may be released in one turn.
 * Further readings are dropped as `busy`.
 */
export const LATER_READINGS_MAX = 300_000;
/** The most readings in one run. A source offers about this many at once. */
const RUN_READINGS_MAX = 8_192;
/** The overhead of a run, counted as this many readings, because each run becomes a proposal. */
const RUN_WEIGHT = 128;

const NONE: ReadonlySet<number> = new Set();

/** New names that were queued in one command, and the later readings that wait for them. */
interface Part {
  readonly readings: Observe;
  /** Whether the part may be prioritized. That requires that none of its names was already queued. */
  readonly mayPrioritize: boolean;
  /** The position of each name in `readings.names`. Built when the first later reading arrives. */
  positions: ReadonlyMap<string, number> | null;
  readonly later: Run[];
}

/** Consecutive waiting readings from one source. As in {@link Observe}, a negative id refers to a name of the part. */
interface Run extends Pick<Observe, 'replaces' | 'source'> {
  readonly lost: OnReadingsLost;
  readonly ids: number[];
  readonly values: number[];
  readonly times: number[];
}

type RunSource = Pick<Run, 'lost' | 'replaces' | 'source'>;

function emptyRun(runSource: RunSource): Run {
  return { ...runSource, ids: [], values: [], times: [] };
}

export class WaitingNames {
  readonly #modules: WaitingNamesModules;
  /** The queued part of each new name. The size of the write queue bounds this map. */
  readonly #parts = new Map<string, Part>();
  /**
   * For each new name, the number of queued commands that contain it and whose caller waits. Also bounded by the write
   * queue.
   */
  readonly #proposed = new Map<string, number>();
  #laterCount = 0;

  constructor(modules: WaitingNamesModules) {
    this.#modules = modules;
  }

  /** Returns the id to use for a new reading of `name`, or -1 if the name is unknown or still queued. */
  seriesId(name: string): number {
    const id = this.#modules.seriesId(name);
    return id >= 0 && this.#parts.has(name) ? -1 : id;
  }

  /**
   * Calls `append` for commands whose caller waits. The commands share one answer, so they are prioritized as a whole.
   */
  propose(commands: readonly Command[], append: () => Promise<Proposed>): Promise<Proposed> {
    const [readings] = commands;
    if (readings?.kind !== 'observe' || readings.names.length === 0) return append();
    const { names } = readings;
    if (!this.#hasAny(names) && this.#modules.namesInBreach(readings).size > 0) {
      this.#modules.prioritize(readings);
    }
    this.#countProposed(names, 1);
    return append().finally(() => this.#countProposed(names, -1));
  }

  /** Queues or holds readings. Returns false if none was accepted. Every loss is reported to `lost`. */
  offer(readings: Observe, lost: OnReadingsLost): boolean {
    const { ids, names } = readings;
    const found = names.map((name) => this.#parts.get(name) ?? this.#modules.seriesId(name));
    const inBreach = names.length === 0 ? NONE : this.#modules.namesInBreach(readings);
    if (inBreach.size === 0 && found.every((each) => each === -1))
      return this.#queue(readings, lost);
    for (const position of inBreach) {
      const part = found[position];
      if (typeof part === 'object' && part.mayPrioritize) this.#modules.prioritize(part.readings);
    }
    const first: number[] = [];
    const rest: number[] = [];
    const runSource = { source: readings.source, replaces: readings.replaces, lost };
    const known = emptyRun(runSource);
    const times = sentTimes(readings);
    let held = 0;
    let dropped = 0;
    for (let i = 0; i < ids.length; i++) {
      const position = -1 - (ids[i] as number);
      const [partOrId = -1, value] = [found[position], readings.values[i] as number];
      const time = times?.[i] ?? NO_TIME;
      if (partOrId === -1) {
        (inBreach.has(position) ? first : rest).push(i);
      } else if (typeof partOrId === 'number') {
        known.ids.push(partOrId);
        known.values.push(value);
        known.times.push(time);
      } else if (this.#laterCount < LATER_READINGS_MAX) {
        this.#hold(partOrId, names[position] as string, { value, time }, runSource);
        held++;
      } else {
        dropped++;
      }
    }
    if (dropped > 0) {
      lost({
        code: 'busy',
        count: dropped,
        sample: 'too many readings are queued behind new series; retry later',
      });
    }
    const others = onlyReadings(readings, rest);
    // Keep names that have no reading too, because checks for missing data start when the series is known.
    const fresh = new Set([
      ...others.names,
      ...names.filter((_, i) => found[i] === -1 && !inBreach.has(i)),
    ]);
    const breaches = onlyReadings(readings, first);
    if (!this.#hasAny(breaches.names)) this.#modules.prioritize(breaches);
    const taken = [this.#observe([], known), breaches, { ...others, names: [...fresh] }]
      .filter((each) => each.ids.length > 0 || each.names.length > 0)
      .map((each) => this.#queue(each, lost));
    return held > 0 || taken.includes(true);
  }

  #hasAny(names: readonly string[]): boolean {
    return names.some((name) => this.#parts.has(name) || this.#proposed.has(name));
  }

  #countProposed(names: readonly string[], more: number): void {
    for (const name of names) {
      const count = (this.#proposed.get(name) ?? 0) + more;
      if (count === 0) this.#proposed.delete(name);
      else this.#proposed.set(name, count);
    }
  }

  #queue(readings: Observe, lost: OnReadingsLost, mayPrioritize = true): boolean {
    const { names } = readings;
    if (names.length === 0) return this.#modules.offer(readings, lost);
    const part: Part = {
      readings,
      mayPrioritize: mayPrioritize && !this.#hasAny(names),
      positions: null,
      later: [],
    };
    if (!this.#modules.offer(readings, lost, () => this.#release(part))) return false;
    for (const name of names) this.#parts.set(name, part);
    return true;
  }

  #hold(
    part: Part,
    name: string,
    point: { readonly value: number; readonly time: number },
    from: RunSource,
  ): void {
    let run = part.later.at(-1);
    if (
      run?.lost !== from.lost ||
      run.source !== from.source ||
      run.replaces !== from.replaces ||
      run.ids.length === RUN_READINGS_MAX
    ) {
      run = emptyRun(from);
      part.later.push(run);
      this.#laterCount += RUN_WEIGHT;
    }
    part.positions ??= new Map(part.readings.names.map((each, i) => [each, i]));
    run.ids.push(-1 - (part.positions.get(name) as number));
    run.values.push(point.value);
    run.times.push(point.time);
    this.#laterCount++;
  }

  /**
   * Queues the readings that waited for `part`. If a name was lost, its waiting readings carry the name again, so they
   * get a separate outcome. All are queued at once, so that no reading waits here twice. The name then maps to the last
   * of the new parts.
   */
  #release(part: Part): void {
    const { later } = part;
    const { names } = part.readings;
    for (const name of names) if (this.#parts.get(name) === part) this.#parts.delete(name);
    if (later.length === 0) return;
    const learnt = names.map((name) => this.#modules.seriesId(name));
    const idOf = learnt.map((id, position) => (id >= 0 ? id : -1 - position));
    for (const run of later) {
      const { ids: held, lost } = run;
      this.#laterCount -= RUN_WEIGHT + held.length;
      const ids = held.map((id) => idOf[-1 - id] as number);
      const readings = ids.every((id) => id >= 0)
        ? this.#observe([], { ...run, ids })
        : onlyReadings(this.#observe(names, { ...run, ids }), [...ids.keys()]);
      for (const each of inParts(readings)) this.#queue(each, lost, false);
    }
  }

  #observe(names: readonly string[], run: Run): Observe {
    const generation = this.#modules.seriesGeneration();
    const ids = Int32Array.from(run.ids);
    const values = Float64Array.from(run.values);
    return {
      kind: 'observe',
      ...(generation === 0 ? {} : { generation }),
      source: run.source,
      names,
      ids,
      values,
      ...timesField(run.times),
      ...(run.replaces === true && { replaces: true }),
    };
  }
}
