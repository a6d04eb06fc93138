/**
 * Timers: an index of deadlines, as rows of the state.
 *
 * Promise: setting a timer copies a bucket, not the index; the next due time is cached while the
 * index has not changed. A timer may be outdated: the row is checked when it fires, so a deadline
 * that only becomes later need not move its timer.
 */

import { compareStrings } from './compare-strings.ts';
import { isEmpty } from './pages.ts';
import { sorted, type Steps } from './steps.ts';
import { visitRow } from './visited.ts';
import type { RowPage } from './row-page.ts';
import { changedSlots, changesIn } from './table-changes.ts';
import { entries, hashOf, LEVEL_SLOTS, Rewrite, type Directories } from './table.ts';

/** By minute of the epoch, then by a hash of the key: key → time in epoch milliseconds. */
export type Timers = Readonly<Record<number, Directories<number>>>;

export interface Timer {
  readonly key: string;
  readonly at: number;
}

const MINUTE_MS = 60_000;
/** The cached earliest time below a node; the objects are immutable. */
const earliest = new WeakMap<object, number>();
const NONE: Directories<number> = {};

/** A timer that is set or cleared; `at` is the time that it is set to, which is how it is found. */
export interface TimerChange extends Timer {
  readonly set: boolean;
}

/** Changes that are made between two pauses. */
const CHANGES_PER_STEP = 4_096;

/**
 * {@link changedTimers} in steps. Many changes are made by directory: a page that each step copied again would outlive the
 * young generation each time, and a million timers would leave a gigabyte for a long collection.
 */
export function* changedTimersInSteps(
  timers: Timers,
  changes: readonly TimerChange[],
): Steps<Timers> {
  if (changes.length <= CHANGES_PER_STEP) return changedTimers(timers, changes);
  const byDirectory = Array.from({ length: LEVEL_SLOTS }, (): TimerChange[] => []);
  for (const [i, change] of changes.entries()) {
    if (i % CHANGES_PER_STEP === 0) yield;
    byDirectory[Math.floor(hashOf(change.key) / LEVEL_SLOTS)]?.push(change);
  }
  let changed = timers;
  for (const same of byDirectory) {
    for (let i = 0; i < same.length; i += CHANGES_PER_STEP) {
      changed = changedTimers(changed, same.slice(i, i + CHANGES_PER_STEP));
      yield;
    }
  }
  return changed;
}

/** The timers with these changes, applied in order. */
export function changedTimers(timers: Timers, changes: Iterable<TimerChange>): Timers {
  const minutes = new Map<number, Rewrite<number>>();
  /** The earliest time; undefined when the earliest timer may have been cleared. */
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

/** Timers with `at <= now`, earliest first and then by key, at most `countMax` of them. */
export function dueTimers(timers: Timers, now: number, countMax: number): readonly Timer[] {
  if (!hasDue(timers, now)) return [];
  const due: Timer[] = [];
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now) continue;
    // oxlint-disable-next-line walks/in-steps -- for what is due of a few, and for tools
    for (const [key, at] of entries({ size: 0, directories })) {
      if (at <= now) due.push({ key, at });
    }
  }
  return due.sort(byTimeThenKey).slice(0, countMax);
}

/**
 * All timers with `at <= now`, earliest first and then by key. The search ends with the directory, a 64th of a minute's
 * timers, in which it has found `enough`; earlier minutes come first.
 */
export function* allDue(timers: Timers, now: number, enough = Infinity): Steps<readonly Timer[]> {
  const due: Timer[] = [];
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now) continue;
    for (const directory of Object.values(directories)) {
      if (due.length >= enough) break;
      addDueOfDirectory(due, directory, now);
      yield;
    }
  }
  return yield* sorted(due, byTimeThenKey);
}

/** Reads only pages with a due timer: a minute may have a hundred thousand that are not due yet. */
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
 * Timers with `at <= now`, at most `countMax` of them, earliest first and then by key. Those of an
 * earlier minute come before those of a later one; the order within one minute is not defined if
 * there are more. The cost depends on the pages with these timers, not on the number of other
 * timers.
 */
export function someDue(timers: Timers, now: number, countMax: number): readonly Timer[] {
  if (!hasDue(timers, now)) return [];
  const due: Timer[] = [];
  // Keys that are whole numbers come in their order.
  for (const [slot, directories] of Object.entries(timers)) {
    if (Number(slot) * MINUTE_MS > now || due.length >= countMax) break;
    for (const directory of Object.values(directories)) {
      if (due.length >= countMax) break;
      addDueOfDirectory(due, directory, now);
    }
  }
  return due.sort(byTimeThenKey).slice(0, countMax);
}

/** The first span after the earliest timer that {@link oldestDue} searches. */
const FIRST_SPAN_MS = 64;

/**
 * As {@link someDue}, but from a span after the earliest timer that is little longer than it must be. So a backlog delays all
 * timers alike, at the cost of several searches.
 */
export function oldestDue(timers: Timers, now: number, countMax: number): readonly Timer[] {
  for (let spanMs = FIRST_SPAN_MS; ; spanMs *= 4) {
    const until = Math.min(now, nextTimer(timers) + spanMs);
    const due = someDue(timers, until, countMax);
    if (due.length >= countMax || until === now) return due;
  }
}

/** Whether a timer has `at <= now`. Reads no page while all timers are of later minutes. */
export function hasDue(timers: Timers, now: number): boolean {
  if (!earliest.has(timers) && firstMinute(timers) * MINUTE_MS > now) return false;
  return nextTimer(timers) <= now;
}

function firstMinute(timers: Timers): number {
  let first = Infinity;
  for (const slot in timers) first = Math.min(first, Number(slot));
  return first;
}

/** The earliest time in the index, or Infinity. */
export function nextTimer(timers: Timers): number {
  const known = earliest.get(timers);
  if (known !== undefined) return known;
  const minute = timers[firstMinute(timers)];
  const next = minute === undefined ? Infinity : earliestIn(minute, 2);
  earliest.set(timers, next);
  return next;
}

/**
 * The earliest time under a node, which is `levels` above its pages; only changed parts are read
 * since the last call.
 */
function earliestIn(node: object, levels: number): number {
  let next = Infinity;
  // To read a page costs less than an entry of a WeakMap, which each garbage collection visits.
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
 * The timers that were set and cleared between two versions of an index, in any order. The cost
 * depends on the pages that differ, if one version was made from the other; the result is correct
 * for any two versions.
 */
export function* changesOfTimers(before: Timers, after: Timers): Generator<TimerChange> {
  for (const minute of changedSlots(before, after)) {
    const [earlier, later] = [before[minute] ?? NONE, after[minute] ?? NONE];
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

/** The order of timers: the earliest first, and by their keys at the same time. */
export function byTimeThenKey(a: Timer, b: Timer): number {
  if (a.at !== b.at) return a.at - b.at;
  return compareStrings(a.key, b.key);
}
