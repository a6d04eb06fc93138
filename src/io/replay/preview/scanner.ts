/**
 * Finds the inputs of a preview without a fold, by the ids that its series have in a snapshot and in the present state.
 *
 * Promise: no reading is given to another series. Where ids were freed and neither state shows whose they were, it says
 * so with `isUncertain`.
 */

import { tagOf, type Command } from '../../../commands/command.ts';
import { LIMITS } from '../../../commands/limits.ts';
import { sentTimes, unpackTimes, type Observe } from '../../../commands/observe.ts';
import { decodeBatch } from '../../../log/codec.ts';
import { takeEncoded, type TakeColumns } from '../../../log/encoded-readings.ts';
import type { LogEntry } from '../../../log/entry.ts';
import { seriesGenerationOf } from '../../../projections/series/series-ids.ts';
import { rowsOf } from '../../../projections/store/pages.ts';
import type { PresentSeries, PreviewQuery } from '../../ports/preview.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { KEPT_KINDS, type Inputs } from './inputs.ts';
import { Reader, stateOf, type Bounds, type Start } from './reader.ts';

const DECODED_TAGS: ReadonlySet<number> = new Set(
  [...KEPT_KINDS, 'forgetSeries' as const, 'config' as const].map(tagOf),
);

type Present = Pick<PreviewQuery, 'generation' | 'series'>;

export class Scanner extends Reader {
  isUncertain = false;
  /** The readings of all series that it has passed. */
  readings = 0;
  readonly #selects: (name: string) => boolean;
  #present: ReadonlyMap<string, PresentSeries> = new Map();
  #hasFreedIds = false;
  /** The times of one command, unpacked only if the command has a selected series. */
  readonly #times = new Float64Array(LIMITS.readingsPerCommand);
  /** By id: the position of its name from 1, or 0. */
  #positions = new Uint16Array(0);
  /** The series that exist, each with the generation in which it came by name; null if it is from the snapshot. */
  readonly #namedIn = new Map<string, number | null>();

  constructor(start: Start, inputs: Inputs, selects: (name: string) => boolean) {
    super(start, inputs);
    this.#selects = selects;
  }

  /** Takes the series of the snapshot. */
  async begin(recording: Recording, present: Present): Promise<void> {
    const { manifest, state } = this.start;
    const { forgotten, seriesCount } = state.facts;
    const add = (id: number, name: string): void => {
      this.#namedIn.set(name, null);
      this.inputs.addReading(this.at, this.#assign(id, name), 0);
    };
    // Without removals, ids are given in order, and a million names need not be loaded.
    if (seriesGenerationOf(state.facts) === present.generation && (forgotten?.free ?? 0) === 0) {
      for (const { id, name } of present.series) if (id < seriesCount) add(id, name);
      return;
    }
    const named = await stateOf(recording, manifest, ['series']);
    if (named === null) throw new Error(`the series of snapshot ${this.index} are damaged`);
    // oxlint-disable-next-line walks/in-steps -- the node does not wait for this thread
    for (const [id, name] of rowsOf(named.series)) if (this.#selects(name)) add(id, name);
  }

  async scan(recording: Recording, present: Present, bounds: Bounds): Promise<void> {
    this.#hasFreedIds = present.generation !== seriesGenerationOf(this.start.state.facts);
    this.#present = new Map(present.series.map((each) => [each.name, each]));
    for (const { generation, id, name } of present.series) {
      if (generation === 0) this.#assign(id, name);
    }
    await this.read(recording, bounds);
    if (this.inputs.full !== null) return;
    this.isUncertain ||=
      this.index === bounds.lastIndex
        ? // A `missing` check has created it, so no reading had its name.
          present.series.some(({ id }) => (this.#positions[id] ?? 0) === 0)
        : // After the entries that were read, it may have been forgotten and have got another id.
          [...this.#namedIn.values()].some((each) => each !== null && each < present.generation);
  }

  protected override isDone(): boolean {
    return this.isUncertain || super.isDone();
  }

  protected take({ data, type }: LogEntry): number | null {
    if (type !== COMMANDS) return null;
    const encodedAt = takeEncoded(data, this.#takeKnown, DECODED_TAGS);
    if (encodedAt !== null) return encodedAt;
    const { at, commands } = decodeBatch(data);
    for (const command of commands) this.#command(at, command);
    return at;
  }

  readonly #takeKnown: TakeColumns = (at, count, ids, values, { replaces, times }) => {
    let isUnpacked = false;
    const positions = this.#positions;
    this.readings += count;
    for (let i = 0; i < count; i++) {
      const id = ids[i] as number;
      if (id >= positions.length || positions[id] === 0) continue;
      if (times !== undefined && !isUnpacked) unpackTimes(times, this.#times);
      isUnpacked = true;
      const time = times === undefined ? undefined : this.#times[i];
      this.inputs.addReading(
        at,
        (positions[id] as number) - 1,
        values[i] as number,
        time,
        replaces,
      );
    }
  };

  #command(at: number, command: Command): void {
    if (command.kind === 'observe') this.#observe(at, command);
    else if (command.kind === 'forgetSeries') this.#forget(at, command.ids);
    else if (command.kind === 'config') {
      // A shard's reload may free ids, and does not list them.
      this.isUncertain ||= this.#hasFreedIds && command.config.shard !== undefined;
    } else if (KEPT_KINDS.includes(command.kind)) {
      this.inputs.addEvent(at, { kind: 'command', command });
    }
  }

  #observe(at: number, command: Observe): void {
    const { generation = 0, ids, names, replaces, values } = command;
    const named = names.map((name) => (this.#selects(name) ? this.#named(name, generation) : -1));
    this.readings += ids.length;
    for (const [i, id] of ids.entries()) {
      const position = id < 0 ? (named[-1 - id] ?? -1) : (this.#positions[id] ?? 0) - 1;
      if (position < 0) continue;
      this.inputs.addReading(at, position, values[i] as number, sentTimes(command)?.[i], replaces);
    }
  }

  /** The position of a selected series that came by name. */
  #named(name: string, generation: number): number {
    const before = this.#namedIn.get(name);
    if (before === null || before === generation) return this.inputs.positionOf(name, this.at);
    const now = this.#present.get(name);
    if (before !== undefined || now === undefined || now.generation > generation) {
      this.isUncertain = true;
      return -1;
    }
    this.#namedIn.set(name, generation);
    return this.#assign(now.id, name);
  }

  #forget(at: number, ids: Int32Array): void {
    const series: number[] = [];
    for (const id of ids) {
      const position = (this.#positions[id] ?? 0) - 1;
      const name = this.inputs.names[position];
      if (name === undefined) continue;
      // The fold keeps a series whose reading has overtaken the command.
      if (this.#present.get(name)?.id === id) this.isUncertain = true;
      this.#positions[id] = 0;
      this.#namedIn.delete(name);
      series.push(position);
    }
    if (series.length > 0) this.inputs.addEvent(at, { kind: 'forgotten', series });
  }

  #assign(id: number, name: string): number {
    if (id >= this.#positions.length) {
      const longer = new Uint16Array(2 * (id + 1));
      longer.set(this.#positions);
      this.#positions = longer;
    }
    const position = this.inputs.positionOf(name, this.at);
    this.#positions[id] = position + 1;
    return position;
  }
}
