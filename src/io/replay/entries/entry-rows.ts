/** Turns the entries of the log into the rows of `tocsin log`: one row for each command, or for each wanted reading. */

import { COMMAND_KINDS, tagOf, type Batch } from '#commands/command.ts';
import { NO_TIME, sentTimes, type Observe } from '#commands/input/observe.ts';
import type { SelectedEntry, SeriesSelection } from '#log/by-series/select.ts';
import { decodeBatch } from '#log/codec.ts';
import { takeEncoded } from '#log/encoded-readings.ts';
import { decodeConfState } from '#raft/confchange.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import type { Decoded } from './entry-scan.ts';
import { SeriesNames, type WantedNames } from './series-names.ts';
import { contentOf, type Content } from './shown-fields.ts';

/** The kinds of Raft's own entries, by the type of the entry. */
const RAFT_KINDS: Readonly<Record<number, string>> = { 2: 'newLeader', 3: 'membership' };
/** The kind of an entry whose commands a redacted export has left out. */
const EMPTY = 'empty';

export const ROW_KINDS = [...COMMAND_KINDS, ...Object.values(RAFT_KINDS), EMPTY].sort();

export interface CommandRow {
  readonly index: number;
  /** The log time of the entry; 0 for an entry of Raft. */
  readonly at: number;
  readonly kind: string;
  readonly content: Content;
}

/** Returns a decoder for the commands of these kinds, or of all kinds if `kinds` is undefined. */
export function commandRows(
  kinds?: ReadonlySet<string>,
): (entry: SelectedEntry) => Decoded<CommandRow> {
  const isWanted = (kind: string): boolean => kinds?.has(kind) ?? true;
  const tags = new Set(COMMAND_KINDS.filter(isWanted).map(tagOf));
  return (entry) => {
    const { index } = entry;
    const rowsOf = (at: number, kind: string, content: Content) => (): readonly CommandRow[] =>
      isWanted(kind) ? [{ index, at, kind, content }] : [];
    if ('data' in entry && entry.type !== COMMANDS) {
      const { data, term, type } = entry;
      const kind = raftKindOf(type);
      if (kind === 'newLeader') return { at: null, rows: rowsOf(0, kind, { term }) };
      const { learners, voters, votersOutgoing } = decodeConfState(data);
      return { at: null, rows: rowsOf(0, kind, { voters, votersOutgoing, learners }) };
    }
    const canPass = 'data' in entry && !isWanted(EMPTY);
    const passedAt = canPass ? takeEncoded(entry.data, () => undefined, tags) : null;
    if (passedAt !== null) return { at: passedAt };
    const { at, commands } = 'data' in entry ? decodeBatch(entry.data) : entry;
    if (commands.length === 0) return { at, rows: rowsOf(at, EMPTY, {}) };
    const wanted = commands.filter(({ kind }) => isWanted(kind));
    const rows = () =>
      wanted.map((each) => ({ index, at, kind: each.kind, content: contentOf(each) }));
    return { at, rows };
  };
}

function raftKindOf(type: number): string {
  const kind = RAFT_KINDS[type];
  if (kind !== undefined) return kind;
  throw new Error(`it has type ${type}, which this build does not know: use a newer tocsin`);
}

export interface ReadingRow {
  readonly index: number;
  readonly at: number;
  readonly series: string;
  readonly value: number;
  /** The time that the sender gave the reading; 0 if it gave none. */
  readonly ownTime: number;
  readonly source: string;
}

/** Decodes the readings of the wanted series. */
export class ReadingRows {
  readonly names: SeriesNames;
  /** The number of readings whose series cannot be known, because earlier entries or snapshots are missing. */
  unnamed = 0;
  /** What `decode` needs from a segment by series. */
  readonly selection: SeriesSelection;
  readonly #isWanted: (name: string) => boolean;

  constructor(recording: Recording, isWanted: (name: string) => boolean) {
    this.names = new SeriesNames(recording, isWanted);
    this.selection = { ids: (segment) => this.names.candidates(segment), hasName: isWanted };
    this.#isWanted = isWanted;
  }

  readonly decode = (entry: SelectedEntry): Decoded<ReadingRow> => {
    if (!('data' in entry)) return this.#decoded(entry, entry.index);
    const { data, index, type } = entry;
    if (type !== COMMANDS && raftKindOf(type)) return { at: null };
    // Nearly all entries have only readings of other series. Finding that out needs no decoding.
    let mayBeWanted = false as boolean;
    const encodedAt = takeEncoded(data, (_at, count, ids, _values, { generation = 0 }) => {
      const known = this.names.known(generation);
      for (let i = 0; i < count && !mayBeWanted; i++)
        mayBeWanted = known[ids[i] as number] !== null;
    });
    if (encodedAt !== null && !mayBeWanted) return { at: encodedAt };
    return this.#decoded(decodeBatch(data), index);
  };

  #decoded({ at, commands }: Batch, index: number): Decoded<ReadingRow> {
    if (commands.length === 0) return { at };
    const observes = commands.filter((each) => each.kind === 'observe');
    return { at, rows: () => this.#rowsOf(observes, index, at) };
  }

  async #rowsOf(observes: readonly Observe[], index: number, at: number): Promise<ReadingRow[]> {
    const rows: ReadingRow[] = [];
    for (const command of observes) {
      const { generation = 0, ids, source, values } = command;
      const newNames = command.names.map((name) => (this.#isWanted(name) ? name : null));
      const known = this.names.known(generation);
      for (const i of positionsWithoutUnwanted(ids, known, newNames)) {
        const id = ids[i] as number;
        let series = id < 0 ? newNames[-1 - id] : known[id];
        if (series === undefined) series = await this.names.find(id, generation, index);
        if (series === undefined) this.unnamed++;
        if (series === undefined || series === null) continue;
        const ownTime = sentTimes(command)?.[i] ?? NO_TIME;
        rows.push({ index, at, series, value: values[i] as number, ownTime, source });
      }
    }
    return rows;
  }
}

/** Returns the positions of a command's readings, apart from the readings whose series is known to be unwanted. */
function positionsWithoutUnwanted(
  ids: Int32Array,
  known: WantedNames,
  newNames: WantedNames,
): number[] {
  const positions: number[] = [];
  for (let i = 0; i < ids.length; i++) {
    const id = ids[i] as number;
    if ((id < 0 ? newNames[-1 - id] : known[id]) !== null) positions.push(i);
  }
  return positions;
}
