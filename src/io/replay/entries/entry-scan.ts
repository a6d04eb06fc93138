/**
 * Reads the entries of a range without folding them, and finds out which parts of the range the log lacks. Unlike a
 * replay it needs no state, so an unknown part ends with the last missing entry.
 */

import type { SelectedEntry, SeriesSelection } from '#log/by-series/select.ts';
import type { LogItem } from '#log/read-log.ts';
import { isAfter, isBefore, type Range } from '../recording/point.ts';
import { knownUntil, type Recording } from '../recording/recording.ts';
import { touches, unknownOf, type Unknown, type UnknownCause } from '../recording/unknown.ts';
import { isInRange } from '../timeline/run.ts';

/** What a reader has made of an entry. `at` is its log time, or null for an entry of Raft, which has no time. */
export interface Decoded<Row> {
  readonly at: number | null;
  /** Is called only if the entry lies in the range. Absent if the entry has nothing to show. */
  readonly rows?: () => readonly Row[] | Promise<readonly Row[]>;
}

/** An item of the log, or the entries of a segment by series with only the selected readings. */
type Item = LogItem | { readonly kind: 'selected'; readonly entries: Iterable<SelectedEntry> };

/** Rows are handed on when this many wait, or after this time, so that a rare row does not wait for further rows. */
const BATCH = { rows: 200, ms: 200 } as const;
const NOTHING_MISSING = { missingFrom: 0, missingTo: 0 } as const;

export class EntryScan {
  readonly damages: Set<string>;
  /** Descriptions of intact entries that this build cannot decode. */
  readonly unreadable: string[] = [];
  /** Describes an incomplete write at the end of the log; null if there is none. */
  tail: string | null = null;
  entriesInRange = 0;
  readonly #recording: Recording;
  readonly #range: Range;
  readonly #unknown: Unknown[] = [];
  /** The number of unknown parts whose end has a time. The next entry with a time ends the other parts. */
  #timedParts = 0;
  /** The rows of Raft's entries directly before the range. They have no time, so they belong to the range if the next entry does. */
  readonly #leading: unknown[] = [];
  /** Whether the last entry of the range has been read. */
  #isOver = false;
  /** The first entry that the latest damage may have affected. */
  #damagedAt = 0;
  /** The last entry that was read, or the position from which reading starts. */
  #last: { readonly index: number; readonly at: number };

  constructor(recording: Recording, { from, to }: Range) {
    const { exportedFrom, manifests, problems } = recording;
    // An export has left out the earlier entries on purpose, so they are missing only if the user asks for them.
    const start = from ?? { kind: 'index', index: exportedFrom ?? 1 };
    const before = manifests.findLast(({ at, index }) => isAfter(start, index, at));
    const index = start.kind === 'index' ? Math.max(start.index - 1, 0) : (before?.index ?? 0);
    this.#recording = recording;
    this.#range = { from: from ?? (exportedFrom === null ? null : start), to };
    this.#last = { index, at: before?.at ?? 0 };
    this.damages = new Set(problems);
  }

  /** The unknown parts that overlap the range. */
  get unknown(): readonly Unknown[] {
    const all = [...this.#unknown, ...this.#recording.unrecorded];
    return all.filter((each) => touches(this.#range, each));
  }

  /**
   * Yields the rows of the range in order, in batches. `decode` throws if it cannot read an entry. With a `selection`,
   * it may get entries that have only the selected readings. Call this once.
   */
  async *rows<Row>(
    decode: (entry: SelectedEntry) => Decoded<Row>,
    selection?: SeriesSelection,
  ): AsyncGenerator<readonly Row[]> {
    let waiting = [] as Row[];
    let dueMs = performance.now() + BATCH.ms;
    const from = this.#last.index + 1;
    for await (const item of selection
      ? this.#selected(from, selection)
      : this.#recording.read({ from })) {
      for (const rows of this.#rowsInRange(this.#entriesOf(item), decode)) {
        for (const row of await rows()) waiting.push(row);
        if (waiting.length >= BATCH.rows) yield waiting.splice(0);
      }
      if (this.#isOver) break;
      if (waiting.length === 0 || performance.now() < dueMs) continue;
      yield waiting;
      [waiting, dueMs] = [[], performance.now() + BATCH.ms];
    }
    if (!this.#isOver) this.#markEnd(this.#damagedAt > this.#last.index);
    yield waiting;
  }

  /** Decodes entries until the range ends. Yields the function `rows` of each entry in the range that has one. */
  *#rowsInRange<Row>(
    entries: Iterable<SelectedEntry>,
    decode: (entry: SelectedEntry) => Decoded<Row>,
  ): Generator<NonNullable<Decoded<Row>['rows']>> {
    const { to } = this.#range;
    // A scan has only one `decode`, so the waiting entries have rows of the same type.
    const leading = this.#leading as NonNullable<Decoded<Row>['rows']>[];
    for (const entry of entries) {
      const skipped = 'data' in entry ? 0 : (entry.skipped ?? 0);
      this.entriesInRange += skipped;
      if (skipped > 0) this.#last = { at: this.#last.at, index: entry.index - 1 };
      const decoded = this.#take(entry, decode);
      const { at, index } = this.#last;
      if (isInRange(this.#range, index, at)) {
        this.entriesInRange += leading.length + 1;
        if (leading.length > 0) yield* leading.splice(0);
        if (decoded.rows !== undefined) yield decoded.rows;
      } else if (decoded.at === null && decoded.rows !== undefined) leading.push(decoded.rows);
      else leading.length = 0;
      if ((this.#isOver = to !== null && isBefore(to, index + 1, at))) return;
    }
  }

  /** Yields each segment by series as one item, and the other segments entry by entry. */
  async *#selected(from: number, selection: SeriesSelection): AsyncGenerator<Item> {
    const recording = this.#recording;
    const readSeries = recording.selectSeries({
      ...selection,
      skips: (index, at) => isInRange(this.#range, index, at),
    });
    const starts = new Set(recording.segments);
    let next = Math.max(from, recording.segments[0] ?? 1);
    /** Selects from the entry `next` to the end of its segment. If that succeeds, it moves `next` beyond the segment. */
    const selectNext = async (): Promise<Item | null> => {
      const end = recording.segments.find((first) => first > next);
      const entries = end === undefined ? null : await readSeries({ from: next, to: end - 1 });
      if (end !== undefined && entries !== null) next = end;
      return entries && { kind: 'selected', entries };
    };
    for (let selected = await selectNext(); ; selected = await selectNext()) {
      for await (const item of selected === null ? recording.read({ from: next }) : []) {
        yield item;
        if (item.kind !== 'entry' || !starts.has(item.entry.index + 1)) continue;
        next = item.entry.index + 1;
        if ((selected = await selectNext()) !== null) break;
      }
      if (selected === null) return;
      yield selected;
    }
  }

  /** Returns the entries of an item, and takes note of damage and of the log's tail. */
  #entriesOf(item: Item): Iterable<SelectedEntry> {
    switch (item.kind) {
      case 'selected':
        return item.entries;
      case 'entry':
        return [item.entry];
      case 'tail':
        this.tail = `${item.file} ends in an incomplete write of ${item.bytes} bytes at ${item.offset}`;
        return [];
      case 'damage': {
        const { file, index, offset, what } = item.damage;
        this.damages.add(`${this.#recording.logFolder}/${file} at byte ${offset}: ${what}`);
        this.#damagedAt = index;
        // Another directory may have supplied the whole entry already.
        return item.remains !== undefined && index > this.#last.index ? [item.remains] : [];
      }
    }
  }

  #take<Row>(entry: SelectedEntry, decode: (entry: SelectedEntry) => Decoded<Row>): Decoded<Row> {
    const { index } = entry;
    if (index > this.#last.index + 1) {
      const isStart = index <= (this.#recording.segments[0] ?? 1);
      this.#mark(isStart ? 'before the log' : 'entries missing', index - 1);
      this.#last = { ...this.#last, index: index - 1 };
    }
    let decoded: Decoded<Row> = { at: null };
    try {
      decoded = decode(entry);
    } catch (error) {
      if (this.unreadable.length < UNREADABLE_MAX) {
        this.unreadable.push(`entry ${index} cannot be read: ${(error as Error).message}`);
        this.#mark('entry unreadable', index, NOTHING_MISSING);
      }
    }
    const { at } = decoded;
    if (at !== null && this.#last.at === 0) this.#markStart(at);
    for (; at !== null && this.#timedParts < this.#unknown.length; this.#timedParts++) {
      const part = this.#unknown[this.#timedParts] as Unknown;
      this.#unknown[this.#timedParts] = { ...part, toAt: part.toAt || at };
    }
    this.#last = { index, at: at ?? this.#last.at };
    return decoded;
  }

  /** Marks the entries from the next entry up to `to` as unknown. `to` is Infinity if their end is not known. */
  #mark(cause: UnknownCause, to: number, fields: Partial<Unknown> = {}): void {
    const { at, index } = this.#last;
    const toAt = this.#recording.manifests.find((each) => each.index === to)?.at ?? 0;
    this.#unknown.push({
      ...unknownOf({ from: index + 1, fromAt: at, to, toAt }, cause),
      ...fields,
    });
  }

  /** Marks the range as unknown if it ends before `firstAt`, the time of the cluster's first command. */
  #markStart(firstAt: number): void {
    const { to } = this.#range;
    if (to?.kind === 'time' && to.at < firstAt && this.#unknown.length === 0)
      this.#mark('before the log', 0, { ...NOTHING_MISSING, from: 0, toAt: firstAt - 1 });
  }

  /** Is called if the log ends before the range does. Marks the rest as unknown if later entries should exist. */
  #markEnd(endsInDamage: boolean): void {
    const { from, to } = this.#range;
    const { at, index } = this.#last;
    const required = to?.kind === 'index' ? to.index : this.#recording.manifests.at(-1)?.index;
    if (endsInDamage) this.#mark('entries missing', Infinity);
    else if (required !== undefined && required > index) this.#mark('entries missing', required);
    else if (from !== null && isAfter(from, index, knownUntil(this.#recording, at)))
      this.#mark('after the log', Infinity, NOTHING_MISSING);
  }
}

/** The most unreadable entries that are named. In the log of a newer release, every entry may be unreadable. */
const UNREADABLE_MAX = 100;
