/**
 * One log out of those of several members: what is missing or damaged in the first is taken from the others.
 *
 * Promise: an entry is taken from another member only where the hash chains of both agree behind it, so it is
 * the entry that the first one had. Entries are held one at a time.
 */

import type { ReadModules } from '../../../log/disk.ts';
import type { LogEntry } from '../../../log/entry.ts';
import { chainAfter } from '../../../log/group.ts';
import { readLog, type LogItem, type LogRange } from '../../../log/read-log.ts';

type EntryItem = Extract<LogItem, { readonly kind: 'entry' }>;

/**
 * The entries of a range. `logs` begins with the one that is the most up to date. `healed` gets a sentence for
 * each stretch that came from another log, once.
 */
export async function* readJoined(
  range: LogRange,
  logs: readonly ReadModules[],
  healed: Set<string>,
): AsyncGenerator<LogItem, void, undefined> {
  const [first, ...others] = logs;
  if (first === undefined) return;
  if (others.length === 0) {
    yield* readLog(range, first);
    return;
  }
  let next = range.from ?? 1;
  let problems: LogItem[] = [];
  for await (const item of readLog(range, first)) {
    if (item.kind === 'tail') yield item;
    else if (item.kind === 'damage') problems.push(item);
    else {
      const hole = { from: next, to: item.entry.index - 1 };
      if (hole.from <= hole.to) {
        // The entry is a view of a buffer that stays as it is while others are read.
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
    const behind = await firstEntryOf({ from: hole.to + 1 }, first);
    if (behind !== null) {
      next = yield* fill(hole, behind, { first, others, problems, healed });
      if (next > hole.to) {
        noteHealed(problems, first, healed);
        return;
      }
    }
  }
  yield* problems;
}

interface Sources {
  readonly first: ReadModules;
  readonly others: readonly ReadModules[];
  readonly problems: readonly LogItem[];
  readonly healed: Set<string>;
}

interface Hole {
  readonly from: number;
  readonly to: number;
}

/** Gives what the others have of a hole that ends somewhere before `behind`; returns the next index wanted. */
async function* fill(
  { from, to }: Hole,
  behind: EntryItem,
  { first, healed, others }: Sources,
): AsyncGenerator<LogItem, number, undefined> {
  const same: ReadModules[] = [];
  for (const other of others) if (await holds(other, behind)) same.push(other);
  let next = from;
  let before: Uint8Array | null = null;
  for await (const item of readJoined({ from, to }, same, healed)) {
    if (item.kind !== 'entry') continue;
    if (before !== null && item.entry.index === next && !follows(before, item, first)) break;
    before = item.chain.slice();
    next = item.entry.index + 1;
    yield item;
  }
  if (next > from) {
    const directories = same.map(({ disk }) => disk.directory).join(' or ');
    healed.add(
      `${first.disk.directory} lacks entries ${from} to ${next - 1}: they are taken from ` +
        `${directories}, as the hash chain proves`,
    );
  }
  return next;
}

function follows(
  before: Uint8Array,
  { chain, entry }: EntryItem,
  { digest }: ReadModules,
): boolean {
  return equal(chainAfter(before, entry, digest), chain);
}

/** Whether a log has this entry, and therefore the same entries before it. */
async function holds(log: ReadModules, { chain, entry }: EntryItem): Promise<boolean> {
  const found = await firstEntryOf({ from: entry.index, to: entry.index }, log);
  return found !== null && equal(found.chain, chain);
}

async function firstEntryOf(range: LogRange, log: ReadModules): Promise<EntryItem | null> {
  for await (const item of readLog(range, log)) if (item.kind === 'entry') return item;
  return null;
}

function noteHealed(
  problems: readonly LogItem[],
  { disk }: ReadModules,
  healed: Set<string>,
): void {
  for (const problem of problems) {
    if (problem.kind !== 'damage') continue;
    const { file, offset, what } = problem.damage;
    healed.add(
      `${disk.directory}/${file} is damaged at byte ${offset}: ${what}; nothing is missing`,
    );
  }
}

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

/** The term and index of the last entry of a log: of two logs, the greater one has all that was committed. */
export async function lastOf(
  log: ReadModules,
  segments: readonly number[],
): Promise<Pick<LogEntry, 'index' | 'term'>> {
  for (const from of segments.toReversed()) {
    let last: Pick<LogEntry, 'index' | 'term'> | null = null;
    for await (const item of readLog({ from }, log)) {
      if (item.kind === 'entry') last = { index: item.entry.index, term: item.entry.term };
    }
    if (last !== null) return last;
  }
  return { index: 0, term: 0 };
}
