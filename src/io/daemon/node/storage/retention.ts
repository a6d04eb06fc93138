/**
 * Enforces the retention of the history: the log and the snapshots together are limited in age and in bytes.
 *
 * Guarantees:
 * - The byte limit overrides every other rule. Only the newest snapshot and the log after it are always kept.
 * - The oldest snapshot is dropped first, then the log up to the next snapshot, so the remaining log can always be
 *   folded.
 * - The age limit never drops an entry that is younger than the limit.
 * - The age limit drops nothing in the grace period after a leap of log time.
 * - The cost of freeing space does not grow with the size of the snapshot store.
 * - Copies of the older log get only the space that is left. They go first, and never cause input to be refused.
 * - Input is refused while it arrives faster than old history can be dropped.
 * - To restore the reserve of the disk, older backups go first, then the copies, and then the node's own log. If other
 *   programs fill most of the disk, the last three days of the log stay.
 */

import { DAY_MS } from '#base/lib/time/durations.ts';
import type { DataDisk, DiskSpace } from '#base/ports/data-disk.ts';
import type { OlderLogKeeper, OlderLogLimits } from '#base/ports/older-log.ts';
import type { KeptSnapshot, SnapshotStore } from '#base/ports/snapshots.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { hasOverridesInGrace } from '#fold/alerting/on-call/schedules/overrides.ts';
import type { Log } from '#log/log.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { GRACE_MS, recentLeap } from '#state/time/leaps.ts';
import { WAITING_PART } from '../proposals/proposals.ts';
import { expiredAtOf } from './age-limit.ts';
import type { DiskReserve } from './disk-reserve.ts';
import { droppedFrom } from './thinning.ts';

export interface RetentionOptions {
  /** A snapshot is taken whenever the log index is a multiple of this number. */
  readonly snapshotEntries: number;
  /** The age limit of the history. */
  readonly retentionMs: number;
  /** The size limit of the log and the snapshots together. */
  readonly retentionBytes: number;
}

export interface RetentionModules {
  /** Gives the log time against which ages are measured. */
  readonly clock: Pick<Clock, 'now'>;
  /** Returns the state, which records the leaps of log time. Without it, log time is taken to have no leaps. */
  readonly state?: () => State;
  readonly logger: Logger;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly olderLog?: Pick<OlderLogKeeper, 'retain'>;
  /** Without these two modules, only the limits of `--retention` apply. */
  readonly dataDisk?: Omit<DataDisk, 'space'>;
  readonly reserve?: Pick<DiskReserve, 'hasRoomFor' | 'isShort' | 'restore'>;
  /** Returns the index of the newest snapshot that the Raft core knows of. */
  readonly newest: () => number;
  /** Takes a snapshot now. Returns false if nothing was applied since the last snapshot. */
  readonly takeSnapshot: () => Promise<boolean>;
  /** Called before the entries up to `index` are dropped. */
  readonly onPrune: (index: number) => void;
}

type AgeLimit = Pick<OlderLogLimits, 'expiredAt' | 'grace'>;

/**
 * Dropping begins this fraction of the limit before input is refused. More is written before the next check, and a
 * segment exists twice while it is being compressed.
 */
const HEADROOM = 1 / 16;
/** This headroom holds over half a minute of a million readings a second. More would only shorten the history. */
const HEADROOM_BYTES_MAX = 500_000_000;
/**
 * Input is accepted up to this fraction of the limit. The rest is reserved for queued proposals, which are written even
 * at the limit.
 */
const TAKEN_UP_TO = 1 - WAITING_PART;
/**
 * Space reserved for LevelDB's compaction, during which the rewritten files exist twice. It rewrites all of a small
 * store, and about this many bytes of a large store.
 */
const REWRITTEN_BYTES_MAX = 160 * 1024 * 1024;
/** To free one byte at once, a compaction may rewrite this many bytes of the snapshot store. */
const REWRITTEN_PER_EXCESS_MAX = 4;
/** For each byte that was saved since the last compaction, the next compaction may rewrite this many bytes. */
const REWRITTEN_PER_SAVED_MAX = 2;
/** A compaction is due before fewer than this fraction of the most snapshots since the last compaction are left. */
const SNAPSHOTS_KEPT_MIN = 3 / 4;
/** Space reserved for entries that have left the queue but are not yet written. */
const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024;
/** The most rounds of dropping in one check. The next check continues the work. */
const STEPS_MAX = 500;
/** The log before the oldest snapshot is dropped all at once if it spans at most this many snapshot intervals. */
const SHORT_STRETCH = 5;
/** This much log stays if other programs fill most of the disk. They would probably take its space too. */
const KEPT_FROM_OTHERS_MS = 3 * DAY_MS;

/**
 * The size of a segment as a fraction of the retention size. The log is dropped in whole segments, so a small limit
 * needs small segments.
 */
const SEGMENT_PART = 1 / 32;
const SEGMENT_BYTES_MIN = 256 * 1024;
const SEGMENT_BYTES_MAX = 16 * 1024 * 1024;

/** Returns the segment size for a given retention size. */
export function segmentBytesMaxFor(retentionBytes: number): number {
  const part = Math.floor(retentionBytes * SEGMENT_PART);
  return Math.min(SEGMENT_BYTES_MAX, Math.max(SEGMENT_BYTES_MIN, part));
}

export class Retention {
  readonly #options: RetentionOptions;
  readonly #modules: RetentionModules;
  readonly #bytesMax: number;
  /** The size of the snapshot store when it was last measured. */
  #snapshotBytes = 0;
  /** The most snapshots that a drop has found since the last compaction. */
  #snapshotsPeak = 0;
  /** Whether the history exceeds the limit although nothing more can be dropped. */
  #isOver = false;
  #hasWarned = false;

  constructor(options: RetentionOptions, modules: RetentionModules) {
    this.#options = options;
    this.#modules = modules;
    const headroom = Math.min(options.retentionBytes * HEADROOM, HEADROOM_BYTES_MAX);
    this.#bytesMax = options.retentionBytes * TAKEN_UP_TO - headroom;
  }

  /** Whether the log and the snapshots leave no space for more input, and some of them can still be dropped. */
  isExceeded(): boolean {
    const bytes = this.#modules.log.bytes + this.#snapshotBytes + this.#reserved();
    return !this.#isOver && bytes > this.#options.retentionBytes * TAKEN_UP_TO;
  }

  async enforce(): Promise<void> {
    // A snapshot store that has met a full disk refuses all writes. The node must still delete its backups and its log.
    let ageLimit: AgeLimit = { expiredAt: 0, grace: null };
    try {
      ageLimit = await this.#enforceAge();
      await this.#enforceBytes(ageLimit);
    } finally {
      await this.#modules.reserve?.restore((lackingBytes, space) =>
        this.#freeDisk(lackingBytes, space, ageLimit),
      );
    }
  }

  /** Returns the free space that a compaction of the snapshot store may need. */
  compactionBytes(): number {
    return Math.min(REWRITTEN_BYTES_MAX, this.#snapshotBytes);
  }

  /**
   * Finds the newest snapshot that is older than the age limit, and drops the history before it. Returns the age limit
   * for the copies of the older log.
   */
  async #enforceAge(): Promise<AgeLimit> {
    const { clock, log } = this.#modules;
    const now = clock.now();
    const state = this.#modules.state?.() ?? INITIAL_STATE;
    const expiredAt = expiredAtOf(state, now, this.#options.retentionMs);
    const snapshots = await this.#usable();
    const base = snapshots.findLast(({ at }) => at <= expiredAt);
    const hasOlderSnapshot = base !== undefined && base !== snapshots[0];
    const leap = recentLeap(state.facts, now);
    if (leap === null) {
      if (base !== undefined && (hasOlderSnapshot || base.index >= log.firstIndex))
        await this.#beginAt(base.index);
      return { expiredAt, grace: null };
    }
    const endsAt = leap.until + GRACE_MS;
    const savesOwnData =
      hasOlderSnapshot ||
      (base !== undefined && this.#logBytesUpTo(base.index) > 0) ||
      runToCompletion(hasOverridesInGrace(state, endsAt));
    return { expiredAt, grace: { leftMs: Math.min(GRACE_MS, endsAt - now), savesOwnData } };
  }

  async #enforceBytes(ageLimit: AgeLimit): Promise<void> {
    for (let step = 0; step < STEPS_MAX; step++) {
      const excess = (await this.#bytes()) + this.#reserved() - this.#bytesMax;
      await this.#retainCopies(ageLimit);
      if (excess <= 0) {
        this.#isOver = false;
        this.#hasWarned = false;
        return;
      }
      if (!(await this.#freeSpace(excess))) {
        this.#isOver = true;
        await this.#warnOverLimit();
        return;
      }
      // Dropping still makes progress, so `isExceeded` keeps refusing input until there is space.
      this.#isOver = false;
    }
  }

  /**
   * Frees `lackingBytes` of the disk. It counts the sizes of the node's own files, and does not measure the disk again. So
   * it deletes no more than that, even if the file system reports the freed space late.
   */
  async #freeDisk(lackingBytes: number, space: DiskSpace, ageLimit: AgeLimit): Promise<void> {
    const { dataDisk } = this.#modules;
    const ownBytes = async (): Promise<number> =>
      (await this.#bytes()) + ((await dataDisk?.otherOwnBytes()) ?? 0);
    const neededBytes = async (): Promise<number> => (await ownBytes()) + this.compactionBytes();
    const othersBytes = space.totalBytes - space.freeBytes - (await ownBytes());
    const keptFromAt = othersBytes > space.totalBytes / 2 ? this.#keptFromOthersAt() : Infinity;
    const bytesMax = (await neededBytes()) - lackingBytes;
    await dataDisk?.deleteOlderBackups(lackingBytes);
    await this.#retainCopies(ageLimit, { bytes: (await neededBytes()) - bytesMax, keptFromAt });
    for (let step = 0; step < STEPS_MAX; step++) {
      const excess = (await neededBytes()) - bytesMax;
      if (excess <= 0 || !(await this.#freeSpace(excess, keptFromAt))) return;
    }
  }

  /** Returns the log time from which the log stays if other programs fill the disk. A leap makes no log look older. */
  #keptFromOthersAt(): number {
    const now = this.#modules.clock.now();
    const state = this.#modules.state?.() ?? INITIAL_STATE;
    const leap = recentLeap(state.facts, now);
    return leap === null
      ? expiredAtOf(state, now, KEPT_FROM_OTHERS_MS)
      : now - leap.ms - KEPT_FROM_OTHERS_MS;
  }

  async #retainCopies(ageLimit: AgeLimit, toFree?: OlderLogLimits['toFree']): Promise<void> {
    await this.#modules.olderLog?.retain({
      ...ageLimit,
      bytesMax: this.#bytesMax - this.#snapshotBytes - this.#reserved(),
      snapshots: await this.#usable(),
      isDiskShort: this.#modules.reserve?.isShort() ?? false,
      ...(toFree && { toFree }),
    });
  }

  /** Frees some disk space, but keeps the history from the log time `keptFromAt` on. Returns false if nothing more may go. */
  async #freeSpace(excess: number, keptFromAt = Infinity): Promise<boolean> {
    if (this.#isWorthCompacting(excess) && (await this.#compact())) return true;
    if (await this.#dropOldest(excess, keptFromAt)) return true;
    const canCutMore = keptFromAt === Infinity && this.#canCutMore();
    if (canCutMore && (await this.#modules.takeSnapshot())) return true;
    return this.#compact();
  }

  /** Frees the space of deleted snapshots. Returns false if there are none, or if the disk has no room for that work. */
  async #compact(): Promise<boolean> {
    if (this.#modules.reserve?.hasRoomFor(0) === false) return false;
    const hasFreed = await this.#modules.snapshots.reclaim();
    if (hasFreed) this.#snapshotsPeak = 0;
    return hasFreed;
  }

  /**
   * Whether to compact the snapshot store before any history is dropped.
   *
   * Chunks are stored under their hashes, so the chunks of a dropped snapshot are spread over all of LevelDB's files,
   * and a compaction rewrites the whole store. That cost must be in proportion either to the space that is needed, or
   * to the snapshots that were saved since the last compaction. Until then, deleted chunks count towards the limit, and
   * dropping the log makes the room. `#dropOldest` compacts sooner if the history would otherwise get much shorter.
   */
  #isWorthCompacting(excess: number): boolean {
    const storeBytes = this.#snapshotBytes;
    if (!this.#canCompactionFree(excess)) return false;
    return (
      storeBytes <= REWRITTEN_PER_EXCESS_MAX * excess ||
      storeBytes <= REWRITTEN_PER_SAVED_MAX * this.#modules.snapshots.bytesSinceReclaim()
    );
  }

  /** A compaction takes time, during which the log grows. So it comes before a drop only if it can free enough. */
  #canCompactionFree(excess: number): boolean {
    return 2 * this.#snapshotBytes > excess;
  }

  /** Returns the space reserved for writes that do not check the limit. */
  #reserved(): number {
    const inFlight = Math.min(IN_FLIGHT_BYTES_MAX, this.#options.retentionBytes * WAITING_PART);
    return inFlight + this.compactionBytes();
  }

  async #bytes(): Promise<number> {
    this.#snapshotBytes = await this.#modules.snapshots.bytes();
    return this.#modules.log.bytes + this.#snapshotBytes;
  }

  /** Drops the oldest part of the history. Returns false if nothing may be dropped. */
  async #dropOldest(excess: number, keptFromAt: number): Promise<boolean> {
    const usable = await this.#usable();
    const [oldest, ...others] = usable.filter(({ at }) => at <= keptFromAt);
    if (oldest === undefined) return false;
    if (await this.#cutStretch(oldest)) return true;
    // The log gives only its share of `excess`, because the snapshots and their reserve shrink with the log.
    const logBytes = this.#modules.log.bytes;
    const wanted = (excess * logBytes) / (logBytes + this.#snapshotBytes + this.#reserved());
    const next = others.find(({ index }) => this.#logBytesUpTo(index) >= wanted) ?? others.at(-1);
    if (next === undefined) return false;
    // If the snapshots outweigh the log, dropping the log alone would take most of the history.
    this.#snapshotsPeak = Math.max(this.#snapshotsPeak, usable.length);
    const isShort = usable.length - usable.indexOf(next) < SNAPSHOTS_KEPT_MIN * this.#snapshotsPeak;
    if (isShort && this.#canCompactionFree(excess) && (await this.#compact())) return true;
    await this.#beginAt(next.index);
    return true;
  }

  /** Returns the bytes that dropping the log up to `index` would free. */
  #logBytesUpTo(index: number): number {
    const gone = this.#modules.log.segments().filter(({ closed, lastIndex }) => {
      return closed && lastIndex <= index;
    });
    return gone.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Drops log segments before the oldest snapshot, and returns whether any were dropped. That part of the log is
   * normally short. If an earlier build kept few snapshots it can be long, and is then dropped one segment at a time,
   * so that it stays readable for as long as possible.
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

  /** Drops the snapshots before the one at `index`, then the log before it. The log goes even if the snapshots cannot. */
  async #beginAt(index: number): Promise<void> {
    const { snapshots } = this.#modules;
    const stock = await snapshots.list();
    const kept = stock.good.map((each) => each.index).filter((each) => each >= index);
    await snapshots.drop(droppedFrom(stock, kept)).finally(() => this.#cut(index));
  }

  async #cut(index: number): Promise<number> {
    const { log, logger, onPrune } = this.#modules;
    if (index < log.firstIndex) return 0;
    onPrune(index);
    const files = await log.prune(index + 1);
    if (files > 0) logger.info('old log segments deleted', { files, firstIndex: log.firstIndex });
    return files;
  }

  /**
   * Returns the snapshots at which the log may begin. That excludes a snapshot from the leader that is not yet
   * installed.
   */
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
