/** What the tests of segments by series share: segments made from entries, and a plain account of their readings. */

import type { Batch, Command } from '../../../src/commands/command.ts';
import { sentTimes, timesField, type Observe } from '../../../src/commands/input/observe.ts';
import { brotliCompressor } from '../../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { joined, SeriesFile, sourceOf } from '../../../src/log/by-series/file.ts';
import {
  selectEntries,
  type SelectedEntry,
  type SeriesSelection,
} from '../../../src/log/by-series/select.ts';
import type { LoadedSegment } from '../../../src/log/closed-segment.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { FRESH_HARD_STATE, GENESIS, type LogEntry } from '../../../src/log/entry.ts';
import { encodeGroup } from '../../../src/log/group.ts';
import { pack, type Codec } from '../../../src/log/packed.ts';
import { encodeHeader, HEADER_BYTES, type SegmentHeader } from '../../../src/log/segment-header.ts';
import { scanSegment, tailBefore } from '../../../src/log/segment.ts';
import { OWNER } from '../world.ts';

export const BEGIN = 1_700_000_000_000;
export const BROTLI: Codec = { digest: nodeDigest, compressor: brotliCompressor };
/** Compresses nothing, which is quicker, and lets a test change the content of a part. */
export const STORING: Codec = {
  digest: nodeDigest,
  compressor: {
    compress: async (bytes) => Uint8Array.from(bytes),
    decompress: async (bytes) => Uint8Array.from(bytes),
  },
};

export type Payload = Pick<LogEntry, 'data' | 'type'>;

export function payloadOf(batch: Batch): Payload {
  return { type: 1, data: encodeBatch(batch) };
}

/** Returns the first segment of a log. Each group has three entries and a hard state. */
export async function segmentOf(payloads: readonly Payload[]): Promise<LoadedSegment> {
  const header: SegmentHeader = {
    ...OWNER,
    sequence: 1,
    begunBy: 'creation',
    previous: GENESIS,
    keptFrom: 1,
    hardState: FRESH_HARD_STATE,
    isHealing: false,
  };
  const entries = payloads.map((payload, i) => ({ ...payload, index: i + 1, term: 1 }));
  const parts = [encodeHeader(header, nodeDigest)];
  let position = { sequence: 1, offset: HEADER_BYTES, tail: tailBefore(header) };
  for (let first = 0; first < entries.length; first += 3) {
    const hardState = { term: 1, vote: null, commit: first };
    const content = { hardState, entries: entries.slice(first, first + 3) };
    const { bytes, tail } = encodeGroup(content, position, nodeDigest);
    parts.push(bytes);
    position = { ...position, offset: position.offset + bytes.length, tail };
  }
  const image = joined(parts);
  return { header, image, scan: await scanSegment(image, header, BROTLI) };
}

/** Returns the file of a segment in the first compressed form. */
export async function compressed({ image }: LoadedSegment, codec = BROTLI): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of pack(image, codec)) parts.push(part);
  return joined(parts);
}

/**
 * Returns `rounds` rounds of readings of `series` series, in three entries a round. The first round has their names.
 * Every fifth entry also has another command, and the second entry is Raft's.
 */
export function fleet(series: number, rounds: number): readonly Payload[] {
  const payloads: Payload[] = [];
  for (let turn = 0; turn < 3 * rounds; turn++) {
    const round = Math.floor(turn / 3);
    const at = BEGIN + 3_333 * turn;
    const [from, to] = [0, 1].map((end) => Math.floor((((turn % 3) + end) * series) / 3));
    const own = Array.from({ length: Number(to) - Number(from) }, (_, i) => Number(from) + i);
    const observe: Observe = {
      kind: 'observe',
      source: 'carbon',
      names: round === 0 ? own.map((id) => `s.${id}`) : [],
      ids: Int32Array.from(own, (id, i) => (round === 0 ? -1 - i : id)),
      values: Float64Array.from(own, (id) => (100 * id + ((round * (id + 7)) % 89)) / 100),
      ...timesField(own.map(() => BEGIN + 10_000 * round)),
    };
    const others: Command[] = turn % 5 === 4 ? [{ kind: 'lead', node: 'n1', previousAt: at }] : [];
    payloads.push(payloadOf({ at, commands: [observe, ...others] }));
    if (turn === 0) payloads.push({ type: 2, data: new Uint8Array(0) });
  }
  return payloads;
}

export const ALL_SERIES: SeriesSelection = { ids: ({ ids }) => ids, hasName: () => true };

/** Returns the selected entries of a whole file, or null if the reader gives up. */
export async function selected(
  bytes: Uint8Array,
  selection: SeriesSelection,
  codec = BROTLI,
): Promise<readonly SelectedEntry[] | null> {
  const file = await SeriesFile.open(sourceOf(bytes), codec);
  if (file === null) return null;
  const { entries, firstIndex } = file.outline;
  const range = { from: firstIndex, to: firstIndex + entries.length - 1 };
  const found = await selectEntries(file, selection, range, codec);
  return found && [...found];
}

/** Returns one line for each reading of a batch whose series `isWanted` selects. A series is an id or a name. */
export function pointsOf(
  { at, commands }: Batch,
  isWanted: (series: number | string) => boolean = () => true,
): string[] {
  return commands.flatMap((command) => {
    if (command.kind !== 'observe') return [];
    const { generation = 0, ids, names, replaces = false, source, values } = command;
    const times = sentTimes(command);
    return [...ids].flatMap((id, i) => {
      const series = id < 0 ? (names[-1 - id] ?? 'no name') : id;
      const value = Object.is(values[i], -0) ? '-0' : String(values[i]);
      const point = [at, source, generation, replaces, series, value, times?.[i] ?? 0];
      return isWanted(series) ? [JSON.stringify(point)] : [];
    });
  });
}
