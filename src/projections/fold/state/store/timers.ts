/**
 * An immutable table of timers, which is part of the state and is indexed by due time.
 *
 * Setting a timer copies one page, not the whole table. The next due time is cached while the table is unchanged. A
 * timer may be outdated, because its row is checked again when it fires. So a deadline that only moves later does not
 * need a new timer.
 */

import { compareStrings } from './compare-strings.ts';
import { sortInterruptibly, type Interruptible } from './interruptible.ts';
import { isEmpty } from './paged-table.ts';
import type { RowPage } from './row-page.ts';
import { changedSlots, changesIn } from './table-changes.ts';
import { entries, hashOf, LEVEL_SLOTS, Rewrite, type Directories } from './table.ts';
import { visitRow } from './visited.ts';

/** Timers by minute since the epoch, then by a hash of the key. Each page maps keys to times in epoch milliseconds. */
export type Timers = Readonly<Record<number, Directories<number>>>;

export interface Timer {
  readonly key: string;
  readonly at: number;
}

const MINUTE_MS = 60_000;
/** Caches the earliest time under each node. Nodes are immutable, so an entry never goes stale. */
const earliest = new WeakMap<object, number>();
const NONE: Directories<number> = {};

/**
 * Sets or clears a timer. To clear a timer, `at` must be the time that it was set to, because that is how it is found.
 */
export interface TimerChange extends Timer {
  readonly set: boolean;
}

/** The number of changes to apply before yielding to the event loop. */
const CHANGES_PER_YIELD = 4_096;

/**
 * Like {@link changedTimers}, but yields while it works. Many changes are applied one directory at a time.
 * Otherwise every batch would copy the same pages again, these copies would reach V8's old generation, and a million
 * timers would leave a gigabyte of garbage.
 */
export function* changedTimersInterruptibly(
  timers: Timers,
  changes: readonly TimerChange[],
): Interruptible<Timers> {
  if (changes.length <= CHANGES_PER_YIELD) return changedTimers(timers, changes);
  const byDirectory = Array.from({ length: LEVEL_SLOTS }, (): TimerChange[] => []);
  for (const [i, change] of changes.entries()) {
    if (i % CHANGES_PER_YIELD === 0) yield;
    byDirectory[Math.floor(hashOf(change.key) / LEVEL_SLOTS)]?.push(change);
  }
  let changed = timers;
  for (const same of byDirectory) {
    for (let i = 0; i < same.length; i += CHANGES_PER_YIELD) {
      changed = changedTimers(changed, same.slice(i, i + CHANGES_PER_YIELD));
      yield;
    }
  }
  return changed;
}

/** Returns the timers with the changes applied in order. */
export function changedTimers(timers: Timers, changes: Iterable<TimerChange>): Timers {
  const minutes = new Map<number, Rewrite<number>>();
  /** Track the earliest time. It becomes undefined if the earliest timer may have been cleared. */
  let first = earliest.get(timers);
  for (const { key, at, set } of changes) {
    const slot = Math.floor(at / MINUTE_MS);
    let minute = minutes.get(slot);
    if (minute === undefined) {
      minute = new Rewrite(timers[slot] ?? NONE);
      minutes.set(slot, minute);
    }
    minute.change(key, (before) => {
      const after = set ? at : before === at ? undefined : before;
      if (before !== after && before === first) first = undefined;
      if (set && first !== undefined) first = Math.min(first, at);
      return after;
    });
  }
  const all: Record<number, Directories<number>> = { ...timers };
  let isChanged = false;
  for (const [slot, minute] of minutes) {
    const directories = minute.finish();
    if (directories === (timers[slot] ?? NONE)) continue;
    isChanged = true;
    if (isEmpty(directories)) delete all[slot];
    else all[slot] = directories;
  }
  if (!isChanged) return timers;
  if (first !== undefined) earliest.set(all, first);
  return all;
}

/** Returns up to `countMax` timers with `at <= now`, sorted by time and then by key. */
export function dueTimers(timers: Timers, now: number, countMax: number): readonly Timer[] {
  if (!hasDue(timers, now)) return [];
  const due: Timer[] = [];
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now) continue;
    // oxlint-disable-next-line walks/interruptible -- only exports and the snapshot tool call this
    for (const [key, at] of entries({ size: 0, directories })) {
      if (at <= now) due.push({ key, at });
    }
  }
  return due.sort(byTimeThenKey).slice(0, countMax);
}

/**
 * Returns the timers with `at <= now`, sorted by time and then by key. The search goes minute by minute, and stops
 * after the directory (1/64 of a minute's timers) in which it reaches `enough` timers.
 */
export function* allDue(
  timers: Timers,
  now: number,
  enough = Infinity,
): Interruptible<readonly Timer[]> {
  const due: Timer[] = [];
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now) continue;
    for (const directory of Object.values(directories)) {
      if (due.length >= enough) break;
      addDueOfDirectory(due, directory, now);
      yield;
    }
  }
  return yield* sortInterruptibly(due, byTimeThenKey);
}

/**
 * Adds the due timers of a directory to `due`. It skips pages without a due timer, because a minute may have a hundred
 * thousand timers that are not due yet.
 */
function addDueOfDirectory(
  due: Timer[],
  directory: Directories<number>[number],
  now: number,
): void {
  if (earliestIn(directory, 1) > now) return;
  for (const page of Object.values(directory)) {
    if (earliestIn(page, 0) <= now) addDue(due, page, now);
  }
}

function addDue(due: Timer[], { keys, rows }: TimersPage, now: number): void {
  for (const [i, key] of keys.entries()) {
    const at = rows[i] as number;
    visitRow();
    if (at <= now) due.push({ key, at });
  }
}

/**
 * Returns up to `countMax` timers with `at <= now`, sorted by time and then by key. If more are due, timers of earlier
 * minutes are preferred, but the choice within one minute is arbitrary. The cost depends only on the pages that hold
 * these timers.
 */
export function someDue(timers: Timers, now: number, countMax: number): readonly Timer[] {
  if (!hasDue(timers, now)) return [];
  const due: Timer[] = [];
  // The minutes are visited in ascending order, because JavaScript sorts integer keys.
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now || due.length >= countMax) break;
    for (const directory of Object.values(directories)) {
      if (due.length >= countMax) break;
      addDueOfDirectory(due, directory, now);
    }
  }
  return due.sort(byTimeThenKey).slice(0, countMax);
}

/** The initial length of the time span after the earliest timer that {@link oldestDue} searches. */
const FIRST_SPAN_MS = 64;

/**
 * Like {@link someDue}, but returns roughly the oldest timers. It searches a growing span after the earliest timer
 * until it has found enough. So a backlog delays all timers equally, at the cost of several searches.
 */
export function oldestDue(timers: Timers, now: number, countMax: number): readonly Timer[] {
  for (let spanMs = FIRST_SPAN_MS; ; spanMs *= 4) {
    const until = Math.min(now, nextTimer(timers) + spanMs);
    const due = someDue(timers, until, countMax);
    if (due.length >= countMax || until === now) return due;
  }
}

/** Whether any timer has `at <= now`. It reads no page if all timers are in later minutes. */
export function hasDue(timers: Timers, now: number): boolean {
  if (!earliest.has(timers) && firstMinute(timers) * MINUTE_MS > now) return false;
  return nextTimer(timers) <= now;
}

function firstMinute(timers: Timers): number {
  let first = Infinity;
  for (const slot in timers) first = Math.min(first, Number(slot));
  return first;
}

/** Returns the time of the earliest timer, or Infinity if there is none. */
export function nextTimer(timers: Timers): number {
  const known = earliest.get(timers);
  if (known !== undefined) return known;
  const minute = timers[firstMinute(timers)];
  const next = minute === undefined ? Infinity : earliestIn(minute, 2);
  earliest.set(timers, next);
  return next;
}

/**
 * Returns the earliest time under a node that is `levels` levels above the pages. Results are cached, so only changed
 * parts are read again.
 */
function earliestIn(node: object, levels: number): number {
  let next = Infinity;
  // Pages are not cached. Reading a page costs less than a WeakMap entry, which every garbage collection must visit.
  if (levels === 0) {
    for (const at of (node as TimersPage).rows) next = Math.min(next, at);
    return next;
  }
  const known = earliest.get(node);
  if (known !== undefined) return known;
  for (const child of Object.values(node)) {
    next = Math.min(next, earliestIn(child as object, levels - 1));
  }
  earliest.set(node, next);
  return next;
}

/**
 * Yields the timers that were set or cleared between two versions of a table, in no particular order. If one version
 * was derived from the other, the cost depends only on the changed pages. The result is correct for any two versions.
 */
export function* changesOfTimers(before: Timers, after: Timers): Generator<TimerChange> {
  for (const minute of changedSlots(before, after)) {
    const earlier = before[minute] ?? NONE;
    const later = after[minute] ?? NONE;
    for (const position of changedSlots(earlier, later)) {
      const changes = changesIn({ directories: earlier }, { directories: later }, position);
      for (const { key, before: was, after: is } of changes) {
        visitRow();
        if (is !== undefined) yield { key, at: is, set: true };
        if (was !== undefined) yield { key, at: was, set: false };
      }
    }
  }
}

type TimersPage = RowPage<number>;

/** Compares timers by time, and timers with the same time by key. */
export function byTimeThenKey(a: Timer, b: Timer): number {
  if (a.at !== b.at) return a.at - b.at;
  return compareStrings(a.key, b.key);
}
