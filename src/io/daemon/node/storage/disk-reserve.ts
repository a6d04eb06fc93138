/**
 * Watches the free space on the disk of the data directory, and reports a lack of room as a trouble. It deletes nothing
 * itself: retention asks it how many bytes to free.
 *
 * As the free space falls, it passes three levels:
 * 1. Below the *reserve*, the trouble begins. Retention starts to delete after {@link NOTICE_MS}.
 * 2. Below twice the floor, retention deletes at once.
 * 3. Below the *floor*, the node rejects readings, so that the rest of the disk is left for alerts and notifications.
 */

import { bytesText } from '#base/lib/text/counted.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { DataDisk, DiskSpace } from '#base/ports/data-disk.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';

/** A size, or a part of the disk, whichever is less. */
interface Level {
  readonly bytes: number;
  readonly part: number;
}

/** Three times the free space at which the journal pauses. */
const RESERVE: Level = { bytes: 768e6, part: 0.15 };
const FLOOR: Level = { bytes: 64e6, part: 0.03 };
/** The trouble ends once the disk has gained this much beyond the reserve, and beyond what retention has freed. */
const RELIEF: Level = { bytes: 128e6, part: 0.05 };
/** The trouble also ends once the reserve has been free for this long. */
const CALM_MS = DAY_MS;
/** The time that a person gets to make room before anything is deleted. */
const NOTICE_MS = 10 * MINUTE_MS;
const MEASURE_EVERY_MS = 1_000;
/** The pause after a deletion that shows no gain. ZFS and Btrfs report freed space some seconds late. */
const SETTLE_MS = 10_000;
/** Rejected readings that are less than this far apart are one series of rejections. */
const REJECTION_MS = MINUTE_MS;
/** A start with a lower size in `--retention` rejects readings for less than this time, and must wake nobody. */
const LASTING_MS = MINUTE_MS;

export interface DiskReserveModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs' | 'now'>;
  /** Absent if the disk has no size, as in the simulator. */
  readonly dataDisk?: Pick<DataDisk, 'space'>;
  readonly logBytes: () => number;
  /** Returns the free space that a compaction of the snapshot store may need. All levels are raised by this much. */
  readonly compactionBytes: () => number;
  /** Called after each measurement at which retention has bytes to free. */
  readonly onLack: () => void;
}

/** A time in which the disk falls below its reserve, once or again and again. */
interface Shortage {
  readonly since: number;
  /** The monotonic time from which retention may delete. */
  deletesFromMs: number;
  /** The monotonic time at which the disk was last below its reserve. */
  lastSeenMs: number;
  /** The free space after the latest deletion; 0 before the first. */
  freedUpToBytes: number;
}

/** A series of rejected readings. */
interface Rejection {
  readonly since: number;
  /** The monotonic times of the first and of the latest rejection. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly isCritical: boolean;
}

export class DiskReserve {
  readonly #modules: DiskReserveModules;
  /** The latest measurement, with the size of the log at that moment. */
  #measured: (DiskSpace & { readonly logBytes: number }) | null = null;
  #shortage: Shortage | null = null;
  #rejection: Rejection | null = null;
  #pausedUntilMs = -Infinity;
  #isDeleting = false;
  #cancelTimer: () => void = () => undefined;
  #isStopped = false;

  constructor(modules: DiskReserveModules) {
    this.#modules = modules;
  }

  start(): void {
    if (this.#modules.dataDisk !== undefined) void this.#watch();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  /** Whether readings must be rejected. */
  isFull(): boolean {
    return this.#lackingTo(FLOOR) > 0;
  }

  /**
   * Whether a snapshot, a compaction or a compression may write `bytes` now. If such work filled the disk, the next append
   * would end the node. It may go below the floor, because retention needs it to free space.
   */
  hasRoomFor(bytes: number): boolean {
    const neededBytes = this.#modules.compactionBytes() / 2 + this.#bytesOf(FLOOR) / 4;
    return this.#freeBytes() - bytes > neededBytes;
  }

  /** Measures the disk afresh, and resolves to whether it has no room for a snapshot. */
  async isOutOfRoom(): Promise<boolean> {
    await this.#measure();
    return !this.hasRoomFor(0);
  }

  /** Whether the disk has been below its reserve lately. */
  isShort(): boolean {
    return this.#shortage !== null;
  }

  /**
   * If a deletion is due, runs `free` with the bytes that the reserve lacks, and with the space of the disk. Calls must not
   * overlap.
   */
  async restore(free: (lackingBytes: number, space: DiskSpace) => Promise<void>): Promise<void> {
    if (!this.#isDeletionDue()) return;
    // Retention may have deleted old history since the latest measurement.
    await this.#measure();
    const before = this.#measured;
    const shortage = this.#shortage;
    if (before === null || shortage === null || !this.#isDeletionDue()) return;
    const { clock } = this.#modules;
    shortage.deletesFromMs = -Infinity;
    this.#isDeleting = true;
    try {
      await free(this.#lackingTo(RESERVE), before);
    } finally {
      await this.#measure();
      this.#isDeleting = false;
      shortage.freedUpToBytes = this.#freeBytes();
      if (this.#freeBytes() <= before.freeBytes)
        this.#pausedUntilMs = clock.monotonicMs() + SETTLE_MS;
    }
  }

  /** Notes that readings were rejected, because of the disk or because of the size in `--retention`. */
  readingsRejected(): void {
    const { clock } = this.#modules;
    const earlier = this.#recentRejection();
    const lastMs = clock.monotonicMs();
    const { firstMs, since } = earlier ?? { firstMs: lastMs, since: clock.now() };
    const isCritical =
      earlier?.isCritical === true || this.isFull() || lastMs - firstMs >= LASTING_MS;
    this.#rejection = { since, firstMs, lastMs, isCritical };
  }

  /** `name` is the name of the node. */
  troubles(name: string): readonly Trouble[] {
    const rejection = this.#recentRejection();
    const isCritical = rejection?.isCritical === true;
    if (this.#shortage !== null) {
      const { deletesFromMs, since } = this.#shortage;
      const reserveBytes = this.#bytesOf(RESERVE) + this.#modules.compactionBytes();
      const deletion = deletesFromMs === -Infinity ? DELETES_NOW : DELETES_SOON;
      return [
        {
          kind: 'disk-space',
          since,
          problem: `The disk of ${name}'s data directory is nearly full. The node needs ${bytesText(reserveBytes)} of free space there.`,
          consequence: isCritical || this.isFull() ? `${REJECTS} ${STOPS}` : deletion,
          remedy:
            "Delete other programs' files from that disk, or enlarge it. If a shorter history is enough, lower --retention. " +
            'Never delete files in the data directory.',
          isCritical,
        },
      ];
    }
    if (rejection === null) return [];
    return [
      {
        kind: 'disk-space',
        since: rejection.since,
        problem: `The history of ${name} has reached the size in --retention, and readings arrive faster than the node can delete old history.`,
        consequence: REJECTS,
        remedy: 'Raise the size in --retention, or send fewer readings.',
        isCritical,
      },
    ];
  }

  async #watch(): Promise<void> {
    const wasFull = this.isFull();
    await this.#measure();
    if (this.#isStopped) return;
    // A node that is about to stop must wake somebody, even if no reading arrives that it could reject.
    if (wasFull && this.isFull()) this.readingsRejected();
    if (this.#isDeletionDue()) this.#modules.onLack();
    this.#cancelTimer = this.#modules.clock.after(MEASURE_EVERY_MS, () => void this.#watch());
  }

  async #measure(): Promise<void> {
    const { clock, dataDisk, logBytes } = this.#modules;
    const logBytesBefore = logBytes();
    const space = (await dataDisk?.space()) ?? null;
    this.#measured = space && { ...space, logBytes: logBytesBefore };
    const nowMs = clock.monotonicMs();
    if (this.#lackingTo(RESERVE) > 0) {
      const begun = { since: clock.now(), deletesFromMs: nowMs + NOTICE_MS, freedUpToBytes: 0 };
      this.#shortage ??= { ...begun, lastSeenMs: nowMs };
      this.#shortage.lastSeenMs = nowMs;
    } else if (this.#shortage !== null && !this.#isDeleting) {
      const { freedUpToBytes, lastSeenMs } = this.#shortage;
      const gainedBytes = Math.min(-this.#lackingTo(RESERVE), this.#freeBytes() - freedUpToBytes);
      if (gainedBytes < this.#bytesOf(RELIEF) && nowMs - lastSeenMs < CALM_MS) return;
      this.#shortage = null;
      this.#rejection = null;
    }
  }

  #isDeletionDue(): boolean {
    const nowMs = this.#modules.clock.monotonicMs();
    if (nowMs < this.#pausedUntilMs || this.#lackingTo(RESERVE) <= 0) return false;
    const isUrgent = this.#lackingTo(FLOOR) + this.#bytesOf(FLOOR) > 0;
    return isUrgent || nowMs >= (this.#shortage?.deletesFromMs ?? Infinity);
  }

  #recentRejection(): Rejection | null {
    const agoMs = this.#modules.clock.monotonicMs() - (this.#rejection?.lastMs ?? -Infinity);
    return agoMs < REJECTION_MS ? this.#rejection : null;
  }

  /** Returns the free space at this moment. A flood of readings can fill a small disk between two measurements. */
  #freeBytes(): number {
    if (this.#measured === null) return Infinity;
    const { freeBytes, logBytes } = this.#measured;
    return freeBytes - Math.max(0, this.#modules.logBytes() - logBytes);
  }

  /** Returns how many bytes the free space is below `level`. The result is negative above the level. */
  #lackingTo(level: Level): number {
    return this.#bytesOf(level) + this.#modules.compactionBytes() - this.#freeBytes();
  }

  #bytesOf({ bytes, part }: Level): number {
    return Math.min(bytes, part * (this.#measured?.totalBytes ?? 0));
  }
}

const DELETED = 'its older backups on that disk, and then its oldest log';
const KEPT = 'The newest backup and the journal stay.';
const DELETES_SOON = `Alerting goes on. Within ${NOTICE_MS / MINUTE_MS} minutes, the node starts to delete ${DELETED}. ${KEPT}`;
const DELETES_NOW = `Alerting goes on. To make room, the node deletes ${DELETED}, so replays reach back less far. ${KEPT}`;
const REJECTS =
  'The node rejects readings, so checks miss problems. It still takes pushed alerts, and sends notifications.';
const STOPS = 'If the disk stays full, the node stops.';
