/** Reads the entries of a what-if without folding them, to collect the extents of all series and all edits of checks. */

import { tagOf, type Command } from '#commands/command.ts';
import { timeOfPoint, timeOrArrival, unpackTimes, NO_TIME } from '#commands/input/observe.ts';
import { LIMITS } from '#commands/limits.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { decodeBatch } from '#log/codec.ts';
import { takeEncoded, type TakeColumns } from '#log/encoded-readings.ts';
import { hasRule } from '#state/fold-rules.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { COMMANDS } from '../../recording/fold.ts';
import type { Recording } from '../../recording/recording.ts';
import type { LogPosition } from '../change.ts';
import { Extents } from './extents.ts';

/** These limits bound the memory of a scan. Beyond either limit, the what-if folds all series. */
const NEW_NAMES_MAX = 1_000_000;
const EDITS_MAX = 10_000;

const DECODED_TAGS = new Set(
  (['config', 'define', 'forgetSeries', 'reducers'] as const).map(tagOf),
);

export class Scan {
  /** The state from which the what-if starts. */
  readonly start: LogPosition & { readonly state: State };
  /** The extents of the readings that have the id of their series. */
  readonly byId = new Extents();
  /** The extents of the first readings of new series, which have a name instead. `newNames` numbers these names. */
  readonly byName = new Extents();
  readonly newNames = new Map<string, number>();
  /** The ids that a command has tried to free. Such an id may stand for several series in turn. */
  readonly forgotten = new Set<number>();
  /** The reloads and the changes of definitions. */
  readonly edits: (LogPosition & { readonly command: Command })[] = [];
  readings = 0;
  #version: number;
  readonly #times = new Float64Array(LIMITS.readingsPerCommand);

  constructor(start: Scan['start']) {
    this.start = start;
    this.#version = reducerVersionOf(start.state);
  }

  /**
   * Reads up to the first entry after the time `to`. Returns false if the result is unusable: entries are missing or
   * malformed, a limit is reached, or readings were folded by a reducer version without steps.
   */
  async read(
    recording: Recording,
    to: number,
    onProgress: (index: number) => void,
  ): Promise<boolean> {
    let next = this.start.index + 1;
    try {
      for await (const item of recording.read({ from: next })) {
        if (item.kind !== 'entry') continue;
        const { data, index, type } = item.entry;
        if (index !== next++) return false;
        if (type !== COMMANDS) continue;
        onProgress(index);
        const at = takeEncoded(data, this.#takeColumns, DECODED_TAGS) ?? this.#decode(index, data);
        if (this.readings > 0 && !hasRule(this.#version, 'steps')) return false;
        if (this.newNames.size > NEW_NAMES_MAX || this.edits.length > EDITS_MAX) return false;
        if (at > to) break;
      }
    } catch (error) {
      if (error instanceof MalformedCommand) return false;
      throw error;
    }
    return true;
  }

  readonly #takeColumns: TakeColumns = (at, count, ids, values, { times }) => {
    if (times === undefined) this.#times.fill(NO_TIME, 0, count);
    else unpackTimes(times, this.#times);
    // The fold ignores an id that was never assigned.
    const idsEnd = this.start.state.facts.seriesCount + 2 * NEW_NAMES_MAX;
    for (let i = 0; i < count; i++) {
      const id = ids[i] as number;
      if (id >= 0 && id < idsEnd)
        this.byId.add(id, timeOrArrival(this.#times[i] as number, at), values[i] as number);
    }
    this.readings += count;
  };

  /** Takes an entry that has more than readings of known series. Returns the time of the entry. */
  #decode(index: number, data: Uint8Array): number {
    const { at, commands } = decodeBatch(data);
    for (const command of commands) {
      if (command.kind === 'config' || command.kind === 'define')
        this.edits.push({ index, at, command });
      if (command.kind === 'forgetSeries') for (const id of command.ids) this.forgotten.add(id);
      if (command.kind === 'reducers') this.#version = command.version;
      if (command.kind !== 'observe') continue;
      const { ids, names, values } = command;
      this.#takeColumns(at, ids.length, ids, values, command);
      for (const [i, id] of ids.entries()) {
        if (id >= 0) continue;
        const name = names[-1 - id] as string;
        const number = this.newNames.get(name) ?? this.newNames.size;
        this.newNames.set(name, number);
        this.byName.add(number, timeOfPoint(command, i, at), values[i] as number);
      }
    }
    return at;
  }
}
