/** Finds the first entry in a range of a recording, and reads no further. */

import type { SeriesSelection } from '#log/by-series/select.ts';
import { decodeBatch } from '#log/codec.ts';
import type { LogPoint } from '#log/entry.ts';
import type { LogRange } from '#log/read-log.ts';
import { COMMANDS } from './fold.ts';
import type { Recording } from './recording.ts';

/** Returns the index, term and chain of the first entry in a range, or null if the range has no entry. */
export async function firstEntryIn(
  recording: Recording,
  range: LogRange,
): Promise<LogPoint | null> {
  for await (const item of recording.read(range)) {
    if (item.kind !== 'entry') continue;
    return { index: item.entry.index, term: item.entry.term, chain: item.chain.slice() };
  }
  return null;
}

const ONLY_TIMES: SeriesSelection = { ids: () => [], hasName: () => false };

/** Returns the time of the first entry with commands in a range, or null if the range has no such entry. */
export async function firstTimeIn(recording: Recording, range: LogRange): Promise<number | null> {
  // A segment by series has the times of its entries in its outline, so it need not be unpacked.
  const { from = 1, to = Infinity } = range;
  const [first] =
    from > to ? [] : ((await recording.selectSeries(ONLY_TIMES)({ from, to: from })) ?? []);
  if (first !== undefined && 'at' in first) return first.at;
  for await (const item of recording.read(range)) {
    if (item.kind === 'entry' && item.entry.type === COMMANDS) {
      return decodeBatch(item.entry.data).at;
    }
  }
  return null;
}
