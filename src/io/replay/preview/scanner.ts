/**
 * Collects the inputs of a preview without folding the log. It recognizes the selected series by the ids that they have
 * in the starting snapshot and in the present state.
 *
 * A reading is never attributed to the wrong series. If ids were freed and neither state shows which series had them,
 * the scanner sets `isUncertain`, and the caller must fold the log instead.
 */

import type { PresentSeries, PreviewQuery } from '#base/ports/preview.ts';
import { tagOf, type Command } from '#commands/command.ts';
import { unpackTimes } from '#commands/input/observe.ts';
import type { ForgetSeries } from '#commands/input/series.ts';
import { LIMITS } from '#commands/limits.ts';
import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import type { SelectedEntry, SeriesSelection } from '#log/by-series/select.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { snapshotTables } from '../reader/state-at.ts';
import { readEntry, type OtherCommands, type ReadingsHandler } from '../readings/entry-readings.ts';
import type { Recording } from '../recording/recording.ts';
import { REPLAYED_KINDS, type Inputs } from './inputs.ts';
import { Reader, type Bounds, type Start } from './reader.ts';

const DECODED_TAGS: ReadonlySet<number> = new Set(
  [...REPLAYED_KINDS, 'forgetSeries' as const, 'config' as const].map(tagOf),
);

type Present = Pick<PreviewQuery, 'generation' | 'series'>;

export class Scanner extends Reader {
  isUncertain = false;
  /** The number of readings scanned so far, including series that are not selected. */
  readings = 0;
  readonly #selects: (name: string) => boolean;
  #present: ReadonlyMap<string, PresentSeries> = new Map();
  #hasFreedIds = false;
  /** A buffer for the timestamps of one command. They are unpacked only if the command has a selected series. */
  readonly #times = new Float64Array(LIMITS.readingsPerCommand);
  /** For each series id, 1 plus the position of its name in `inputs.names`; 0 if the id is not selected. */
  #positions = new Uint16Array(0);
  /**
   * The selected series that exist at this point of the log, each with the generation of ids in which a reading first
   * carried its name. The generation is null for a series from the snapshot.
   */
  readonly #namedIn = new Map<string, number | null>();

  constructor(start: Start, inputs: Inputs, selects: (name: string) => boolean) {
    super(start, inputs);
    this.#selects = selects;
  }

  /** Adds the selected series that exist in the starting snapshot. */
  async begin(recording: Recording, present: Present): Promise<void> {
    const { manifest, state } = this.start;
    const { forgotten, seriesCount } = state.facts;
    const add = (id: number, name: string): void => {
      this.#namedIn.set(name, null);
      this.inputs.addReading(this.at, this.#assign(id, name), 0);
    };
    // If no series was forgotten, ids were assigned in order, and the present ids also hold for the snapshot. This
    // avoids loading up to a million names.
    if (seriesGenerationOf(state.facts) === present.generation && (forgotten?.free ?? 0) === 0) {
      for (const { id, name } of present.series) if (id < seriesCount) add(id, name);
      return;
    }
    const named = await snapshotTables(recording, manifest, ['series']);
    if (named === null) throw new Error(`the series of snapshot ${this.index} are damaged`);
    // oxlint-disable-next-line walks/interruptible -- the node does not wait for this thread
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
        ? // A present series that no reading named was created by a `missing` check.
          present.series.some(({ id }) => (this.#positions[id] ?? 0) === 0)
        : // A series may have been forgotten after the last entry that was read, and may have another id now.
          [...this.#namedIn.values()].some((each) => each !== null && each < present.generation);
  }

  protected override isDone(): boolean {
    return this.isUncertain || super.isDone();
  }

  /** A series gets its id either from the starting snapshot, or later from the present state. */
  protected selection(): SeriesSelection {
    const ids = Array.from(this.#present.values(), ({ id }) => id);
    for (let id = 0; id < this.#positions.length; id++) if (this.#positions[id] !== 0) ids.push(id);
    return { ids: () => ids, hasName: this.#selects, tags: DECODED_TAGS };
  }

  protected take(entry: SelectedEntry): number | null {
    const before = this.readings;
    const at = readEntry(entry, this.#addReadings, this.#others);
    if ('readings' in entry) this.readings = before + entry.readings;
    return at;
  }

  readonly #addReadings: ReadingsHandler = (at, count, ids, values, fields) => {
    const { generation = 0, names = [], replaces, times } = fields;
    const named = names.map((name) =>
      this.#selects(name) ? this.#positionOfNamed(name, generation) : -1,
    );
    const positions = this.#positions;
    let isUnpacked = false;
    this.readings += count;
    for (let i = 0; i < count; i++) {
      const id = ids[i] as number;
      if (id >= positions.length) continue;
      const position = id < 0 ? (named[-1 - id] ?? -1) : (positions[id] as number) - 1;
      if (position < 0) continue;
      if (times !== undefined && !isUnpacked) unpackTimes(times, this.#times);
      isUnpacked = true;
      const time = times === undefined ? undefined : this.#times[i];
      this.inputs.addReading(at, position, values[i] as number, time, replaces);
    }
  };

  readonly #others: OtherCommands = {
    tags: DECODED_TAGS,
    handle: (at, command) => this.#command(at, command),
  };

  #command(at: number, command: Command): void {
    if (command.kind === 'forgetSeries') this.#forget(at, command);
    else if (command.kind === 'config') {
      // On a shard, a reload may free ids, and the command does not list them.
      this.isUncertain ||= this.#hasFreedIds && command.config.shard !== undefined;
    } else if (REPLAYED_KINDS.includes(command.kind)) {
      this.inputs.addEvent(at, { kind: 'command', command });
    }
  }

  /**
   * Returns the position of a selected series whose name came with a reading. Returns -1 and sets `isUncertain` if its
   * id at that time cannot be determined.
   */
  #positionOfNamed(name: string, generation: number): number {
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

  #forget(at: number, { byHand, ids }: ForgetSeries): void {
    const series: number[] = [];
    for (const id of ids) {
      const position = (this.#positions[id] ?? 0) - 1;
      const name = this.inputs.names[position];
      if (name === undefined) continue;
      // The series still has this id, so the fold may have kept it: it does so if a reading overtook the command.
      if (this.#present.get(name)?.id === id) this.isUncertain = true;
      this.#positions[id] = 0;
      this.#namedIn.delete(name);
      series.push(position);
    }
    const hasExpired = byHand === undefined;
    if (series.length > 0) this.inputs.addEvent(at, { kind: 'forgotten', series, hasExpired });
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
