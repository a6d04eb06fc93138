/** Describes how far back the history of each member reaches, for `tocsin status` and `tocsin members remove`. */

import { bytesText, counted } from '#base/lib/text/counted.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import { SLEW_RATE } from '#commands/cluster/clock-records.ts';
import type { HistoryRange, HistoryReach } from '#service/api/status.ts';
import { cellText, tableLines, type Column } from '../shared/render-table.ts';

/** The most ranges that one warning names. */
const NAMED_RANGES_MAX = 3;

interface Reported {
  readonly name: string;
  readonly history?: HistoryReach | undefined;
}

type Row = HistoryReach & { readonly name: string };

const COLUMNS: readonly Column<Row>[] = [
  { title: 'HISTORY OF', text: ({ name }) => name },
  { title: 'LOG SINCE', text: ({ logRanges: [oldest] = [] }) => (oldest ? startText(oldest) : '') },
  { title: 'JOURNAL SINCE', text: ({ journal }) => (journal === null ? '' : startText(journal)) },
  { title: 'JOURNAL SIZE', text: ({ journalBytes }) => bytesText(journalBytes) },
  { title: 'HOLES', text: (row) => `${row.holeCount}${row.isRepairing ? ', repairing' : ''}` },
  { title: 'OLDER LOG', text: olderLogText },
];

/** Shown if any member runs with `--backup-dir`. */
const BACKUP_COLUMN: Column<Row> = {
  title: 'LAST BACKUP',
  text: ({ backup }) => {
    if (backup === undefined) return 'off';
    return backup.ageMs === null ? 'none' : `${spanText(backup.ageMs)} ago`;
  },
};

/** Says how large a member's older log is, and whether it is still copying. */
function olderLogText({ isCopyingLog, olderLogBytes = 0 }: Row): string {
  const size = olderLogBytes > 0 ? [bytesText(olderLogBytes)] : [];
  return [...size, ...(isCopyingLog === true ? ['copying'] : [])].join(', ');
}

function rowsOf(members: readonly Reported[]): readonly Row[] {
  return members.flatMap(({ history, name }) => (history ? { ...history, name } : []));
}

export function historyLines(members: readonly Reported[]): readonly string[] {
  const rows = rowsOf(members);
  const hasBackups = rows.some(({ backup }) => backup !== undefined);
  const columns = hasBackups ? [...COLUMNS, BACKUP_COLUMN] : COLUMNS;
  return rows.length === 0 ? [] : ['', ...tableLines(columns, rows)];
}

export function holeWarnings(members: readonly Reported[]): readonly string[] {
  return rowsOf(members)
    .filter(({ holeCount }) => holeCount > 0)
    .map(
      ({ holeCount, holes, name }) =>
        `warning: the journal of ${cellText(name)} lacks the history ${rangesText(holes, holeCount)}`,
    );
}

/** Returns a warning for each member whose log has a hole, or that fails to copy the older log. */
export function logWarnings(members: readonly Reported[]): readonly string[] {
  return rowsOf(members).flatMap(({ logCopyProblem: problem, logRanges = [], name }) => {
    const holes = logRanges
      .slice(1)
      .map(({ from }, i) => ({ from: logRanges[i]?.to ?? null, to: from }));
    return [
      ...(holes.length > 0
        ? [`warning: ${name} lacks the log ${rangesText(holes, holes.length)}`]
        : []),
      ...(problem === undefined ? [] : [`warning: ${name} cannot copy the older log: ${problem}`]),
    ].map((line) => cellText(line));
  });
}

/** Returns a warning while a member keeps expired data in the grace period after a leap of the clock. */
export function leapWarnings(members: readonly Reported[]): readonly string[] {
  const leftMs = rowsOf(members).flatMap(({ keptAfterLeapMs }) => keptAfterLeapMs ?? []);
  if (leftMs.length === 0) return [];
  const left = spanText(Math.ceil(Math.min(...leftMs) / MINUTE_MS) * MINUTE_MS);
  return [
    `warning: the clock has leapt forward by over a day, so the old log, snapshots, overrides and absences are kept for another ${left}`,
    '  After a downtime that long, do nothing. If the clock is wrong, correct it within that time, or they are deleted.',
  ];
}

/** Returns a warning while log time is ahead of the wall clock. `CLOCK` compares only the members' wall clocks. */
export function logTimeWarnings({
  logTimeAheadMs: ms,
}: {
  readonly logTimeAheadMs?: number | undefined;
}): readonly string[] {
  if (ms === undefined) return [];
  return [
    `warning: log time is ${spanText(ms)} ahead of the wall clock, because that clock was set back; they will agree again within ${counted(Math.ceil(ms / SLEW_RATE / DAY_MS), 'day')}`,
    '  Paging and the history follow the wall clock, but views of the present state may show times that are too late.',
  ];
}

/** Returns a warning for each member whose journal is shortened by its size. */
export function sizeWarnings(members: readonly Reported[]): readonly string[] {
  return rowsOf(members).flatMap(({ isShortened, name }) =>
    isShortened
      ? `warning: the journal of ${cellText(name)} is full, and has lost incidents before their age (hint: raise the size in --retention)`
      : [],
  );
}

/** Returns warnings about the parts of the log and of the journal that a removed member has, and all `others` lack. */
export function removalWarnings(removed: Reported, others: readonly Reported[]): readonly string[] {
  return [...lostLogWarnings(removed, others), ...lostJournalWarnings(removed, others)];
}

function lostLogWarnings(
  { history, name }: Reported,
  others: readonly Reported[],
): readonly string[] {
  const kept = rowsOf(others).flatMap((row) => logRangesOf(row));
  const lost = kept.reduce(without, history ? logRangesOf(history) : []);
  if (lost.length === 0) return [];
  return [
    `warning: no other member that answers has the log ${rangesText(lost, lost.length)}`,
    '  Readings, past states and what-ifs of that time need this log.',
    `  To keep it, keep the data directory of ${cellText(name)}, which the history tools can read.`,
  ];
}

/** Returns the ranges of a member's log. The range that still grows has no end, because the member will get all later entries. */
function logRangesOf({ logRanges = [] }: HistoryReach): HistoryRange[] {
  return logRanges.map((range) =>
    range.to === null ? { ...range, to: 'now', toIndex: Number.MAX_SAFE_INTEGER } : range,
  );
}

function lostJournalWarnings(
  { history, name }: Reported,
  others: readonly Reported[],
): readonly string[] {
  if (!history?.journal) return [];
  let alone = history.holes.reduce(without, [history.journal]);
  for (const { holes, journal } of rowsOf(others)) {
    if (journal === null) continue;
    // A member that lags will still record the newest entries by itself.
    const recorded = holes.reduce(without, [{ ...journal, toIndex: Infinity }]);
    alone = recorded.reduce(without, alone);
  }
  if (alone.length === 0) return [];
  return [
    `warning: no other member that answers has the history ${rangesText(alone, alone.length)}`,
    `  to keep it, stop ${cellText(name)}, and copy its files journal/*.journal into the folder journal/ of another member`,
  ];
}

function without(ranges: readonly HistoryRange[], cut: HistoryRange): HistoryRange[] {
  return ranges.flatMap((range) => {
    if (cut.toIndex < range.fromIndex || cut.fromIndex > range.toIndex) return range;
    return [
      { ...range, toIndex: cut.fromIndex - 1, to: cut.from },
      { ...range, fromIndex: cut.toIndex + 1, from: cut.to },
    ].filter(({ fromIndex, toIndex }) => fromIndex <= toIndex);
  });
}

function startText({ from }: Pick<HistoryRange, 'from'>): string {
  return from ?? 'the beginning';
}

function rangesText(ranges: readonly Pick<HistoryRange, 'from' | 'to'>[], count: number): string {
  const named = ranges
    .slice(-NAMED_RANGES_MAX)
    .map((range) => `from ${startText(range)} to ${range.to ?? '?'}`);
  const more = count - named.length;
  return `${named.join(', ')}${more > 0 ? `, and of ${counted(more, 'earlier range')}` : ''}`;
}
