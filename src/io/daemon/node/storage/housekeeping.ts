/**
 * Keeps restarts short and limits disk usage. It takes snapshots, compresses closed segments, and enforces the
 * retention of the history that replay reads.
 *
 * The log is compacted only below a durable snapshot, and only beyond the retention limits. Each kind of task runs at
 * most once at a time, and no task delays an append. A task that only saves space never ends the node.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import type { DataDisk } from '#base/ports/data-disk.ts';
import type { NodeObserver, KeptView, View } from '#base/ports/node.ts';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { readingsIn, type Batch } from '#commands/command.ts';
import { LogDamaged } from '#log/damage.ts';
import type { Log } from '#log/log.ts';
import type { ConfigAt } from '#raft/types.ts';
import { hasRule } from '#state/fold-rules.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { pagesIn } from '#state/store/paged-table.ts';
import { recentLeap } from '#state/time/leaps.ts';
import { BackgroundPace, type Pauses } from './background-pace.ts';
import { DiskReserve } from './disk-reserve.ts';
import { Repacking } from './repacking.ts';
import { hex } from './restore.ts';
import { Retention, type RetentionModules, type RetentionOptions } from './retention.ts';
import { droppedFrom, keptOf } from './thinning.ts';

export interface HousekeepingOptions extends RetentionOptions {
  /**
   * Log time is divided into spans of this length, and a snapshot is taken at the first entry of each span. A state with
   * many windows has longer spans.
   */
  readonly snapshotMs: number;
}

export interface HousekeepingModules extends Pick<RetentionModules, 'olderLog'> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly dataDisk?: DataDisk;
  readonly observer: NodeObserver;
  readonly view: () => View;
  readonly keptView: () => KeptView;
  /** Returns the Raft configuration at the applied index. */
  readonly configAt: () => ConfigAt;
  /** `readings` is the number of readings that this process had folded at `index`. */
  readonly onSnapshot: (index: number, root: string, readings: number) => void;
  /** Called before the entries up to `index` are dropped. */
  readonly onPrune: (index: number) => void;
  readonly onFailure: (error: Error) => void;
}

/** The position from which the node starts folding. */
export interface HousekeepingStart {
  readonly snapshotIndex: number;
  /** The log time at `snapshotIndex`. */
  readonly at: number;
}

/** An applied entry. `batch` is null for an entry that Raft itself has written. */
export interface Applied {
  readonly index: number;
  readonly bytes: number;
  readonly batch: Batch | null;
}

/** A state with the metadata of its snapshot. */
interface Point extends KeptView {
  readonly config: ConfigAt;
  /** The number of readings that this process had folded at this point. */
  readonly readings: number;
}

/** How often retention and compression run if nothing else triggers them. */
const ROUND_MS = 60_000;
const FIRST_ROUND_MS = 5_000;
/** Retention runs after each snapshot, and whenever this fraction of the retention size has been written. */
const RETENTION_CHECK_PART = 1 / 16;
/** The bytes that the log writes for an entry in addition to its data: its frame, its write group, and the vote. */
const ENTRY_FRAMES_BYTES = 150;
/**
 * An additional snapshot is taken after this many readings in one span, because folding them at a restart takes
 * seconds.
 */
const READINGS_MAX = 5_000_000;
/**
 * Each reading changes the window of its series, so each snapshot writes all windows again. From this many series with
 * windows on, that costs too much to do in every span, and a span lasts {@link LONG_SPAN} times as long.
 */
const MANY_WINDOWS = 1_000;
const LONG_SPAN = 10;
/** A long span ends early once it has this many readings, so that a restart has only seconds of folding to do. */
const LONG_SPAN_READINGS_MAX = 2_000_000;
/** A change of definitions counts as this many readings, because folding it copies the lists of all checks. */
const READINGS_PER_DEFINE = 5_000;
/**
 * An additional snapshot is taken after this fraction of the retention size, so that retention can drop history in
 * small pieces.
 */
const SNAPSHOT_PART = 1 / 8;
/**
 * A node that has more entries than this to fold at startup takes its first snapshot soon. Otherwise, if it were killed
 * repeatedly before a snapshot, it would have more to fold at each start and would never finish.
 */
const FOLDED_MAX = 1_000;
/**
 * On a busy node, a snapshot gets about a tenth of the time. It is slowed only briefly, because it keeps an old state
 * in memory.
 */
const SNAPSHOT_PAUSES: Pauses = { pauseMs: 45, forMs: 4_000 };
/**
 * Slowed like this, compression still keeps up with about a million readings a second. Work that remains when the next
 * round is due runs at full speed.
 */
const COMPRESSION_PAUSES: Pauses = { pauseMs: 10, forMs: ROUND_MS };

export class Housekeeping {
  readonly reserve: DiskReserve;
  readonly #options: HousekeepingOptions;
  readonly #modules: HousekeepingModules;
  readonly #retention: Retention;
  readonly #pace: BackgroundPace;
  readonly #repacking: Repacking;
  readonly #warnings: LogLimiter;
  #isFarBehind: boolean;
  #snapshotIndex: number;
  /** The log time of the latest entry. */
  #at: number;
  /** The monotonic time at which this process has learned of `#at`. */
  #learnedAtMs: number;
  /** The number of readings that this process has folded so far, and had folded at the newest snapshot. */
  #readings = 0;
  #readingsSaved = 0;
  /** The readings and bytes since the current span began. */
  #readingsInSpan = 0;
  #bytesInSpan = 0;
  #bytesSinceRetention = 0;
  /** The state to save in the next snapshot. */
  #due: Point | null = null;
  #saving: Promise<void> | null = null;
  #enforcing: Promise<void> | null = null;
  #compressing: Promise<void> | null = null;
  #cancelRound: () => void = () => undefined;
  #stopped = false;

  constructor(
    options: HousekeepingOptions,
    modules: HousekeepingModules,
    { snapshotIndex, at }: HousekeepingStart,
  ) {
    this.#options = options;
    this.#modules = modules;
    this.#snapshotIndex = snapshotIndex;
    this.#at = at;
    this.#learnedAtMs = modules.clock.monotonicMs();
    this.#pace = new BackgroundPace(modules.clock);
    this.#warnings = new LogLimiter(modules);
    this.reserve = new DiskReserve({
      ...modules,
      logBytes: () => modules.log.bytes,
      compactionBytes: () => this.#retention.compactionBytes(),
      onLack: () => this.#enforceRetention(),
    });
    this.#repacking = new Repacking({
      ...modules,
      // Until a leader has raised the reducer version, an old release must be able to open this log and to copy its segments.
      isAllowed: (bytes) =>
        !this.#stopped &&
        hasRule(modules.view().state, 'segmentsBySeries') &&
        this.reserve.hasRoomFor(bytes),
    });
    this.#isFarBehind = modules.log.lastIndex - snapshotIndex > FOLDED_MAX;
    this.#retention = new Retention(options, {
      ...modules,
      clock: { now: () => this.#confirmedNow() },
      state: () => modules.view().state,
      reserve: this.reserve,
      newest: () => this.#snapshotIndex,
      takeSnapshot: () => this.#takeNow(),
    });
  }

  start(): void {
    this.reserve.start();
    this.#nextRound(FIRST_ROUND_MS);
  }

  /**
   * Called after each applied entry. Whether a snapshot is due depends only on the log, so all members take snapshots
   * at the same indexes. They can then compare root hashes, and they all keep the same snapshots.
   */
  applied(applied: Applied): void {
    this.#pace.entryApplied();
    if (this.#isDueAfter(applied)) this.#take(this.#point());
    this.#bytesSinceRetention += applied.bytes + ENTRY_FRAMES_BYTES;
    if (this.#bytesSinceRetention >= this.#options.retentionBytes * RETENTION_CHECK_PART)
      this.#enforceRetention();
  }

  /**
   * Whether the history exceeds its size limit and old parts are being dropped. Offered readings are refused until that
   * is done.
   */
  isPruning(): boolean {
    if (!this.#retention.isExceeded()) return false;
    this.#enforceRetention();
    return this.#enforcing !== null;
  }

  /**
   * Returns the log time as far as the applied entries confirm it. A node without a leader takes its log time from its
   * own wall clock, which may be years ahead. And after a leap, the state has the leap only once its entry is applied.
   */
  #confirmedNow(): number {
    const { clock } = this.#modules;
    return Math.min(clock.now(), Math.floor(this.#at + clock.monotonicMs() - this.#learnedAtMs));
  }

  #isDueAfter({ index, batch, bytes }: Applied): boolean {
    const isAtMultiple = index % this.#options.snapshotEntries === 0;
    if (batch === null) return isAtMultiple;
    const beginsSpan = this.#beginsSpan(batch.at);
    this.#at = batch.at;
    this.#learnedAtMs = this.#modules.clock.monotonicMs();
    const readings = readingsIn(batch.commands);
    this.#readings += readings;
    const before = beginsSpan ? 0 : this.#readingsInSpan;
    const defines = batch.commands.filter(({ kind }) => kind === 'define').length;
    this.#readingsInSpan = before + readings + defines * READINGS_PER_DEFINE;
    const isMuch =
      Math.floor(this.#readingsInSpan / READINGS_MAX) > Math.floor(before / READINGS_MAX);
    const bytesBefore = beginsSpan ? 0 : this.#bytesInSpan;
    this.#bytesInSpan = bytesBefore + bytes;
    const part = this.#options.retentionBytes * SNAPSHOT_PART;
    const isLarge = Math.floor(this.#bytesInSpan / part) > Math.floor(bytesBefore / part);
    // Take a snapshot when an upgrade is finalized. If an earlier release is started later, it refuses the newer
    // snapshot with a message, whereas it would crash on a newer entry.
    const isFinalized = batch.commands.some(
      (command) => command.kind === 'admin' && command.action === 'finalizeUpgrade',
    );
    return isAtMultiple || beginsSpan || isMuch || isLarge || isFinalized;
  }

  /** Whether the entry that was just applied, whose log time is `at`, is the first entry of a span. */
  #beginsSpan(at: number): boolean {
    const { snapshotMs } = this.#options;
    const crosses = (ms: number): boolean => Math.floor(at / ms) > Math.floor(this.#at / ms);
    // The very first entry has no previous span, so it triggers no snapshot.
    if (this.#at === 0 || !crosses(snapshotMs)) return false;
    return (
      crosses(LONG_SPAN * snapshotMs) ||
      this.#readingsInSpan >= LONG_SPAN_READINGS_MAX ||
      seriesWithWindows(this.#modules.view().state) < MANY_WINDOWS
    );
  }

  /** Called when a snapshot from the leader has replaced the state. */
  installed(index: number, at: number): void {
    this.#snapshotIndex = Math.max(this.#snapshotIndex, index);
    this.#at = at;
    this.#learnedAtMs = this.#modules.clock.monotonicMs();
    this.#readingsSaved = this.#readings;
    this.#readingsInSpan = 0;
    this.#bytesInSpan = 0;
    this.#due = null;
    this.#enforceRetention();
  }

  /**
   * Handles an unreadable snapshot at `index` that another member needs. If it is the newest snapshot, a new snapshot
   * is taken now, which rewrites the damaged chunks.
   */
  replace(index: number): void {
    if (index !== this.#snapshotIndex) return;
    const point = this.#point();
    // If a snapshot is already being taken, the leader will offer that one, and the other member will ask again.
    if (point.index === index || this.#saving !== null) return;
    this.#modules.logger.warn('snapshot unreadable', {
      index,
      hint: 'a new snapshot is being taken',
    });
    this.#take(point);
  }

  /** Starts no further tasks. */
  halt(): void {
    this.#stopped = true;
    this.#due = null;
    this.#cancelRound();
    this.reserve.stop();
  }

  /** Waits for running tasks and takes a last snapshot, so that the next start has nothing to fold. */
  async stop(): Promise<void> {
    this.halt();
    await Promise.all([this.#saving, this.#enforcing, this.#compressing]);
    if (this.#modules.log.failure === undefined) await this.#snapshot(this.#point());
  }

  #nextRound(delayMs: number): void {
    this.#cancelRound = this.#modules.clock.after(delayMs, () => {
      if (this.#isFarBehind) this.#take(this.#point());
      this.#isFarBehind = false;
      this.#enforceRetention();
      // Shutdown does not wait for packing. If it takes until the next round, that round compresses the segment.
      void this.#repacking
        .packPlain(this.#pace.begin(COMPRESSION_PAUSES, () => this.#isAwaited()))
        .catch((error: Error) => this.#tryLater('segment not packed by series', error))
        .then(() => this.#compress());
      if (!this.#stopped) this.#nextRound(ROUND_MS);
    });
  }

  /**
   * Takes a snapshot of `point` once the current snapshot is done. If several are waiting, only the newest is taken.
   */
  #take(point: Point): void {
    if (this.#stopped) return;
    this.#due = point;
    this.#saving ??= this.#saveDue();
  }

  async #saveDue(): Promise<void> {
    try {
      for (let point = this.#due; point !== null; point = this.#due) {
        this.#due = null;
        await this.#snapshot(point);
        this.#enforceRetention();
      }
    } catch (error) {
      // Another program may have filled the disk since the last measurement. The store then refuses all writes until a
      // restart, which must wait for room: so the next snapshot after the shortage reports the failure.
      const canWait = 'code' in (error as Error) && (await this.reserve.isOutOfRoom());
      this.#due = null;
      if (canWait) this.#tryLater('snapshot not written', error as Error);
      else this.#modules.onFailure(error as Error);
    } finally {
      this.#saving = null;
    }
  }

  async #takeNow(): Promise<boolean> {
    const before = this.#snapshotIndex;
    this.#take(this.#point());
    await this.#saving;
    return this.#snapshotIndex > before;
  }

  /** Enforces the retention limits, without waiting for a running compression. */
  #enforceRetention(): void {
    if (this.#enforcing !== null || this.#stopped) return;
    this.#bytesSinceRetention = 0;
    this.#enforcing = this.#retention
      .enforce()
      .catch((error: Error) =>
        // An error without a code is a bug, and no fault of the disk.
        'code' in error
          ? this.#tryLater('old history not deleted', error)
          : this.#modules.onFailure(error),
      )
      .finally(() => {
        this.#enforcing = null;
      });
  }

  /** Whether shutdown or retention is waiting for the running tasks, which should then run at full speed. */
  #isAwaited(): boolean {
    return this.#stopped || this.#enforcing !== null;
  }

  /** Returns the current state with the metadata for a snapshot. */
  #point(): Point {
    const { configAt, keptView } = this.#modules;
    return { ...keptView(), config: configAt(), readings: this.#readings };
  }

  async #snapshot({ state, index, term, at, config, readings }: Point): Promise<void> {
    const { log, logger, observer, onSnapshot, snapshots } = this.#modules;
    // The log has all that a snapshot would hold, so on a full disk the snapshot can wait.
    if (index <= this.#snapshotIndex || !this.reserve.hasRoomFor(0)) return;
    const chain = await log.chainAt(index);
    // The log has just restarted after a snapshot from the leader, which is about to be installed.
    if (chain === undefined && index < log.firstIndex) return;
    if (chain === undefined) throw new Error(`the log has no chain hash for index ${index}`);
    const { clusterId } = log.identity;
    const written = await snapshots.save(
      state,
      {
        reducerVersion: reducerVersionOf(state),
        clusterId,
        index,
        term,
        at,
        chain: hex(chain),
        config,
      },
      { since: this.#snapshotIndex, count: readings - this.#readingsSaved },
      this.#pace.begin(SNAPSHOT_PAUSES, () => this.#due !== null || this.#isAwaited()),
    );
    // A newer snapshot may have arrived from the leader meanwhile.
    if (index > this.#snapshotIndex) {
      this.#snapshotIndex = index;
      this.#readingsSaved = readings;
      observer.snapshotTaken(written);
      onSnapshot(index, written.manifest.root, readings);
    }
    logger.debug('snapshot taken', {
      index,
      chunks: written.chunksWritten,
      bytes: written.bytesWritten,
      tookMs: written.tookMs,
    });
    await this.#thin();
  }

  /**
   * Thins out old snapshots. The retention limits are enforced separately. A received snapshot that is not yet
   * installed is kept, and does not cause any other snapshot to be dropped. In the grace period after a leap, the
   * snapshots from before the leap are kept too, because they may only look old.
   */
  async #thin(): Promise<void> {
    const { log, snapshots, view } = this.#modules;
    const stock = await snapshots.list();
    const newest = this.#snapshotIndex;
    const own = stock.good.filter(({ index }) => index <= newest);
    const leap = recentLeap(view().state.facts, this.#confirmedNow());
    const spared = stock.good
      .filter(({ at, index }) => index > newest || (leap !== null && at < leap.until))
      .map(({ index }) => index);
    await snapshots.drop(droppedFrom(stock, [...keptOf(own, log.firstIndex), ...spared]));
  }

  #compress(): void {
    if (this.#compressing !== null || this.#stopped) return;
    this.#compressing = this.#compressClosed()
      .catch((error: Error) => this.#tryLater('segment not compressed', error))
      .finally(() => {
        this.#compressing = null;
        // Shutdown does not wait for this round. Closing the storage ends it.
        this.#repacking
          .runRound()
          .catch((error: Error) => this.#tryLater('segment not packed by series', error));
      });
  }

  /** Handles the error of a task that only saves space. The node can go on for as long as its log takes appends. */
  #tryLater(message: string, error: Error): void {
    const { log, onFailure } = this.#modules;
    if (log.failure !== undefined) return onFailure(error);
    const hint = 'no data is lost, and the node tries again in a minute; check the disk';
    this.#warnings.warn(message, { problem: error.message, hint });
  }

  /**
   * Compresses the closed segments. A damaged segment is logged and left uncompressed. The node keeps running, because
   * only a replay would read that segment again.
   */
  async #compressClosed(): Promise<void> {
    const plain = this.#modules.log.segments().filter((each) => each.closed && !each.compressed);
    const largestBytes = plain.reduce((most, { bytes }) => Math.max(most, bytes), 0);
    if (!this.reserve.hasRoomFor(largestBytes)) return;
    try {
      await this.#modules.log.compressClosed(
        this.#pace.begin(COMPRESSION_PAUSES, () => this.#isAwaited()),
      );
    } catch (error) {
      if (!(error instanceof LogDamaged)) throw error;
      this.#modules.logger.error('history damaged', { problem: error.message });
    }
  }
}

function seriesWithWindows({ tracks }: State): number {
  let count = 0;
  for (const [, { keys }] of pagesIn(tracks)) count += keys.length;
  return count;
}
