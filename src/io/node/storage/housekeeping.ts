/**
 * Keeps restarts short and limits the disk space: snapshots, compression of closed segments,
 * retention of the history that replay reads.
 *
 * Promise: the log is cut only below a snapshot that is durable, and only past the retention; one
 * task runs at a time, and none of them delays an append.
 */

import { readingsIn, type Batch } from '../../../commands/command.ts';
import { LogDamaged } from '../../../log/damage.ts';
import type { Log } from '../../../log/log.ts';
import { reducerVersionOf } from '../../../projections/reducers.ts';
import type { ConfigAt } from '../../../raft/types.ts';
import type { NodeObserver, View } from '../../ports/node.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import type { SnapshotStore } from '../../ports/snapshots.ts';
import { BackgroundPace, type Pauses } from './background-pace.ts';
import { hex } from './restore.ts';
import { Retention, type RetentionOptions } from './retention.ts';
import { droppedFrom, keptOf } from './thinning.ts';

export interface HousekeepingOptions extends RetentionOptions {
  /** A snapshot is taken at the first entry of each such span of log time, if there is one. */
  readonly snapshotMs: number;
}

export interface HousekeepingModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly observer: NodeObserver;
  readonly view: () => View;
  /** The configuration of the cluster as of the view. */
  readonly configAt: () => ConfigAt;
  readonly onSnapshot: (index: number, root: string) => void;
  /** Entries up to `index` are about to be dropped. */
  readonly onCut: (index: number) => void;
  readonly onFailure: (error: Error) => void;
}

/** The last folded entry when the node starts. */
export interface HousekeepingStart {
  readonly snapshotIndex: number;
  /** Time of the log up to there. */
  readonly at: number;
}

/** An applied entry; `batch` is null for an entry of consensus. */
export interface Applied {
  readonly index: number;
  /** Bytes of the entry. */
  readonly bytes: number;
  readonly batch: Batch | null;
}

/** A state with the metadata of its snapshot. */
interface Point extends View {
  readonly config: ConfigAt;
  /** Readings folded by this process up to here. */
  readonly readings: number;
}

/** How often retention and compression run if nothing else triggers them. */
const ROUND_MS = 60_000;
const FIRST_ROUND_MS = 5_000;
/** Retention runs after each snapshot, and when this part of the limit was written. */
const LOOK_PART = 1 / 16;
/**
 * The bytes that the log writes in addition to the data of an entry: its frame, its group, and its
 * vote.
 */
const ENTRY_FRAMES_BYTES = 150;
/**
 * An additional snapshot is taken after this number of readings in a span, because folding them
 * takes seconds.
 */
const READINGS_MAX = 5_000_000;
/** A change of definitions counts like so many readings, because it copies lists of all checks. */
const READINGS_PER_DEFINE = 5_000;
/**
 * An additional snapshot is taken after this part of the limit, so that retention drops small
 * parts.
 */
const SNAPSHOT_PART = 1 / 8;
/**
 * A node that starts with at least this number of entries to fold takes its first snapshot soon. If
 * it were killed repeatedly before it takes one, it would have more to fold each time, and would
 * never finish.
 */
const FOLDED_MAX = 1_000;
/** A tenth of the time. Not for long, because a snapshot keeps an old state in memory. */
const SNAPSHOT_PAUSES: Pauses = { pauseMs: 45, forMs: 4_000 };
/** Fast enough for about a million readings a second. What is left when the next round is due goes at full speed. */
const COMPRESSION_PAUSES: Pauses = { pauseMs: 10, forMs: ROUND_MS };

export class Housekeeping {
  readonly #options: HousekeepingOptions;
  readonly #modules: HousekeepingModules;
  readonly #retention: Retention;
  readonly #pace: BackgroundPace;
  #isFarBehind: boolean;
  #snapshotIndex: number;
  /** Time of the last entry. */
  #at: number;
  /** Readings folded by this process, up to now and up to the newest snapshot. */
  #readings = 0;
  #readingsSaved = 0;
  /** Readings and bytes since the span of the log's time began. */
  #readingsInSpan = 0;
  #bytesInSpan = 0;
  #bytesSinceLook = 0;
  /** The state of which a snapshot is taken next. */
  #due: Point | null = null;
  #saving: Promise<void> | null = null;
  #looking: Promise<void> | null = null;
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
    this.#pace = new BackgroundPace(modules.clock);
    this.#isFarBehind = modules.log.lastIndex - snapshotIndex > FOLDED_MAX;
    this.#retention = new Retention(options, {
      ...modules,
      newest: () => this.#snapshotIndex,
      takeSnapshot: () => this.#takeNow(),
    });
  }

  start(): void {
    this.#nextRound(FIRST_ROUND_MS);
  }

  /**
   * Called after each applied entry. Snapshots are taken at the same indexes on all members, so
   * that their root hashes can be compared and all keep the same ones: the condition depends only
   * on the log.
   */
  applied(applied: Applied): void {
    this.#pace.entryApplied();
    if (this.#isDueAfter(applied)) this.#take(this.#point());
    this.#bytesSinceLook += applied.bytes + ENTRY_FRAMES_BYTES;
    if (this.#bytesSinceLook >= this.#options.retentionBytes * LOOK_PART) this.#look();
  }

  /**
   * Whether the history exceeds its limit and is being cut: until that ends, offered readings are
   * refused.
   */
  isCutting(): boolean {
    if (!this.#retention.isExceeded()) return false;
    this.#look();
    return this.#looking !== null;
  }

  #isDueAfter({ index, batch, bytes }: Applied): boolean {
    const isAtMultiple = index % this.#options.snapshotEntries === 0;
    if (batch === null) return isAtMultiple;
    const { snapshotMs } = this.#options;
    // The first entry of all has nothing before it.
    const beginsSpan =
      this.#at > 0 && Math.floor(batch.at / snapshotMs) > Math.floor(this.#at / snapshotMs);
    this.#at = batch.at;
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
    // An earlier release refuses a newer snapshot with a message, and crashes on a newer entry.
    const isFinalized = batch.commands.some(
      (command) => command.kind === 'admin' && command.action === 'finalizeUpgrade',
    );
    return isAtMultiple || beginsSpan || isMuch || isLarge || isFinalized;
  }

  /** A snapshot of the leader has replaced the state. */
  installed(index: number, at: number): void {
    this.#snapshotIndex = Math.max(this.#snapshotIndex, index);
    this.#at = at;
    this.#readingsSaved = this.#readings;
    this.#readingsInSpan = 0;
    this.#bytesInSpan = 0;
    this.#due = null;
    this.#look();
  }

  /**
   * The snapshot at `index` cannot be read, and another member needs it. If it is the newest,
   * another one is taken now, which writes the damaged chunks again.
   */
  replace(index: number): void {
    if (index !== this.#snapshotIndex) return;
    const point = this.#point();
    // If one is being taken, the leader will offer it, and the other member asks again.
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
  }

  /** Takes a last snapshot, so that the next start folds nothing. */
  async stop(): Promise<void> {
    this.halt();
    await Promise.all([this.#saving, this.#looking, this.#compressing]);
    if (this.#modules.log.failure === undefined) await this.#snapshot(this.#point());
  }

  #nextRound(delayMs: number): void {
    this.#cancelRound = this.#modules.clock.after(delayMs, () => {
      if (this.#isFarBehind) this.#take(this.#point());
      this.#isFarBehind = false;
      this.#look();
      this.#compress();
      if (!this.#stopped) this.#nextRound(ROUND_MS);
    });
  }

  /** Takes a snapshot as soon as the one that is being taken is done; of several the newest. */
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
        this.#look();
      }
    } catch (error) {
      this.#due = null;
      this.#modules.onFailure(error as Error);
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

  /** Enforces the limits of the history, without waiting for a compression. */
  #look(): void {
    if (this.#looking !== null || this.#stopped) return;
    this.#bytesSinceLook = 0;
    this.#looking = this.#retention
      .enforce()
      .catch((error: unknown) => this.#modules.onFailure(error as Error))
      .finally(() => {
        this.#looking = null;
      });
  }

  /** Whether a stop or the limits of the history wait for the running tasks. */
  #isAwaited(): boolean {
    return this.#stopped || this.#looking !== null;
  }

  /** The present state with the metadata of a snapshot. */
  #point(): Point {
    const { configAt, view } = this.#modules;
    return { ...view(), config: configAt(), readings: this.#readings };
  }

  async #snapshot({ state, index, term, at, config, readings }: Point): Promise<void> {
    const { log, logger, observer, onSnapshot, snapshots } = this.#modules;
    if (index <= this.#snapshotIndex) return;
    const chain = await log.chainAt(index);
    // The log restarts after a snapshot of the leader, which is about to be installed.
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
    // Meanwhile a newer one may have come from the leader.
    if (index > this.#snapshotIndex) {
      this.#snapshotIndex = index;
      this.#readingsSaved = readings;
      observer.snapshotTaken(written);
      onSnapshot(index, written.manifest.root);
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
   * Thins the snapshots; the limits are enforced separately. A received snapshot that is not
   * installed replaces no other one, and is not dropped either.
   */
  async #thin(): Promise<void> {
    const { log, snapshots } = this.#modules;
    const stock = await snapshots.list();
    const newest = this.#snapshotIndex;
    const own = stock.good.filter(({ index }) => index <= newest);
    const later = stock.good.flatMap(({ index }) => (index > newest ? [index] : []));
    await snapshots.drop(droppedFrom(stock, [...keptOf(own, log.firstIndex), ...later]));
  }

  #compress(): void {
    if (this.#compressing !== null || this.#stopped) return;
    this.#compressing = this.#compressClosed()
      .catch((error: unknown) => this.#modules.onFailure(error as Error))
      .finally(() => {
        this.#compressing = null;
      });
  }

  /** A damaged closed segment is reported and not compressed: only a replay would read it again. */
  async #compressClosed(): Promise<void> {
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
