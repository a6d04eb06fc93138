/**
 * Keeps the readings of a series in their order while its name is learnt.
 *
 * New names have a slower queue than other input (proposals.ts). A second reading in that queue would be overtaken by a
 * third one that has the id, and an old value would then decide. Promise: while a name is in the queue, later
 * readings wait here until it has its outcome, and follow before any reading can get its id.
 *
 * A name with a reading in breach is advanced in the queue, unless it would overtake an earlier reading of its own.
 */

import type { Command } from '../../../commands/command.ts';
import { NO_TIME, sentTimes, timesField, type Observe } from '../../../commands/observe.ts';
import type { OnReadingsLost, Proposed } from '../../ports/ingest.ts';
import { inParts } from './reading-parts.ts';
import { onlyReadings } from './valid-readings.ts';

export interface WaitingNamesModules {
  /** In the present state; -1 for an unknown name. */
  readonly seriesId: (name: string) => number;
  readonly seriesGeneration: () => number;
  /** Queues readings; if it returns true, it calls `settled` later, when they are folded or lost. */
  readonly offer: (readings: Observe, lost: OnReadingsLost, settled?: () => void) => boolean;
  /** The positions of the names with a reading in breach. */
  readonly namesInBreach: (readings: Observe) => ReadonlySet<number>;
  /** Lets readings go first, whether they are queued already or about to be. */
  readonly advance: (readings: Observe) => void;
}

/** Readings that may wait for their names, at some 30 bytes each; all may be released in one turn. */
export const LATER_READINGS_MAX = 300_000;
/** Readings of a run: as many as a source offers at once. */
const RUN_READINGS_MAX = 8_192;
/** A run itself counts as so many readings, because it becomes a proposal. */
const RUN_WEIGHT = 128;

const NONE: ReadonlySet<number> = new Set();

/** Names that are in the queue together, and the readings that came after them. */
interface Part {
  readonly readings: Observe;
  /** None of its names was in the queue before it. */
  readonly mayAdvance: boolean;
  /** The position of each of its names; built for the first later reading. */
  positions: ReadonlyMap<string, number> | null;
  readonly later: Run[];
}

/** Consecutive readings of one source, with ids as in {@link Observe} for the names of their part. */
interface Run extends Pick<Observe, 'replaces' | 'source'> {
  readonly lost: OnReadingsLost;
  readonly ids: number[];
  readonly values: number[];
  readonly times: number[];
}

type Sender = Pick<Run, 'lost' | 'replaces' | 'source'>;

function emptyRun(sender: Sender): Run {
  return { ...sender, ids: [], values: [], times: [] };
}

export class WaitingNames {
  readonly #modules: WaitingNamesModules;
  /** Bounded by the queue. */
  readonly #parts = new Map<string, Part>();
  /** How many queued commands have a name, of those whose sender waits. Bounded by the queue too. */
  readonly #proposed = new Map<string, number>();
  #laterCount = 0;

  constructor(modules: WaitingNamesModules) {
    this.#modules = modules;
  }

  /** The id that a new reading may have, or -1. */
  seriesId(name: string): number {
    const id = this.#modules.seriesId(name);
    return id >= 0 && this.#parts.has(name) ? -1 : id;
  }

  /** Appends commands whose sender waits. They have one answer, so they are advanced as a whole. */
  propose(commands: readonly Command[], append: () => Promise<Proposed>): Promise<Proposed> {
    const [readings] = commands;
    if (readings?.kind !== 'observe' || readings.names.length === 0) return append();
    const { names } = readings;
    if (!this.#hasAny(names) && this.#modules.namesInBreach(readings).size > 0) {
      this.#modules.advance(readings);
    }
    this.#countProposed(names, 1);
    return append().finally(() => this.#countProposed(names, -1));
  }

  /** False when nothing is taken. All that is lost is reported. */
  offer(readings: Observe, lost: OnReadingsLost): boolean {
    const { ids, names } = readings;
    const found = names.map((name) => this.#parts.get(name) ?? this.#modules.seriesId(name));
    const inBreach = names.length === 0 ? NONE : this.#modules.namesInBreach(readings);
    if (inBreach.size === 0 && found.every((each) => each === -1))
      return this.#queue(readings, lost);
    for (const position of inBreach) {
      const part = found[position];
      if (typeof part === 'object' && part.mayAdvance) this.#modules.advance(part.readings);
    }
    const first: number[] = [];
    const rest: number[] = [];
    const sender = { source: readings.source, replaces: readings.replaces, lost };
    const known = emptyRun(sender);
    const times = sentTimes(readings);
    let [held, dropped] = [0, 0];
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
        this.#hold(partOrId, names[position] as string, { value, time }, sender);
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
    // A name may have no reading: the checks for missing ones begin with it.
    const fresh = new Set([
      ...others.names,
      ...names.filter((_, i) => found[i] === -1 && !inBreach.has(i)),
    ]);
    const breaches = onlyReadings(readings, first);
    if (!this.#hasAny(breaches.names)) this.#modules.advance(breaches);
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

  #queue(readings: Observe, lost: OnReadingsLost, mayAdvance = true): boolean {
    const { names } = readings;
    if (names.length === 0) return this.#modules.offer(readings, lost);
    const part: Part = {
      readings,
      mayAdvance: mayAdvance && !this.#hasAny(names),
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
    from: Sender,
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
   * Later readings of a name that was not learnt bring it again, and so have an outcome of their own. They are queued
   * all at once, so that none waits here twice; the name then belongs to the last of their parts.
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
    const [ids, values] = [Int32Array.from(run.ids), Float64Array.from(run.values)];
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
