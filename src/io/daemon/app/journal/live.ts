/**
 * Records the entries that the node folds. The fold only queues them, and never waits. If the queue is full or a write
 * fails, recording pauses, and the repair later fills the hole.
 */

import { EventLoopYield, realPace } from '#base/lib/event-loop-yield.ts';
import type { FoldedEntry, FoldFollower, View } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { EntryPosition } from '#replay/journal/chunks.ts';
import { pendingEntryOf, type PendingEntry } from '#replay/journal/recorder.ts';
import { JournalWriter, type WriterOptions } from '#replay/journal/writer.ts';
import { BackgroundPace } from '../../node/storage/background-pace.ts';
import { checkFreeSpace } from './limits.ts';

/** A change waits this long in the queue, so that the decisions and sends that it causes come first. */
const RECORD_AFTER_MS = 50;
const FLUSH_MS = 1_000;
/** Recording a storm pauses between its slices, so that the storm's alerts and pages come first. */
const STORM_PAUSES = { pauseMs: 100, forMs: 5_000 } as const;
/** Recording stops pausing once the queue has reached this part of its limit. */
const URGENT_PART = 1 / 4;
/** Each new file writes all rows, so the pause doubles while problems follow each other. */
const PAUSE_MS = { first: 1_000, max: 300_000 } as const;
/**
 * The estimated memory that the queue retains. A change retains the pages of the state that its entry has replaced. A
 * reading replaces a row if it feeds an expression check, and otherwise only a few numbers.
 */
const RETAINED_BYTES = { entry: 64, change: 32_768, row: 256, numbers: 32 } as const;

type Position = Omit<View, 'state'>;

export interface LiveOptions extends Omit<WriterOptions, 'run'> {
  /** The last entry that the node has folded. */
  readonly start: Position;
  /** The journal already has the entries up to this index, which a node folds again after a crash. */
  readonly recordedIndex: number;
  readonly queueBytesMax: number;
}

export interface LiveModules {
  readonly clock: Clock;
  /** Returns the name of the leader of a term, or null if it is not known. */
  readonly leaderOf: (term: number) => string | null;
  readonly onProblem: (problem: string) => void;
  /** Called when a hole is ready for the repair. */
  readonly onHole: () => void;
}

/** Consecutive entries that go to one writer. */
interface Run {
  readonly writer: JournalWriter;
  /** The entry before the first entry of the run. */
  readonly base: EntryPosition;
  readonly queue: PendingEntry[];
  queueBytes: number;
  /** The newest entry of the run, which may be one of Raft's own entries. */
  last: EntryPosition;
  /** True once the run takes no further entries. */
  isOver: boolean;
}

export class LiveRecorder implements FoldFollower {
  readonly #options: LiveOptions;
  readonly #modules: LiveModules;
  /** The last entry with commands, or the snapshot that the state was loaded from. */
  #folded: Position;
  #recordedIndex: number;
  #flushed: EntryPosition | null = null;
  #run: Run | null = null;
  #pauseMs = 0;
  #pausedUntilMs = -Infinity;
  /** The end of the writes so far, and the one write that waits for that end. */
  #written: Promise<void> = Promise.resolve();
  #isWriteWaiting = false;
  #isFlushDue = false;
  /** The number of callers that wait for {@link flush}. */
  #waiters = 0;
  readonly #pace: BackgroundPace;
  #giveWay: (() => Promise<void>) | undefined;
  #cancelRecord: (() => void) | null = null;
  #cancelFlush: (() => void) | null = null;

  constructor(options: LiveOptions, modules: LiveModules) {
    this.#options = options;
    this.#modules = modules;
    this.#pace = new BackgroundPace(modules.clock);
    this.#folded = options.start;
    this.#recordedIndex = options.recordedIndex;
  }

  /** The recorder writes only entries after this entry. So an open file that begins earlier is not in use. */
  get base(): EntryPosition {
    const { at, index } = this.#folded;
    return this.#run?.base ?? { at, index: Math.max(index, this.#recordedIndex) };
  }

  /** The last entry that the current writer has made visible to readers; null if there is none. */
  get flushed(): EntryPosition | null {
    return this.#flushed;
  }

  /** For how much longer entries are dropped after a problem; 0 if they are recorded. */
  get pausedForMs(): number {
    return Math.max(0, this.#pausedUntilMs - this.#modules.clock.monotonicMs());
  }

  folded(entry: FoldedEntry, seriesId: (name: string) => number): void {
    this.#pace.entryApplied();
    try {
      this.#enqueue(entry, seriesId);
    } catch (error) {
      this.interrupt((error as Error).message);
    }
    this.#folded = { index: entry.index, term: entry.term, at: entry.batch.at };
  }

  skipped(index: number): void {
    if (this.#run?.isOver !== false) return;
    this.#run.last = { index, at: this.#run.last.at };
    this.#flushSoon();
  }

  replaced(position: Position): void {
    this.#folded = position;
    void this.#endRun().then(this.#modules.onHole);
  }

  /** Makes all queued entries visible to readers. Never rejects. */
  async flush(): Promise<void> {
    this.#waiters++;
    await this.#flush();
    this.#waiters--;
  }

  #flush(): Promise<void> {
    this.#cancelFlush?.();
    this.#cancelFlush = null;
    this.#isFlushDue = true;
    return this.#write();
  }

  /** Reports a problem, closes the current file if that is possible, and pauses. */
  interrupt(problem: string): void {
    if (this.#run?.isOver !== true) {
      const nowMs = this.#modules.clock.monotonicMs();
      const isRepeated = nowMs - this.#pausedUntilMs < PAUSE_MS.max;
      this.#pauseMs = isRepeated ? Math.min(2 * this.#pauseMs, PAUSE_MS.max) : PAUSE_MS.first;
      this.#pausedUntilMs = nowMs + this.#pauseMs;
    }
    this.#modules.onProblem(problem);
    void this.#endRun().then(this.#modules.onHole);
  }

  /** Records the queued entries, and closes the file. Later entries are ignored. Never rejects. */
  close(): Promise<void> {
    this.#recordedIndex = Infinity;
    return this.#endRun();
  }

  #endRun(): Promise<void> {
    if (this.#run !== null) this.#run.isOver = true;
    return this.flush();
  }

  #enqueue(entry: FoldedEntry, seriesId: (name: string) => number): void {
    if (entry.index <= this.#recordedIndex || (this.#run === null && this.pausedForMs > 0)) return;
    const run = (this.#run ??= this.#beginRun(entry));
    if (run.isOver) return;
    if (run.queueBytes > this.#options.queueBytesMax)
      return this.interrupt('entries arrive faster than they can be recorded');
    // Recording such an entry could exhaust the node's heap, and again after each restart. The repair has its own heap.
    if (RETAINED_BYTES.row * entry.transitions.length > this.#options.queueBytesMax)
      return this.interrupt('one entry changes too many alerts to be recorded at once');
    const pending = pendingEntryOf(entry, seriesId);
    run.queue.push(pending);
    run.queueBytes += retainedBytesOf(pending);
    run.last = { index: pending.index, at: pending.at };
    this.#flushSoon();
    if (pending.change !== null) this.#recordSoon();
  }

  #beginRun({ before: state }: FoldedEntry): Run {
    const { base } = this;
    const writer = new JournalWriter(
      { ...base, state, leader: this.#modules.leaderOf(this.#folded.term) },
      { ...this.#options, run: (task) => new EventLoopYield(realPace, this.#giveWay).run(task) },
    );
    return { writer, base, queue: [], queueBytes: 0, last: base, isOver: false };
  }

  // The timers are set in methods of their own, because a closure in `#enqueue` could retain the entry.
  #recordSoon(): void {
    this.#cancelRecord ??= this.#modules.clock.after(RECORD_AFTER_MS, () => void this.#write());
  }

  #flushSoon(): void {
    this.#cancelFlush ??= this.#modules.clock.after(FLUSH_MS, () => void this.#flush());
  }

  #write(): Promise<void> {
    this.#cancelRecord?.();
    this.#cancelRecord = null;
    if (this.#isWriteWaiting) return this.#written;
    this.#isWriteWaiting = true;
    this.#written = this.#written.then(async () => {
      const isFlushDue = this.#isFlushDue;
      [this.#isWriteWaiting, this.#isFlushDue] = [false, false];
      try {
        if (this.#run !== null) await this.#writeQueue(this.#run, isFlushDue);
      } catch (error) {
        this.interrupt((error as Error).message);
        [this.#run, this.#flushed] = [null, null];
      }
      this.#giveWay = undefined;
    });
    return this.#written;
  }

  async #writeQueue(run: Run, isFlushDue: boolean): Promise<void> {
    const { isOver, last, queue, writer } = run;
    if (last === this.#flushed && !isOver) return;
    const entries = dequeued(run, queue.splice(0).reverse());
    if (isFlushDue || this.#flushed === null) await checkFreeSpace(this.#options.dataDirectory);
    const urgentBytes = URGENT_PART * this.#options.queueBytesMax;
    this.#giveWay = this.#pace.begin(
      STORM_PAUSES,
      () => this.#waiters > 0 || run.queueBytes > urgentBytes,
    );
    await writer.append(entries);
    writer.skipTo(last.index);
    if (isOver) {
      await writer.close();
      this.#recordedIndex = Math.max(this.#recordedIndex, last.index);
      [this.#run, this.#flushed] = [null, null];
    } else if (isFlushDue) {
      await writer.flush();
      this.#flushed = last;
    }
  }
}

/** Yields the entries, oldest first, and frees the memory of each entry as it goes. */
function* dequeued(run: Run, newestFirst: PendingEntry[]): Generator<PendingEntry> {
  for (let entry = newestFirst.pop(); entry !== undefined; entry = newestFirst.pop()) {
    run.queueBytes -= retainedBytesOf(entry);
    yield entry;
  }
}

function retainedBytesOf({ change, readings }: PendingEntry): number {
  if (change === null) return RETAINED_BYTES.entry;
  const { after, before, transitions } = change;
  const isPlain = before.tracks === after.tracks && before.instances === after.instances;
  const readingBytes = isPlain ? RETAINED_BYTES.numbers : RETAINED_BYTES.row;
  return RETAINED_BYTES.change + RETAINED_BYTES.row * transitions.length + readingBytes * readings;
}
