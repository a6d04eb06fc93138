/** Fills a hole of the journal by folding the local log. This runs in the history thread. */

import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { LogItem } from '#log/read-log.ts';
import type { EntryPosition } from '#replay/journal/chunks.ts';
import { pendingEntryOf } from '#replay/journal/recorder.ts';
import { JournalWriter, type WriterStart } from '#replay/journal/writer.ts';
import { withCheckpoints, type Checkpoint } from '#replay/recording/checkpoints.ts';
import type { Folded } from '#replay/recording/fold.ts';
import { leaderAt } from '#replay/recording/leader-at.ts';
import { openRecording, type Recording } from '#replay/recording/recording.ts';
import { Replay } from '#replay/timeline/run.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { checkFreeSpace } from './limits.ts';
import type { RebuildOrder } from './repair.ts';

/** If the thread is terminated, the work of at most this long is lost. */
const FLUSH_MS = 2_000;
/**
 * A job returns early, so that retention and newer holes get their turn. It prefers the end of a day, because a new
 * file begins there anyway.
 */
const WORK_MS = { untilDayEnds: MINUTE_MS, max: 10 * MINUTE_MS } as const;

/** Records the first run of entries in the order's range whose states the log can give. It may record nothing. */
export async function rebuild(order: RebuildOrder, checkpoint: Checkpoint): Promise<void> {
  const opened = await openRecording(order.dataDirectory);
  if (!opened.ok) throw new Error(opened.message);
  const recording = withCheckpoints(opened.recording, checkpoint);
  try {
    const [logFrom = 1] = recording.segments;
    const hasState = recording.manifests.some(
      ({ index }) => index >= logFrom - 1 && index < order.to,
    );
    if (logFrom === 1 || hasState) await new Rebuild(recording, order, checkpoint).run();
  } finally {
    await recording.close();
  }
}

class Rebuild {
  readonly #recording: Recording;
  readonly #order: RebuildOrder;
  readonly #checkpoint: Checkpoint;
  readonly #replay: Replay;
  #writer: JournalWriter | null = null;
  /** The entry that the replay has just folded, if it has commands. */
  #folded: Folded | null = null;
  /** The entry after which a writer would begin. */
  #base: EntryPosition = { index: 0, at: 0 };
  /** The chain hash at the last recorded entry, or at `#base` before the first. */
  #chain: Uint8Array | undefined;
  /** True if the replay has loaded a snapshot after recording began, which means that entries are missing. */
  #isBroken = false;
  #beganMs = Infinity;
  #flushedMs = performance.now();

  constructor(recording: Recording, order: RebuildOrder, checkpoint: Checkpoint) {
    this.#recording = recording;
    this.#order = order;
    this.#checkpoint = checkpoint;
    const tooOld = recording.manifests.findLast(({ at }) => at < order.fromAt)?.index ?? 0;
    const from = Math.max(order.from, tooOld + 1);
    this.#replay = new Replay(
      { ...recording, read: (range) => this.#recorded(recording.read(range)) },
      {
        range: { from: { kind: 'index', index: from }, to: { kind: 'index', index: order.to } },
        hasEvents: false,
        alertFilter: null,
        onProgress: () => undefined,
        follower: {
          begin: ({ at, index }) => {
            this.#isBroken = this.#writer !== null;
            if (this.#isBroken) return;
            const { chain = '' } = recording.manifests.find((each) => each.index === index) ?? {};
            [this.#base, this.#chain] = [{ index, at }, Buffer.from(chain, 'hex')];
          },
          entry: (folded) => (this.#folded = folded),
        },
      },
    );
  }

  async run(): Promise<void> {
    for await (const _ of this.#replay.events()) continue;
    await this.#writer?.close();
  }

  /** Passes the log to the replay, and records each entry once it is folded. A follower could not wait for the disk. */
  async *#recorded(items: AsyncIterable<LogItem>): AsyncGenerator<LogItem, void, undefined> {
    for await (const item of items) {
      this.#folded = null;
      yield item;
      if (item.kind !== 'entry') continue;
      if (this.#writer !== null && this.#isOver()) return;
      await this.#record(item.entry.index, item.chain.slice());
      if (performance.now() - this.#flushedMs < FLUSH_MS) continue;
      await checkFreeSpace(this.#order.dataDirectory);
      await this.#writer?.flush();
      this.#flushedMs = performance.now();
    }
  }

  #isOver(): boolean {
    if (this.#isBroken || this.#replay.state === null) return true;
    const { at } = this.#folded?.batch ?? this.#base;
    const isNewDay = Math.floor(at / DAY_MS) !== Math.floor(this.#base.at / DAY_MS);
    return performance.now() - this.#beganMs > (isNewDay ? WORK_MS.untilDayEnds : WORK_MS.max);
  }

  async #record(index: number, chain: Uint8Array): Promise<void> {
    const folded = this.#folded;
    const { state } = this.#replay;
    if (state === null || index <= this.#base.index) return;
    const { from, fromAt, to } = this.#order;
    const { at } = folded?.batch ?? this.#base;
    if (index >= from && folded === null) {
      // A file takes its day from its first entry with commands, so wait for that entry unless the hole has none.
      if (this.#writer === null && index < to) return;
      this.#writer ??= await this.#begin(state);
      await this.#writer.open();
      this.#writer.skipTo(index);
    } else if (index >= from && at >= fromAt && folded?.before) {
      const entry = { ...folded, before: folded.before, after: state };
      this.#writer ??= await this.#begin(entry.before);
      await this.#writer.append([pendingEntryOf(entry, (name) => this.#replay.seriesId(name))]);
    }
    [this.#base, this.#chain] = [{ index, at }, chain];
  }

  async #begin(state: WriterStart['state']): Promise<JournalWriter> {
    const { index } = this.#base;
    const leader = index === 0 ? null : await leaderAt(this.#recording, index);
    this.#beganMs = performance.now();
    return new JournalWriter(
      { ...this.#base, state, leader },
      { ...this.#order, chainAt: () => this.#chain, run: (task) => this.#inSlices(task) },
    );
  }

  async #inSlices<Result>(task: Interruptible<Result>): Promise<Result> {
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) return step.value;
      const pause = this.#checkpoint();
      if (pause !== undefined) await pause;
    }
  }
}
