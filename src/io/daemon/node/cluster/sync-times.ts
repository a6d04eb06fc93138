/**
 * Wraps a disk to measure how long its syncs take. These times show whether the node is fit to lead.
 *
 * All operations reach the real disk unchanged and in the same order. A long sync counts while it is still running,
 * because a sync that hangs would otherwise never be detected.
 */

import type { Clock } from '#base/ports/system.ts';
import type { Disk, DiskFile } from '#log/disk.ts';

/** Older measurements are ignored, because they say nothing about the current state of the disk. */
const RECENT_MS = 30_000;
/** The number of syncs whose median is reported, so that one slow sync has no effect. */
const SAMPLES = 3;
/** The fewest samples that give a result. Of two samples, the lower counts. */
const SAMPLES_MIN = 2;
/** A running sync counts on its own once it has taken this long, because the node is waiting for it. */
const STALL_MS = 1_000;

interface Sample {
  readonly tookMs: number;
  readonly endedAtMs: number;
}

export class SyncTimes {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The latest finished syncs, newest last. */
  readonly #samples: Sample[] = [];
  /** The start times of the running syncs, oldest first. */
  readonly #underWay = new Set<{ readonly startedAtMs: number }>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  async time(sync: () => Promise<void>): Promise<void> {
    const started = { startedAtMs: this.#clock.monotonicMs() };
    this.#underWay.add(started);
    try {
      await sync();
    } finally {
      this.#underWay.delete(started);
      const endedAtMs = this.#clock.monotonicMs();
      this.#samples.push({ tookMs: endedAtMs - started.startedAtMs, endedAtMs });
      if (this.#samples.length > SAMPLES) this.#samples.shift();
    }
  }

  /**
   * Returns the median duration of the latest syncs, or the age of a hanging sync, in milliseconds. Null if there are
   * too few recent syncs.
   */
  recentMs(): number | null {
    const nowMs = this.#clock.monotonicMs();
    const times = this.#samples
      .filter(({ endedAtMs }) => nowMs - endedAtMs <= RECENT_MS)
      .map(({ tookMs }) => tookMs);
    const [oldest] = this.#underWay;
    const waitedMs = oldest === undefined ? 0 : nowMs - oldest.startedAtMs;
    if (oldest !== undefined) times.push(waitedMs);
    const last = times.slice(-SAMPLES).toSorted((a, b) => a - b);
    const medianMs = last[Math.floor((last.length - 1) / 2)] ?? 0;
    if (waitedMs >= STALL_MS) return Math.round(Math.max(waitedMs, medianMs));
    return last.length < SAMPLES_MIN ? null : Math.round(medianMs);
  }
}

/** Returns a wrapper of `disk` that records the duration of each file sync in `times`. */
export function timedDisk(disk: Disk, times: SyncTimes): Disk {
  return {
    directory: disk.directory,
    list: () => disk.list(),
    openToRead: (name) => disk.openToRead(name),
    open: async (name) => timedFile(await disk.open(name), times),
    create: async (name) => timedFile(await disk.create(name), times),
    rename: (from, to) => disk.rename(from, to),
    remove: (name) => disk.remove(name),
    syncDirectory: () => disk.syncDirectory(),
  };
}

function timedFile(file: DiskFile, times: SyncTimes): DiskFile {
  return {
    size: () => file.size(),
    read: (offset, length) => file.read(offset, length),
    write: (offset, bytes) => file.write(offset, bytes),
    sync: () => times.time(() => file.sync()),
    truncate: (size) => file.truncate(size),
    close: () => file.close(),
  };
}
