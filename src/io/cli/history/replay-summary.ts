/**
 * Summarizes a replay: the number of entries, the result of the proof, differences from snapshots, and unreadable
 * parts. The summary is available as sentences for stderr and as an object for the JSON formats.
 */

import { Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { countedWithCommas, withCommas } from '#base/lib/text/counted.ts';
import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { leftOutSentences } from '#replay/journal/left-out-breaches.ts';
import type { Findings } from '#replay/reader/findings.ts';
import type { Tally } from '#replay/recording/fold.ts';
import type { Difference, Origin, RowDifference } from '#replay/recording/proof.ts';
import type { Unknown } from '#replay/recording/unknown.ts';
import { unknownText } from '#replay/timeline/unknown-events.ts';
import { cellText } from '../shared/render-table.ts';
import { truncateToWidth } from '../shared/render-width.ts';
import type { Summary } from './replay-print.ts';

type Counted = Omit<Findings, 'tally'> & { readonly tally: Omit<Tally, 'firstAt'> };

export function summaryOf(run: Counted, tookMs: number, unknown = run.unknown): Summary {
  const { tally, proof, resumedAt, damages, unreadable, tail } = run;
  const { entries, readings, firstIndex, lastIndex } = tally;
  return {
    entries,
    readings,
    firstIndex,
    lastIndex,
    lastAt: timeOrNull(tally.lastAt),
    snapshotsTaken: resumedAt,
    unknown: unknown.map(unknownJson),
    tookMs: Math.round(tookMs),
    roots: { compared: proof.compared, matched: proof.matched },
    differences: proof.differences.map((each) => ({ ...each, at: timeText(each.at) })),
    damages,
    unreadable,
    tail,
  };
}

export function unknownJson({ fromAt, toAt, ...rest }: Unknown): object {
  return { ...rest, fromAt: timeOrNull(fromAt), toAt: timeOrNull(toAt) };
}

/**
 * Returns the exit code for the most serious problem of a replay, or `ok` if it has none and the whole range is known.
 */
export function exitOf({ damages, unreadable, proof, unknown }: Findings): ExitCode {
  if (damages.length > 0) return EXIT.corrupt;
  if (unreadable.length > 0 || proof.differences.length > 0) return EXIT.refused;
  return exitOfUnknown(unknown);
}

/** A member that is behind reports the time after its last entry as unknown, but that does not change the exit code. */
export function exitOfUnknown(unknown: readonly Unknown[]): ExitCode {
  return unknown.some(({ cause }) => cause !== 'member behind') ? EXIT.unknown : EXIT.ok;
}

/** Combines the exit codes of several replays by returning the most serious. */
export function worstOf(exits: readonly ExitCode[]): ExitCode {
  const order = [EXIT.corrupt, EXIT.refused, EXIT.unknown];
  return order.find((exit) => exits.includes(exit)) ?? EXIT.ok;
}

export function verboseOption(): Option {
  return new Option('--verbose', 'also say what was read, and how long that took');
}

interface Closing {
  /** Whether to say what was read. By default, that is said only if a part of the range is unknown or in doubt. */
  readonly isVerbose?: boolean | undefined;
  /** Whether to end with the result of the proof in any case. */
  readonly hasProof?: boolean;
  /** True if the caller ends with {@link sourceLine}, which has that result. */
  readonly omitsVerdict?: boolean;
  readonly unknown?: readonly Unknown[];
}

/** Returns the lines that are printed to stderr after a replay. */
export function closingLines(run: Findings, tookMs: number, closing: Closing): readonly string[] {
  const { proof, resumedAt } = run;
  const { hasProof = false, unknown = run.unknown } = closing;
  const isVerbose = closing.isVerbose ?? (unknown.length > 0 || exitOf(run) !== EXIT.ok);
  return [
    ...problemLines(run),
    ...proof.differences.flatMap(differenceLines),
    ...(isVerbose ? resumedAt.map((at) => `the state was taken from the snapshot at ${at}`) : []),
    ...(isVerbose || unknown.length > 0 ? knowledgeLines(run, unknown) : []),
    ...(run.entriesInRange === 0 ? ['note: the range contains no log entries'] : []),
    ...(run.journal?.lacksEnd === true ? [LACKS_END] : []),
    ...leftOutSentences(run.journal?.breachesLeftOut ?? 0).map((text) => `note: ${text}`),
    ...alertFilterLines(run),
    ...((isVerbose || hasProof) && closing.omitsVerdict !== true ? [verdict(run, tookMs)] : []),
  ];
}

/** Returns a line for each fault in the stored data. */
export function problemLines(
  found: Pick<Findings, 'damages' | 'healed' | 'tail' | 'unreadable'>,
): readonly string[] {
  const { damages, healed, tail, unreadable } = found;
  return [
    ...Array.from(healed, (each) => `healed: ${each}`),
    ...damages.map((damage) => `damaged: ${damage}`),
    ...unreadable.map((problem) => `unreadable: ${problem}`),
    ...(tail === null
      ? []
      : [`note: ${tail}: a write is in progress, or was interrupted by a crash`]),
  ];
}

/** Returns the lines about unknown parts for a tool that needs no state. Such a tool lacks only the missing entries. */
export function missingLines(unknown: readonly Unknown[]): readonly string[] {
  const lines = unknown.flatMap((each) => {
    const { cause, missingFrom, missingTo, toAt } = each;
    // `problemLines` names each unreadable entry.
    if (cause === 'entry unreadable') return [];
    if (cause !== 'entries missing' && (cause !== 'before the log' || missingFrom === 0))
      return unknownLine(each, 0);
    const until = toAt === 0 ? '' : `; the gap ends at ${timeText(toAt)}`;
    return `unknown: ${entriesText(missingFrom, missingTo)} not in this log${until}`;
  });
  return unknown.some(({ missingFrom }) => missingFrom > 0)
    ? [...lines, ASK_ANOTHER_MEMBER]
    : lines;
}

const LACKS_END =
  'note: only the journal has the end of this range, so the values of series and the root hash at that time are not known';

const ASK_ANOTHER_MEMBER =
  'note: another member may have the missing entries; give its address with --url, or its data directory';

function knowledgeLines(
  { journal, logFrom, tally }: Findings,
  unknown: readonly Unknown[],
): readonly string[] {
  const lines = unknown.map((each) => unknownLine(each, tally.lastIndex));
  if (unknown.some(({ missingFrom }) => missingFrom > 0)) return [...lines, ASK_ANOTHER_MEMBER];
  if (lines.length > 0) return lines;
  if (logFrom === 1 || journal !== undefined) return [];
  return [`note: the log begins at entry ${logFrom}; all of the range is known`];
}

function unknownLine(unknown: Unknown, lastIndex: number): string {
  const { cause, from, fromAt, to, toAt, missingFrom, missingTo } = unknown;
  if (cause === 'before the journal')
    return `unknown: ${unknownText(unknown)}; --from ${(to ?? 0) + 1} starts with the journal`;
  if (cause === 'journal thinned' || cause === 'restored' || cause === 'member behind')
    return `unknown: ${unknownText(unknown)}`;
  if (cause === 'after the log') {
    const ends = fromAt === 0 ? '' : ` (${timeText(fromAt)})`;
    return `unknown: nothing is recorded after entry ${from - 1}${ends}; later events are not known`;
  }
  if (cause === 'before the log' && missingTo === 0) {
    return `unknown: the log begins at ${timeText(toAt + 1)}; earlier events are not known`;
  }
  const what =
    cause === 'entry unreadable'
      ? `entry ${from} cannot be read by this build`
      : `${entriesText(missingFrom, missingTo)} not in this log`;
  const effect = 'what fired or resolved is not known, and of the rest only what was recorded';
  if (to === null) return `unknown: ${what}, and no later snapshot restores the state: ${effect}`;
  const hint = to < lastIndex ? `; --from ${to + 1} starts after the gap` : '';
  return `unknown: ${what}; up to entry ${to} (${timeText(toAt)}) ${effect}${hint}`;
}

function entriesText(from: number, to: number | null): string {
  if (to === null) return `entries from ${from} on are`;
  return from === to ? `entry ${from} is` : `entries ${from} to ${to} are`;
}

/**
 * Returns the notes for a replay with `--alert`. They keep the user from taking an unknown part of the log as proof
 * that the alert did not fire.
 */
function alertFilterLines({ alertFilter, unknown, possiblyMatching }: Findings): readonly string[] {
  if (alertFilter === null) return [];
  const possibly =
    possiblyMatching === 0
      ? []
      : [
          `note: ${withCommas(possiblyMatching)} recorded decisions and attempts there may be about it, or about other alerts`,
        ];
  if (unknown.length > 0) {
    const what =
      alertFilter.size === 0 && !alertFilter.hasRecorded
        ? 'no matching alert was seen, but whether one fired'
        : 'whether more happened to it';
    return [`note: ${what} in the unknown part cannot be known`, ...possibly];
  }
  if (alertFilter.size > 0) return [];
  return [
    'note: no matching alert fired in the replayed range',
    'hint: to find an alert by its host, series or summary, give that word without --alert',
  ];
}

/** Returns the last line, such as `replayed 12,345 entries (1,234,567 readings) in 1.2 s; 7 of 7 root hashes match`. */
function verdict({ journal, tally, proof }: Findings, tookMs: number): string {
  const { entries, readings } = tally;
  const what = `replayed ${countedWithCommas(entries, 'entry', 'entries')} (${countedWithCommas(readings, 'reading')})`;
  const took = `${(tookMs / 1000).toFixed(1)} s`;
  if (journal === undefined) return `${what} in ${took}; ${proofText(proof)}`;
  const read = `read ${countedWithCommas(journal.days, 'day')} of the journal`;
  if (entries === 0) return `${read} in ${took}`;
  const hasCompared = proof.compared + proof.differences.length > 0;
  return `${read} and ${what} in ${took}${hasCompared ? `; ${proofText(proof)}` : ''}`;
}

/** Returns the last line of a timeline, which says whether the log or the journal has answered. */
export function sourceLine(run: Findings, tookMs: number): string {
  const text = verdict(run, tookMs);
  const { journal, tally } = run;
  if (journal === undefined) return `from the log: ${text}`;
  if (tally.entries > 0) return `from the journal and the log: ${text}`;
  const took = `${(tookMs / 1000).toFixed(1)} s`;
  return `from the journal: read ${countedWithCommas(journal.days, 'day')} in ${took}; only --prove checks the root hashes`;
}

function proofText({ compared, matched, differences }: Findings['proof']): string {
  const chains = differences.filter(({ what }) => what === 'chain').length;
  const chainText =
    chains === 0
      ? ''
      : `; ${countedWithCommas(chains, 'chain hash differs', 'chain hashes differ')}`;
  if (compared === 0) return `there was no snapshot to compare with${chainText}`;
  return `${matched} of ${withCommas(compared)} root hashes match${chainText}`;
}

function differenceLines(difference: Difference): readonly string[] {
  const { index, at, what, recorded, replayed, reducerVersion, origin } = difference;
  const place = `the snapshot of index ${index} (${timeText(at)}, fold version ${reducerVersion})`;
  const hashes = `recorded ${recorded.slice(0, 16)}, replayed ${replayed.slice(0, 16)}`;
  const line = `differs: the ${what} hash at ${place}: ${hashes}`;
  if (what === 'chain') return [line, CHAIN_LINE];
  return origin === null ? [line] : [line, ...originLines(index, origin)];
}

const CHAIN_LINE =
  '  the snapshot belongs to another log: do not mix the contents of two data directories';

function originLines(index: number, origin: Origin): readonly string[] {
  const { provenUpTo, firstWriter, rows, rowCount } = origin;
  const since = provenUpTo === 0 ? 'the beginning' : `entry ${provenUpTo}, which is proven`;
  const writer =
    firstWriter === 0
      ? 'no entry in between writes the differing rows: an entry was lost, or another build wrote them'
      : `entry ${firstWriter} is the first in between that writes the differing rows`;
  return [
    `  the difference arose after ${since}, and no later than entry ${index}; ${writer}`,
    `  differing rows among those examined: ${rowCount}`,
    ...rows.map(rowLine),
    ...(rows.length < rowCount ? [`  … and ${rowCount - rows.length} more`] : []),
  ];
}

function rowLine({ table, key, recorded, replayed }: RowDifference): string {
  return `  ${table} ${cellText(key)}: recorded ${valueText(recorded)}, replayed ${valueText(replayed)}`;
}

/**
 * The number of characters shown of a row. A row may hold thousands of fingerprints, and its beginning identifies it.
 */
const VALUE_CHARACTERS = 200;

function valueText(value: unknown): string {
  if (value === null) return 'nothing';
  const text = cellText(JSON.stringify(value));
  return truncateToWidth(text, VALUE_CHARACTERS);
}
