/**
 * Checks the invariants of an open log. Each has one function, which throws if the invariant is violated.
 *
 * 1. Segments have consecutive sequence numbers, and the log holds every entry from the first segment to the tail.
 * 2. Every entry after `base` has exactly one term. The runs of terms begin right after `base`, increase in index and
 *    in term, and end with the term of the tail.
 * 3. The durable mark names a position that a sync has reached.
 * 4. The durable mark never moves back.
 *
 * The log checks 1 and 2 when it is opened and when a segment begins, 3 when it is opened, and 4 before each write of
 * the mark. The cost grows with the number of segments and terms, not with the number of entries.
 */

import type { SegmentRef } from './closed-segment.ts';
import { laterPosition, type DurablePosition } from './durable-mark.ts';
import type { LogPoint, TermRun } from './entry.ts';

/** The last entry of a log. */
export type Last = Pick<LogPoint, 'index' | 'term'>;

/** Checks invariant 1. `segments` are in the order of writing, and `last` is the end of the log. */
export function checkSegments(segments: readonly Pick<SegmentRef, 'header'>[], last: Last): void {
  hold(1, segments.length > 0, 'there is no segment');
  for (const [i, { header }] of segments.entries()) {
    const { previous, sequence } = header;
    const before = segments[i - 1]?.header;
    const follows = before === undefined || sequence === before.sequence + 1;
    hold(1, follows, `segment ${sequence} comes after segment ${before?.sequence}`);
    const isNewest = i === segments.length - 1;
    const reaches = !isNewest || previous.index <= last.index;
    hold(1, reaches, `segment ${sequence} begins after ${previous.index}, beyond ${last.index}`);
  }
}

/** Checks invariant 2. `runs` describe the entries after `base` up to `last`. */
export function checkSuffix(base: Last, runs: readonly TermRun[], last: Last): void {
  let before = base;
  for (const [i, run] of runs.entries()) {
    const begins = i === 0 ? run.from === base.index + 1 : run.from > before.index;
    const rises = i === 0 ? run.term >= base.term : run.term > before.term;
    const what = `term ${run.term} from ${run.from} on, after term ${before.term} at ${before.index}`;
    hold(2, begins && rises, what);
    before = { index: run.from, term: run.term };
  }
  const isComplete = runs.length === 0 ? last.index === base.index : before.index <= last.index;
  hold(2, isComplete, `the terms reach entry ${before.index}, and the log entry ${last.index}`);
  hold(2, before.term === last.term, `the tail is of term ${last.term}, not ${before.term}`);
}

/**
 * Checks invariant 3. `mark` is the mark on disk, if there is one, and `synced` is the position that syncs have
 * reached.
 */
export function checkMark(mark: DurablePosition | undefined, synced: DurablePosition): void {
  if (mark === undefined) return;
  const isSame = mark.sequence === synced.sequence;
  const isSynced =
    laterPosition(synced, mark) === synced && (!isSame || mark.index <= synced.index);
  hold(3, isSynced, `${positionText(mark)} is beyond ${positionText(synced)}`);
}

/**
 * Checks invariant 4. `next` is about to be written to the mark. `before` is its previous position, or undefined for
 * the first write.
 */
export function checkMarkRises(before: DurablePosition | undefined, next: DurablePosition): void {
  if (before === undefined) return;
  hold(
    4,
    laterPosition(next, before) === next,
    `${positionText(next)} after ${positionText(before)}`,
  );
}

function positionText({ index, offset, sequence }: DurablePosition): string {
  return `byte ${offset} of segment ${sequence} (entry ${index})`;
}

function hold(invariant: number, holds: boolean, otherwise: string): void {
  if (!holds) throw new Error(`invariant ${invariant} of the log: ${otherwise}`);
}
