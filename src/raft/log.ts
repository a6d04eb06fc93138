/**
 * The core's view of the log: the terms of all entries, and a window of the most recent entries themselves.
 *
 * However long the log grows, memory is bounded by `windowBytesMax` plus the entries that are not yet durable. The term
 * of every index in [compacted, last] is always known. `durableIndex` is set from outside, because only the order of
 * writes shows whether an entry is on disk.
 */

import { entryBytes } from './limits.ts';
import type { Entry, SnapshotPosition, TermRun } from './types.ts';

export interface LogStart {
  readonly compacted: { readonly index: number; readonly term: number };
  readonly lastIndex: number;
  readonly terms: readonly TermRun[];
}

export class LogView {
  /** The last index that was dropped from the log. A snapshot covers it and all earlier entries. */
  compactedIndex: number;
  compactedTerm: number;
  lastIndex: number;
  /** Every entry up to this index is on disk, in the form that it has in this log. */
  durableIndex: number;
  windowBytes = 0;

  readonly #windowBytesMax: number;
  #runs: TermRun[];
  /**
   * The entries from `windowFirst` to `lastIndex`. The first `#head` slots are empty, because their entries were
   * evicted.
   */
  #window: (Entry | undefined)[] = [];
  #head = 0;

  constructor(start: LogStart, windowBytesMax: number) {
    this.compactedIndex = start.compacted.index;
    this.compactedTerm = start.compacted.term;
    this.lastIndex = start.lastIndex;
    this.durableIndex = start.lastIndex;
    this.#runs = [...start.terms];
    this.#windowBytesMax = windowBytesMax;
    this.#checkRuns();
  }

  get firstIndex(): number {
    return this.compactedIndex + 1;
  }

  get lastTerm(): number {
    return this.#runs.at(-1)?.term ?? this.compactedTerm;
  }

  /** The first index whose entry is in memory, or `lastIndex` + 1 if no entry is. */
  get windowFirst(): number {
    return this.lastIndex + 1 - (this.#window.length - this.#head);
  }

  /** Returns the term at `index`, or undefined outside [compactedIndex, lastIndex]. */
  term(index: number): number | undefined {
    if (index < this.compactedIndex || index > this.lastIndex) return undefined;
    if (index === this.compactedIndex) return this.compactedTerm;
    return this.#runs.findLast((run) => run.from <= index)?.term;
  }

  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }

  /** Whether a log with this last index and term is at least as up-to-date as this log (paper 5.4.1). */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /**
   * Returns the highest index up to `index` whose term is at most `term`.
   *
   * Later entries cannot agree with a log that has `term` at `index`, so a whole run of conflicting entries is skipped
   * at once (the optimization in section 5.3 of the paper).
   */
  lastIndexWithin(index: number, term: number): number {
    let upTo = Math.min(index, this.lastIndex);
    for (let at = this.#runs.length - 1; at >= 0; at--) {
      const run = this.#runs[at];
      if (run === undefined || run.from > upTo) continue;
      if (run.term <= term) return upTo;
      upTo = run.from - 1;
    }
    return upTo;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index !== this.lastIndex + 1 || entry.term < this.lastTerm) {
        throw new Error(
          `raft log: entry ${entry.term}/${entry.index} cannot follow ` +
            `${this.lastTerm}/${this.lastIndex}`,
        );
      }
      if (entry.term > this.lastTerm || this.#runs.length === 0) {
        this.#runs.push({ term: entry.term, from: entry.index });
      }
      this.#window.push(entry);
      this.windowBytes += entryBytes(entry);
      this.lastIndex = entry.index;
    }
    this.shrinkWindow();
  }

  /** Drops every entry from `from` on. */
  truncateFrom(from: number): void {
    while (this.lastIndex >= from) {
      this.lastIndex--;
      if (this.#window.length > this.#head) this.#release(this.#window.pop());
    }
    this.#runs = this.#runs.filter((run) => run.from < from);
    this.durableIndex = Math.min(this.durableIndex, from - 1);
  }

  /** Empties the log, which restarts after a snapshot that is not yet durable. */
  resetTo(snapshot: SnapshotPosition): void {
    this.compactedIndex = snapshot.index;
    this.compactedTerm = snapshot.term;
    this.lastIndex = snapshot.index;
    this.durableIndex = 0;
    this.windowBytes = 0;
    this.#runs = [];
    this.#window = [];
    this.#head = 0;
  }

  compact(index: number): void {
    const term = this.term(index);
    if (term === undefined || index > this.durableIndex) {
      throw new Error(
        `raft log: cannot compact to ${index}; the durable log is ` +
          `[${this.firstIndex}, ${this.durableIndex}]`,
      );
    }
    this.compactedIndex = index;
    this.compactedTerm = term;
    const covering = this.#runs.findLastIndex((run) => run.from <= index + 1);
    this.#runs = this.lastIndex === index ? [] : this.#runs.slice(Math.max(covering, 0));
    const [first] = this.#runs;
    if (first !== undefined) this.#runs[0] = { term: first.term, from: index + 1 };
    while (this.windowFirst <= index) this.#dropOldest();
  }

  /**
   * Returns as many entries of [from, to] as fit into `bytesMax`, but at least one. Undefined if the entry at `from`
   * was evicted from memory.
   */
  slice(from: number, to: number, bytesMax: number): readonly Entry[] | undefined {
    if (from > Math.min(to, this.lastIndex)) return [];
    if (from < this.windowFirst) return undefined;
    const start = this.#head + from - this.windowFirst;
    const end = start + Math.min(to, this.lastIndex) - from + 1;
    const entries: Entry[] = [];
    let bytes = 0;
    for (let at = start; at < end; at++) {
      const entry = this.#window[at];
      if (entry === undefined) break;
      bytes += entryBytes(entry);
      if (entries.length > 0 && bytes > bytesMax) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Whether `entries`, which the host has read from disk, match this log starting at `from`. */
  agreesWith(from: number, entries: readonly Entry[]): boolean {
    return entries.every((entry, at) => {
      return entry.index === from + at && this.matches(entry.index, entry.term);
    });
  }

  /**
   * Evicts the oldest entries until the window fits into `bytesMax`, but no entry after `upTo`. Entries that are not
   * durable stay, because they exist nowhere else.
   */
  shrinkWindow(bytesMax = this.#windowBytesMax, upTo = this.lastIndex): void {
    while (this.windowBytes > bytesMax && this.windowFirst <= Math.min(upTo, this.durableIndex)) {
      this.#dropOldest();
    }
  }

  #dropOldest(): void {
    this.#release(this.#window[this.#head]);
    this.#window[this.#head] = undefined;
    this.#head++;
    // Copy the array only when half of its slots are empty, which keeps the cost per entry constant.
    if (this.#head * 2 > this.#window.length) {
      this.#window = this.#window.slice(this.#head);
      this.#head = 0;
    }
  }

  #release(entry: Entry | undefined): void {
    if (entry !== undefined) this.windowBytes -= entryBytes(entry);
  }

  #checkRuns(): void {
    const rising = this.#runs.every((run, at) => {
      const before = this.#runs[at - 1] ?? { term: this.compactedTerm - 1, from: -1 };
      return run.term > before.term && run.from > before.from && run.from <= this.lastIndex;
    });
    const covers = (this.#runs[0]?.from ?? this.firstIndex) === this.firstIndex;
    const empty = this.lastIndex === this.compactedIndex;
    if (!rising || !covers || empty !== (this.#runs.length === 0)) {
      throw new Error(
        `raft log: terms ${JSON.stringify(this.#runs)} do not describe ` +
          `[${this.firstIndex}, ${this.lastIndex}]`,
      );
    }
  }
}
