/**
 * Reads some series from the segments that are packed by series, for tools that do not own the log. Like `read-log.ts`,
 * it never writes and takes no lock.
 */

import { SeriesFile } from './by-series/file.ts';
import { selectEntries, type SelectedEntry, type SeriesSelection } from './by-series/select.ts';
import { itemAt, lastIndexes } from './closed-segment.ts';
import type { ReadModules } from './disk.ts';
import type { LogRange } from './read-log.ts';
import { readOrNothing, segmentFileName, sortSegments, withFile } from './segment-file.ts';
import { decodeHeader, HEADER_BYTES } from './segment-header.ts';

/**
 * Returns the entries of a range that lies within one segment, with only the selected readings. Returns null if the
 * caller must read the range entry by entry: because the segment is not packed by series, a needed part is damaged, or
 * the selection is too large.
 */
export type ReadSeries = (range: Required<LogRange>) => Promise<Iterable<SelectedEntry> | null>;

/**
 * Returns a reader for one query. It lists the folder only once, because with two weeks of segments a listing takes
 * longer than reading a series from a segment.
 */
export function seriesReader(selection: SeriesSelection, modules: ReadModules): ReadSeries {
  const list = async () => {
    const { names } = sortSegments(await modules.disk.list());
    const firsts = names.map(({ firstIndex }) => firstIndex);
    return { names, lasts: lastIndexes(firsts, Number.MAX_SAFE_INTEGER) };
  };
  let listing: ReturnType<typeof list> | undefined;
  return async (range) => {
    const { lasts, names } = await (listing ??= list());
    const position = names.findLastIndex(({ firstIndex }) => firstIndex <= range.from);
    const name = names[position];
    if (name?.packed !== true || range.to > itemAt(lasts, position)) return null;
    const entries = await withFile(modules.disk, segmentFileName(name), async (opened) => {
      const read = (offset: number, length: number) => readOrNothing(opened, offset, length);
      const decoded = decodeHeader(await read(0, HEADER_BYTES), modules.digest);
      if (!decoded.ok || !decoded.isBySeries || decoded.header.sequence !== name.sequence)
        return null;
      const file = await SeriesFile.open({ size: await opened.size(), read }, modules);
      if (file?.outline.firstIndex !== name.firstIndex) return null;
      return selectEntries(file, selection, range, modules);
    });
    return entries ?? null;
  };
}
