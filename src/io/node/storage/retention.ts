/**
 * The limits of the history: log and snapshots together have a limit of age and a limit of bytes.
 *
 * Promise: the limit of bytes has priority over every other rule; only the newest snapshot and the
 * log after it are always kept. The oldest snapshot is dropped first, then the log before the next
 * one, so that the rest of the log can be folded. No entry is dropped for its age before it exceeds
 * the limit of age. While input arrives faster than old parts can be dropped, it is refused.
 */

import type { Log } from '../../../log/log.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import type { KeptSnapshot, SnapshotStore } from '../../ports/snapshots.ts';
import { WAITING_PART } from '../proposals/proposals.ts';
import { droppedFrom } from './thinning.ts';

export interface RetentionOptions {
  /** Entries after which a snapshot is taken. */
  readonly snapshotEntries: number;
  /** The limit of age … */
  readonly retentionMs: number;
  /** … and the limit of bytes of log and snapshots together. */
  readonly retentionBytes: number;
}

export interface RetentionModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  /** Index of the newest snapshot that consensus was notified of. */
  readonly newest: () => number;
  /** Takes a snapshot now. False when there would be nothing new in it. */
  readonly takeSnapshot: () => Promise<boolean>;
  /** Entries up to `index` are about to be dropped. Called before they are. */
  readonly onCut: (index: number) => void;
}

/**
 * Dropping begins before the limit is reached: more is written until the next check, and a segment
 * exists twice while it is compressed.
 */
const HEADROOM = 1 / 8;
/** The rest is for proposals that already wait, which are written even at the limit. */
const TAKEN_UP_TO = 1 - WAITING_PART;
/** LevelDB holds the files that it rewrites twice: all of a small store, and about so much of a large one. */
const REWRITTEN_BYTES_MAX = 64 * 1024 * 1024;
/** Entries that have left the queue and are not written yet. */
const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024;
/** The most steps of one check; the next check continues. */
const STEPS_MAX = 500;
/**
 * The beginning of the log without a snapshot is dropped at once if it can hold at most this
 * number of snapshots.
 */
const SHORT_STRETCH = 5;

/** The log is dropped by whole segments, so a small limit needs small segments. */
const SEGMENT_PART = 1 / 32;
const SEGMENT_BYTES_MIN = 256 * 1024;
const SEGMENT_BYTES_MAX = 16 * 1024 * 1024;

/** The size of segments that suits a limit. */
export function segmentBytesMaxFor(retentionBytes: number): number {
  const part = Math.floor(retentionBytes * SEGMENT_PART);
  return Math.min(SEGMENT_BYTES_MAX, Math.max(SEGMENT_BYTES_MIN, part));
}

export class Retention {
  readonly #options: RetentionOptions;
  readonly #modules: RetentionModules;
  readonly #bytesMax: number;
  /** As measured last. */
  #snapshotBytes = 0;
  /** Whether the rest, which must be kept, exceeds the limit. */
  #isOver = false;
  #hasWarned = false;

  constructor(options: RetentionOptions, modules: RetentionModules) {
    this.#options = options;
    this.#modules = modules;
    this.#bytesMax = options.retentionBytes * (1 - HEADROOM);
  }

  /** Whether log and snapshots leave no space for more input, and a part of them can be dropped. */
  isExceeded(): boolean {
    const bytes = this.#modules.log.bytes + this.#snapshotBytes + this.#reserved();
    return !this.#isOver && bytes > this.#options.retentionBytes * TAKEN_UP_TO;
  }

  async enforce(): Promise<void> {
    await this.#enforceAge();
    await this.#enforceBytes();
  }

  /** Drops the log before the newest snapshot that is older than the limit. */
  async #enforceAge(): Promise<void> {
    const { clock, log } = this.#modules;
    const before = clock.now() - this.#options.retentionMs;
    const snapshots = await this.#usable();
    const base = snapshots.findLast(({ at }) => at <= before);
    if (base === undefined) return;
    const isFirst = base.index === snapshots[0]?.index && base.index < log.firstIndex;
    if (!isFirst) await this.#beginAt(base.index);
  }

  async #enforceBytes(): Promise<void> {
    for (let step = 0; step < STEPS_MAX; step++) {
      const excess = (await this.#bytes()) + this.#reserved() - this.#bytesMax;
      if (excess <= 0) {
        this.#isOver = false;
        this.#hasWarned = false;
        return;
      }
      if (!(await this.#giveBack(excess))) {
        this.#isOver = true;
        await this.#warnOverLimit();
        return;
      }
      // More can be dropped: until then no input is accepted.
      this.#isOver = false;
    }
  }

  /** Drops one part; false when nothing more may be dropped. */
  async #giveBack(excess: number): Promise<boolean> {
    const { snapshots, takeSnapshot } = this.#modules;
    // A snapshot takes time, in which the log grows, so it is taken only if it can free enough.
    if (2 * this.#snapshotBytes > excess && (await snapshots.reclaim())) return true;
    if (await this.#dropOldest(excess)) return true;
    if (this.#canCutMore() && (await takeSnapshot())) return true;
    return snapshots.reclaim();
  }

  /** Space for what is written without a check of the limit. */
  #reserved(): number {
    const inFlight = Math.min(IN_FLIGHT_BYTES_MAX, this.#options.retentionBytes * WAITING_PART);
    return inFlight + Math.min(REWRITTEN_BYTES_MAX, this.#snapshotBytes);
  }

  async #bytes(): Promise<number> {
    this.#snapshotBytes = await this.#modules.snapshots.bytes();
    return this.#modules.log.bytes + this.#snapshotBytes;
  }

  /** False when nothing may be dropped. */
  async #dropOldest(excess: number): Promise<boolean> {
    const usable = await this.#usable();
    const [oldest, ...others] = usable;
    if (oldest === undefined) return false;
    if (await this.#cutStretch(oldest)) return true;
    // Dropping snapshots also frees space; how much is known only afterwards.
    const wanted = Math.max(excess - this.#snapshotBytes, excess / 2);
    const next = others.find(({ index }) => this.#logBytesUpTo(index) >= wanted) ?? others.at(-1);
    if (next === undefined) return false;
    await this.#beginAt(next.index);
    return true;
  }

  /** The bytes that dropping the log up to `index` would free. */
  #logBytesUpTo(index: number): number {
    const gone = this.#modules.log.segments().filter(({ closed, lastIndex }) => {
      return closed && lastIndex <= index;
    });
    return gone.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Cuts the log before the oldest snapshot. This part is short, unless an earlier build kept few
   * snapshots: then it is dropped segment by segment, so that it can be read for as long as
   * possible.
   */
  async #cutStretch({ index }: KeptSnapshot): Promise<boolean> {
    const { log } = this.#modules;
    const [segment] = log.segments();
    if (segment === undefined || !segment.closed || segment.lastIndex > index) return false;
    const isShort = index - log.firstIndex <= SHORT_STRETCH * this.#options.snapshotEntries;
    return (await this.#cut(isShort ? index : segment.lastIndex)) > 0;
  }

  /** Whether a new snapshot would allow closed segments to be dropped. */
  #canCutMore(): boolean {
    const newest = this.#modules.newest();
    return this.#modules.log.segments().some(({ closed, lastIndex }) => {
      return closed && lastIndex > newest;
    });
  }

  /** Drops the snapshots before the one at `index`, then the log before it. */
  async #beginAt(index: number): Promise<void> {
    const { snapshots } = this.#modules;
    const stock = await snapshots.list();
    const kept = stock.good.map((each) => each.index).filter((each) => each >= index);
    await snapshots.drop(droppedFrom(stock, kept));
    await this.#cut(index);
  }

  async #cut(index: number): Promise<number> {
    const { log, logger, onCut } = this.#modules;
    if (index < log.firstIndex) return 0;
    onCut(index);
    const files = await log.prune(index + 1);
    if (files > 0) logger.info('old log segments deleted', { files, firstIndex: log.firstIndex });
    return files;
  }

  /** A snapshot from the leader cannot be the base of the log before it is installed. */
  async #usable(): Promise<readonly KeptSnapshot[]> {
    const newest = this.#modules.newest();
    const { good } = await this.#modules.snapshots.list();
    return good.filter(({ index }) => index <= newest);
  }

  async #warnOverLimit(): Promise<void> {
    if (this.#hasWarned) return;
    const bytes = await this.#bytes();
    if (bytes <= this.#options.retentionBytes) return;
    this.#hasWarned = true;
    this.#modules.logger.warn('history takes more room than it may', {
      bytes,
      retentionBytes: this.#options.retentionBytes,
      hint: 'only the newest snapshot and the log after it remain: raise --retention',
    });
  }
}
