/** Reads the readings of some series from the log, with the readers of `tocsin log --series`. */

import type { Lead } from '#commands/cluster/leadership.ts';
import { tagOf } from '#commands/command.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import { decodeBatch } from '#log/codec.ts';
import { takeEncoded } from '#log/encoded-readings.ts';
import { ReadingRows, type ReadingRow } from '../../entries/entry-rows.ts';
import { EntryScan, type Decoded } from '../../entries/entry-scan.ts';
import type { Point, Range } from '../../recording/point.ts';
import { startOf } from '../../recording/range.ts';
import type { Recording } from '../../recording/recording.ts';
import type { Unknown } from '../../recording/unknown.ts';

/**
 * The most bytes of entries that are read by default: about 20 million readings of all series, or some seconds of work. A
 * segment that is not packed by series must be unpacked to find one series, so two weeks could take over ten minutes.
 */
export const SEARCH_LIMITS = { bytes: 256 * 1024 * 1024 };
const LEAD_TAGS = new Set([tagOf('lead')]);

/** A reading, or a change of the leader, before which nobody was listening. A polled reading replaces an earlier
 * reading with the same time. */
export type Scanned =
  | (ReadingRow & { readonly isPolled: boolean })
  | { readonly index: number; readonly at: number; readonly lead: Lead };

export interface Scan {
  /** The log time of the first entry that was read; null if the log has no entry of the range. */
  readonly firstAt: number | null;
  readonly unknown: readonly Unknown[];
  /** Whether the log has readings whose series cannot be named. */
  readonly hasUnnamed: boolean;
}

/** Returns the start of the newest part of a range that is read by default, or null if that is the whole range. */
export async function newestPartOf(recording: Recording, range: Range): Promise<Point | null> {
  const { segments } = recording;
  const last = range.to === null ? segments.at(-1) : await startOf(recording, range.to);
  const first = range.from === null ? segments[0] : await startOf(recording, range.from);
  const position = segments.indexOf(last ?? 1);
  if (last === undefined || position - segments.indexOf(first ?? 1) < 2) return null;
  // The size of segments depends on the retention size. The larger of two closed segments stands for all.
  let segmentBytes = 1;
  for (const i of [position - 2, position - 1]) {
    let bytes = 0;
    const whole = { from: segments[i] as number, to: (segments[i + 1] as number) - 1 };
    for await (const item of recording.read(whole))
      if (item.kind === 'entry') bytes += item.entry.data.length;
    segmentBytes = Math.max(segmentBytes, bytes);
  }
  const index = segments[position - Math.ceil(SEARCH_LIMITS.bytes / segmentBytes)] ?? 0;
  return index > (first ?? 1) ? { kind: 'index', index } : null;
}

export async function scanReadings(
  recording: Recording,
  range: Range,
  handlers: {
    readonly isWanted: (name: string) => boolean;
    readonly take: (row: Scanned) => void;
    readonly onProgress: (index: number) => void;
  },
): Promise<Scan> {
  const readings = new ReadingRows(recording, handlers.isWanted);
  const scan = new EntryScan(recording, range);
  let firstAt: number | null = null;
  const decode = (entry: SelectedEntry): Decoded<Scanned> => {
    // The scan then marks the entry as unknown, so a lost reading is not taken for a reading that was never sent.
    if ('hasLoss' in entry) throw new Error('some of its readings are lost');
    const { index } = entry;
    const { at, rows } = readings.decode(entry);
    if (at === null) return { at };
    const allRows = async (): Promise<readonly Scanned[]> => {
      firstAt ??= at;
      handlers.onProgress(index);
      const own = (await rows?.()) ?? [];
      const canPass = own.length === 0 && 'data' in entry;
      if (canPass && takeEncoded(entry.data, () => undefined, LEAD_TAGS) !== null) return [];
      const { commands } = 'data' in entry ? decodeBatch(entry.data) : entry;
      const polling = new Set(
        commands.flatMap((each) => (each.kind === 'observe' && each.replaces ? each.source : [])),
      );
      return [
        ...commands.flatMap((lead) => (lead.kind === 'lead' ? { index, at, lead } : [])),
        ...own.map((row) => ({ ...row, isPolled: polling.has(row.source) })),
      ];
    };
    return { at, rows: allRows };
  };
  const selection = { ...readings.selection, tags: LEAD_TAGS };
  for await (const rows of scan.rows(decode, selection)) for (const row of rows) handlers.take(row);
  return { firstAt, unknown: scan.unknown, hasUnnamed: readings.unnamed > 0 };
}
