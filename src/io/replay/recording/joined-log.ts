/**
 * Reads the logs of several members as one log. Entries that are missing or damaged in the first log are taken from the
 * others.
 *
 * An entry is taken from another member only if both logs have the same hash chain at a later index, which proves that
 * the first log had the same entry. Only one entry is held in memory at a time.
 */

import path from 'node:path';
import { isSameBytes } from '#log/by-series/numbers.ts';
import type { ReadModules } from '#log/disk.ts';
import type { LogEntry } from '#log/entry.ts';
import { chainAfter } from '#log/group.ts';
import type { LogItem, LogRange } from '#log/read-log.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { createReadOnlyDisk } from '#storage/disk/real-disk.ts';

/** The log of one member, with its copies of the older log. */
export interface MemberLog {
  readonly logFolder: string;
  read(range: LogRange): AsyncGenerator<LogItem, void, undefined>;
}

/** Returns read-only access to the log of a data directory or of an export. */
export function logIn(directory: string): ReadModules {
  const disk = createReadOnlyDisk({ directory: path.join(directory, 'log') });
  return { disk, digest: nodeDigest, compressor: brotliCompressor };
}

type EntryItem = Extract<LogItem, { readonly kind: 'entry' }>;

/**
 * Yields the entries of a range. The most up-to-date log must be first in `logs`. For each run of entries that is taken
 * from another log, one sentence is added to `healed`.
 */
export async function* readJoined(
  range: LogRange,
  logs: readonly MemberLog[],
  healed: Set<string>,
): AsyncGenerator<LogItem, void, undefined> {
  const [first, ...others] = logs;
  if (first === undefined) return;
  if (others.length === 0) {
    yield* first.read(range);
    return;
  }
  let next = range.from ?? 1;
  let problems: LogItem[] = [];
  for await (const item of first.read(range)) {
    if (item.kind === 'tail') yield item;
    else if (item.kind === 'damage') problems.push(item);
    else {
      const hole = { from: next, to: item.entry.index - 1 };
      if (hole.from <= hole.to) {
        // `item` is a view of a buffer, which stays valid while the other logs are read.
        next = yield* fill(hole, item, { first, others, problems, healed });
      }
      if (next === item.entry.index) noteHealed(problems, first, healed);
      else yield* problems;
      problems = [];
      yield item;
      next = item.entry.index + 1;
    }
  }
  const hole = { from: next, to: range.to ?? 0 };
  if (hole.from <= hole.to) {
    const later = await firstEntryOf({ from: hole.to + 1 }, first);
    if (later !== null) {
      next = yield* fill(hole, later, { first, others, problems, healed });
      if (next > hole.to) {
        noteHealed(problems, first, healed);
        return;
      }
    }
  }
  yield* problems;
}

interface Sources {
  readonly first: MemberLog;
  readonly others: readonly MemberLog[];
  readonly problems: readonly LogItem[];
  readonly healed: Set<string>;
}

interface Hole {
  readonly from: number;
  readonly to: number;
}

/**
 * Yields the entries of a hole that the other logs have. `later` is an entry of the first log after the hole. Returns
 * the index of the next entry that is needed.
 */
async function* fill(
  { from, to }: Hole,
  later: EntryItem,
  { first, healed, others }: Sources,
): AsyncGenerator<LogItem, number, undefined> {
  const same: MemberLog[] = [];
  for (const other of others) if (await holds(other, later)) same.push(other);
  let next = from;
  let before: Uint8Array | null = null;
  for await (const item of readJoined({ from, to }, same, healed)) {
    if (item.kind !== 'entry') continue;
    if (before !== null && item.entry.index === next && !follows(before, item)) break;
    before = item.chain.slice();
    next = item.entry.index + 1;
    yield item;
  }
  if (next > from) {
    const directories = same.map(({ logFolder }) => logFolder).join(' or ');
    healed.add(
      `${first.logFolder} lacks entries ${from} to ${next - 1}: they are taken from ` +
        `${directories}, as the hash chain proves`,
    );
  }
  return next;
}

function follows(before: Uint8Array, { chain, entry }: EntryItem): boolean {
  return isSameBytes(chainAfter(before, entry, nodeDigest), chain);
}

/** Returns whether a log has this entry with the same hash chain, and therefore the same entries before it. */
async function holds(log: MemberLog, { chain, entry }: EntryItem): Promise<boolean> {
  const found = await firstEntryOf({ from: entry.index, to: entry.index }, log);
  return found !== null && isSameBytes(found.chain, chain);
}

async function firstEntryOf(range: LogRange, log: MemberLog): Promise<EntryItem | null> {
  for await (const item of log.read(range)) if (item.kind === 'entry') return item;
  return null;
}

function noteHealed(
  problems: readonly LogItem[],
  { logFolder }: MemberLog,
  healed: Set<string>,
): void {
  for (const problem of problems) {
    if (problem.kind !== 'damage') continue;
    const { file, offset, what } = problem.damage;
    healed.add(`${logFolder}/${file} is damaged at byte ${offset}: ${what}; nothing is missing`);
  }
}

/**
 * Returns the term and index of a log's last entry. Of two logs, the log with the greater term and index has all
 * committed entries.
 */
export async function lastOf(
  log: MemberLog,
  segments: readonly number[],
): Promise<Pick<LogEntry, 'index' | 'term'>> {
  for (const from of segments.toReversed()) {
    let last: Pick<LogEntry, 'index' | 'term'> | null = null;
    for await (const item of log.read({ from })) {
      if (item.kind === 'entry') last = { index: item.entry.index, term: item.entry.term };
    }
    if (last !== null) return last;
  }
  return { index: 0, term: 0 };
}
