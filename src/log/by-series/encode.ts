/**
 * Packs a plain segment by series. It cuts the ids and values out of every `observe` command, sorts the readings by
 * series, and compresses the remainder as the first form of packing does.
 *
 * This takes about a second without a pause, so a node runs it in a worker thread.
 */

import { tagOf, type Batch } from '#commands/command.ts';
import { unpackTimes, type Observe } from '#commands/input/observe.ts';
import type { LoadedSegment } from '../closed-segment.ts';
import { entryAt, entryFrameBytes } from '../group.ts';
import { largeArray, pack, type Codec } from '../packed.ts';
import { viewOf } from '../segment.ts';
import { itemEnd, tokenBytes } from '../tokens.ts';
import { emptySeries, encodeBlock, type Series } from './block.ts';
import { encodeFile, encodePart, joined, type EncodedPart } from './file.ts';
import {
  BLOCK_SERIES,
  encodeNames,
  ID_BYTES,
  readingsUpTo,
  VALUE_BYTES,
  type Cut,
  type Names,
  type Origin,
  type OutlinedEntry,
} from './outline.ts';
import { batchOf } from './partial-entry.ts';

/** Returns the file of a segment by series. The caller must compare it with the segment before relying on it. */
export async function packBySeries(segment: LoadedSegment, codec: Codec): Promise<Uint8Array> {
  const { header, image } = segment;
  const { cuts, entries, names, origins, times } = cutsOf(segment);
  const sorted = new SortedReadings(viewOf(image), cuts, times, codec);
  const blocks: EncodedPart[] = [];
  for (let first = 0; first < sorted.ids.length; first += BLOCK_SERIES) {
    const { records, table } = encodeBlock(sorted.series(first, first + BLOCK_SERIES));
    blocks.push(await encodePart(table, records, codec));
  }
  const blanked = largeArray(Uint8Array, image.length, codec);
  blanked.set(image);
  for (const { count, idsAt, valuesAt } of cuts) {
    blanked.fill(0, idsAt, idsAt + ID_BYTES * count);
    blanked.fill(0, valuesAt, valuesAt + VALUE_BYTES * count);
  }
  const pieces: Uint8Array[] = [];
  for await (const piece of pack(blanked, codec)) pieces.push(piece);
  const remainder = joined(pieces);
  const outline = {
    firstIndex: header.previous.index + 1,
    imageBytes: image.length,
    remainderBytes: remainder.length,
    origins,
    entries,
    cuts,
    ids: sorted.ids,
    names: await encodePart(encodeNames(names), new Uint8Array(0), codec),
    blocks,
  };
  return encodeFile(outline, remainder, codec);
}

interface Cuts {
  readonly origins: readonly Origin[];
  readonly entries: readonly OutlinedEntry[];
  readonly cuts: readonly Cut[];
  readonly names: Names;
  /** For each cut, the packed times of its points. */
  readonly times: readonly Observe['times'][];
}

function cutsOf({ image, scan }: LoadedSegment): Cuts {
  const view = viewOf(image);
  const entries: OutlinedEntry[] = [];
  const cuts: Cut[] = [];
  const times: Observe['times'][] = [];
  const names = new Map<number, readonly string[]>();
  const origins = new Map<string, Origin>();
  for (const offset of scan.frames) {
    const entry = entryAt(image, view, offset);
    const batch = batchOf(entry);
    const firstCut = cuts.length;
    const dataAt = offset + entryFrameBytes(0);
    for (const { command, idsEnd, valuesEnd } of batch ? observesIn(entry.data, batch) : []) {
      const { generation = 0, replaces = false, source } = command;
      const key = `${generation} ${replaces} ${source}`;
      const origin = origins.get(key) ?? { source, generation, replaces };
      origins.set(key, origin);
      if (command.names.length > 0) names.set(cuts.length, command.names);
      times.push(command.times);
      const count = command.ids.length;
      const idsAt = dataAt + idsEnd - ID_BYTES * count;
      const valuesAt = dataAt + valuesEnd - VALUE_BYTES * count;
      cuts.push({ idsAt, valuesAt, count, readingsBefore: readingsUpTo(cuts), origin });
    }
    const kinds = new Set(batch?.commands.map(({ kind }) => kind));
    kinds.delete('observe');
    const tags = Array.from(kinds, tagOf);
    entries.push({ offset, at: batch?.at ?? null, tags, firstCut, endCut: cuts.length });
  }
  return { origins: [...origins.values()], entries, cuts, names, times };
}

/** Yields the `observe` commands of a batch, with the offsets in `data` at which their ids and their values end. */
function* observesIn(
  data: Uint8Array,
  { commands }: Batch,
): Generator<{ readonly command: Observe; readonly idsEnd: number; readonly valuesEnd: number }> {
  // A batch is a list of version, time and commands. A command is a list of tag, version and fields. In both, the third
  // item is a list, and this function returns the offset of that list's first item.
  const innerListAt = (at: number): number => {
    const third = itemEnd(data, itemEnd(data, at + tokenBytes(data, at)));
    return third + tokenBytes(data, third);
  };
  let at = innerListAt(0);
  for (const command of commands) {
    if (command.kind === 'observe') {
      // The fields begin with the source, the names, the ids and the values.
      const idsEnd = itemEnd(data, itemEnd(data, itemEnd(data, innerListAt(at))));
      yield { command, idsEnd, valuesEnd: itemEnd(data, idsEnd) };
    }
    at = itemEnd(data, at);
  }
}

interface Counter {
  readonly id: number;
  /** First counts the readings of the id, and then holds the sorted position of its next reading. */
  next: number;
  /** The counter of the id that came after this id last time. */
  successor: Counter | undefined;
}

/** Finds the counter of an id. A sender repeats its series in the same order, so few ids need a lookup in the map. */
class Counters {
  readonly byId = new Map<number, Counter>();
  #last: Counter = { id: 0, next: 0, successor: undefined };

  of(id: number): Counter {
    const last = this.#last;
    if (last.successor?.id !== id) last.successor = this.byId.get(id) ?? this.#add(id);
    this.#last = last.successor;
    return last.successor;
  }

  #add(id: number): Counter {
    const counter = { id, next: 0, successor: undefined };
    this.byId.set(id, counter);
    return counter;
  }
}

/** The readings of a segment, sorted by id and then in the order of the log. Their values stay in the segment. */
class SortedReadings {
  /** The distinct ids, ascending. */
  readonly ids: Int32Array;
  /** For each id, the position of its first reading in `#all`. The last item is the number of readings. */
  readonly #starts: Uint32Array;
  readonly #all: Omit<Series, 'values'>;
  readonly #view: DataView;
  readonly #cuts: readonly Cut[];

  constructor(view: DataView, cuts: readonly Cut[], packedTimes: Cuts['times'], codec: Codec) {
    this.#view = view;
    this.#cuts = cuts;
    this.#all = emptySeries(readingsUpTo(cuts), codec);
    const counters = new Counters();
    for (const { count, idsAt } of cuts) {
      for (let i = 0; i < count; i++) counters.of(view.getInt32(idsAt + ID_BYTES * i, true)).next++;
    }
    this.ids = Int32Array.from(counters.byId.keys()).sort();
    this.#starts = new Uint32Array(this.ids.length + 1);
    for (const [rank, id] of this.ids.entries()) {
      const counter = counters.byId.get(id) as Counter;
      this.#starts[rank + 1] = (this.#starts[rank] as number) + counter.next;
      counter.next = this.#starts[rank] as number;
    }
    for (const [number, cut] of cuts.entries()) {
      this.#place(number, cut, packedTimes[number], counters);
    }
  }

  #place(
    number: number,
    { count, idsAt }: Cut,
    packedTimes: Observe['times'],
    counters: Counters,
  ): void {
    const { cuts, positions, times } = this.#all;
    const ownTimes = new Float64Array(count);
    if (packedTimes !== undefined) unpackTimes(packedTimes, ownTimes);
    for (let i = 0; i < count; i++) {
      const id = this.#view.getInt32(idsAt + ID_BYTES * i, true);
      const at = counters.of(id).next++;
      cuts[at] = number;
      positions[at] = i;
      times[at] = ownTimes[i] as number;
    }
  }

  /** Yields the series whose ids are `ids[first]` up to, and not including, `ids[end]`. Each is valid until the next. */
  *series(first: number, end: number): Generator<Series> {
    let values = new Float64Array(0);
    for (let rank = first; rank < Math.min(end, this.ids.length); rank++) {
      const from = this.#starts[rank] as number;
      const to = this.#starts[rank + 1] as number;
      const cuts = this.#all.cuts.subarray(from, to);
      const positions = this.#all.positions.subarray(from, to);
      if (values.length < cuts.length) values = new Float64Array(cuts.length);
      for (let i = 0; i < cuts.length; i++) {
        const { valuesAt } = this.#cuts[cuts[i] as number] as Cut;
        values[i] = this.#view.getFloat64(valuesAt + VALUE_BYTES * (positions[i] as number), true);
      }
      const times = this.#all.times.subarray(from, to);
      yield { count: cuts.length, cuts, positions, values, times };
    }
  }
}
