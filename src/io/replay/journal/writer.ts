/**
 * Records an unbroken run of folded entries into the files of a journal. It begins a new file for each UTC day of log
 * time, and records less detail once a day has used up its allowance.
 *
 * Calls must not overlap. After a call has rejected, the writer must be dropped; what it had flushed stays readable.
 */

import path from 'node:path';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import type { EncodedItem, EntryPosition, Reach } from './chunks.ts';
import { FileWriter } from './file-writer.ts';
import { bytesOfSections, JOURNAL_FOLDER, JOURNAL_FORMAT, listJournal } from './files.ts';
import { Recorder, type Items, type PendingEntry } from './recorder.ts';
import { isInDayAllowance, isKept, isThin, type Detail } from './sections.ts';

/** A file is closed once its records take this much, and no less than the rows with which it opened. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;

/** Breaches may take this part of a day's allowance in addition, if each takes `bytesEach` with its end and its rows. */
const BREACHES = { part: 1 / 2, bytesEach: 50 } as const;

/** The last entry before the run, with the state after that entry. */
export interface WriterStart extends EntryPosition {
  readonly state: State;
  /** The leader at that entry; null if it is not known. */
  readonly leader: string | null;
}

export interface WriterOptions {
  readonly dataDirectory: string;
  readonly clusterId: string;
  /**
   * The allowance of one day. Beyond half of it the detail is `brief`. Beyond all of it the detail is `pages`, without the
   * events of incidents, because flapping alerts can fire without end.
   */
  readonly dayBytesMax: number;
  /**
   * Returns the log's chain hash at an entry, or undefined if it is not known. The writer asks only for the last entry
   * that it has recorded.
   */
  readonly chainAt: (index: number) => Promise<Uint8Array | undefined> | Uint8Array | undefined;
  /** Runs long work in slices. By default, the work blocks the thread. */
  readonly run?: <Result>(task: Interruptible<Result>) => Promise<Result>;
  /** Redacts the text of a configuration file in another thread. By default, redaction blocks this thread. */
  readonly redact?: (source: string) => Promise<string>;
}

/** The body of an item of the section `counts`. It counts the entries with commands. A missing number is 0. */
export type Counts = readonly [entries: number, readings: number, breachesLeftOut?: number];

/** Work that yields a function wherever it must wait for that function's promise, and undefined in between. */
type Work = Generator<(() => Promise<void>) | void, void>;

export class JournalWriter {
  readonly #options: WriterOptions;
  readonly #recorder = new Recorder();
  /** The state before the run, until the recorder has read it. */
  #startState: State | null;
  #leader: string | null;
  /** The last recorded entry with commands. */
  #last: EntryPosition;
  #skippedTo = 0;
  #flushedIndex: number;
  #file: FileWriter | null = null;
  #baseBytes = 0;
  /** The bytes that the other files of the current day take of its allowance; null until the folder has been read. */
  #dayBytes: number | null = null;
  #counts: Counts = [0, 0];
  /** The number of breaches that the recorder had left out when the current file began. */
  #leftOutBefore = 0;

  constructor({ at, index, leader, state }: WriterStart, options: WriterOptions) {
    this.#options = options;
    this.#startState = state;
    this.#leader = leader;
    this.#last = { index, at };
    this.#flushedIndex = index;
  }

  /** Records the next entries with commands. Readers may not see them before {@link flush}. */
  append(entries: Iterable<PendingEntry>): Promise<void> {
    return this.#perform(this.#recordAll(entries));
  }

  /** Begins a file if none is open, so that {@link skipTo} can cover a range that has no commands at all. */
  async open(): Promise<void> {
    await this.append([]);
    if (this.#file === null) await this.#perform(this.#open(this.#last.at));
  }

  async #perform(work: Work): Promise<void> {
    const { run = runToCompletion } = this.#options;
    for (let wait = await run(untilWait(work)); wait !== null; wait = await run(untilWait(work)))
      await wait();
  }

  /** Notes that all entries after the last recorded entry, up to `index`, are Raft's own and have no commands. */
  skipTo(index: number): void {
    if (this.#file !== null && index > this.#last.index) this.#skippedTo = index;
  }

  async flush(): Promise<void> {
    const index = Math.max(this.#last.index, this.#skippedTo);
    if (this.#file === null || index === this.#flushedIndex) return;
    await this.#file.flush(await this.#reach(), this.#countsItem());
    this.#flushedIndex = index;
  }

  /** Closes the current file. A further entry would begin a new file. */
  async close(): Promise<void> {
    const file = this.#file;
    if (file === null) return;
    this.#file = null;
    await file.close(await this.#reach(), this.#countsItem());
    this.#dayBytes = (this.#dayBytes ?? 0) + file.allowanceBytes;
  }

  *#recordAll(entries: Iterable<PendingEntry>): Work {
    if (this.#startState !== null) {
      yield* this.#prepare(this.#startState);
      yield* this.#recorder.begin(this.#startState, this.#last.at);
      this.#startState = null;
    }
    for (const entry of entries) {
      const { at, change, index, readings } = entry;
      const isNew = (unitMs: number): boolean =>
        Math.floor(at / unitMs) !== Math.floor(this.#last.at / unitMs);
      if (isNew(DAY_MS) || this.#isFileDone()) yield () => this.close();
      if (isNew(DAY_MS) && this.#dayBytes !== null) this.#dayBytes = 0;
      const isCounted = this.#file === null || isNew(MINUTE_MS);
      if (this.#file === null) yield* this.#open(at);
      const file = this.#file as FileWriter;
      if (change !== null && change.before.config !== change.after.config)
        yield* this.#prepare(change.after);
      const { detail } = file.head;
      const items = this.#recorder.record(entry, detail, this.#breachesPerHour(detail));
      yield* this.#write(file, entry, items);
      for (const each of change?.transitions ?? []) {
        if (each.kind === 'leader') this.#leader = each.node;
        if ('incidentStartedAt' in each) file.markAmendment(each.incidentStartedAt ?? 0);
        if (each.kind === 'lonePage') file.markAmendment(each.page.at);
      }
      this.#last = { index, at };
      this.#counts = [this.#counts[0] + 1, this.#counts[1] + readings];
      if (isCounted) file.add(this.#countsItem());
    }
  }

  *#prepare(state: State): Work {
    const { redact } = this.#options;
    if (redact !== undefined) yield () => this.#recorder.masks.prepare(state, redact);
  }

  #breachesPerHour(detail: Detail): number {
    const perDay = (BREACHES.part * this.#options.dayBytesMax) / BREACHES.bytesEach;
    return isThin(detail) ? 0 : (perDay * HOUR_MS) / DAY_MS;
  }

  #isFileDone(): boolean {
    if (this.#file === null) return false;
    const { head, packedBytes } = this.#file;
    const isLarge = packedBytes - this.#baseBytes >= Math.max(FILE_BYTES_MAX, this.#baseBytes);
    return isLarge || head.detail !== this.#detail();
  }

  #detail(): Detail {
    const bytes = (this.#dayBytes ?? 0) + (this.#file?.allowanceBytes ?? 0);
    const { dayBytesMax } = this.#options;
    if (bytes > dayBytesMax) return 'pages';
    return bytes > dayBytesMax / 2 ? 'brief' : 'full';
  }

  *#open(at: number): Work {
    yield () => this.#create(new Date(at).toISOString().slice(0, 10));
    const file = this.#file as FileWriter;
    const { base, detail } = file.head;
    yield* this.#write(file, base, this.#recorder.base(detail));
    yield () => file.seal(base);
    this.#baseBytes = file.packedBytes;
    this.#counts = [0, 0];
    this.#leftOutBefore = this.#recorder.breachesLeftOut;
  }

  async #create(day: string): Promise<void> {
    const { clusterId, dataDirectory } = this.#options;
    this.#dayBytes ??= await allowanceTaken(dataDirectory, day);
    const base = await this.#reach();
    const detail = this.#detail();
    this.#file = new FileWriter(path.join(dataDirectory, JOURNAL_FOLDER), {
      format: JOURNAL_FORMAT,
      clusterId,
      leader: this.#leader,
      day,
      detail,
      ...(detail === 'brief' && { hasIncidents: true }),
      base,
      reach: base,
      bytes: 0,
    });
  }

  *#write(file: FileWriter, { at, index }: EntryPosition, items: Items): Work {
    const { detail, hasIncidents = false } = file.head;
    let order = 0;
    for (const item of items) {
      yield;
      if (item === undefined || !isKept(item.section, detail, hasIncidents)) continue;
      if (file.isFull) yield async () => file.seal(await this.#reach());
      const { body, section, tickAt = at } = item;
      file.add({ section, index, at, order: order++, tickAt, json: JSON.stringify(body) });
    }
  }

  #countsItem(): EncodedItem {
    const leftOut = this.#recorder.breachesLeftOut - this.#leftOutBefore;
    const json = JSON.stringify(leftOut === 0 ? this.#counts : [...this.#counts, leftOut]);
    return { section: 'counts', ...this.#last, order: 0, tickAt: this.#last.at, json };
  }

  async #reach(): Promise<Reach> {
    const index = Math.max(this.#last.index, this.#skippedTo);
    const chain = Buffer.from((await this.#options.chainAt(index)) ?? []).toString('hex');
    return { index, at: this.#last.at, chain };
  }
}

/** Returns how many bytes of a day's allowance the existing files of that day take. */
async function allowanceTaken(dataDirectory: string, day: string): Promise<number> {
  let sum = 0;
  for (const file of (await listJournal([dataDirectory])).files) {
    if (file.day !== day) continue;
    const exempt = bytesOfSections(file, (section) => !isInDayAllowance(section));
    sum += file.bytes - (await exempt.catch(() => 0));
  }
  return sum;
}

/** Advances `work` until it must wait. Returns the function to wait for, or null once the work is done. */
function* untilWait(work: Work): Interruptible<(() => Promise<void>) | null> {
  for (;;) {
    const { done, value } = work.next();
    if (done === true || value !== undefined) return value ?? null;
    yield;
  }
}
