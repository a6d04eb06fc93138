/**
 * A disk that measures its syncs: only these times show whether a node could lead with it.
 *
 * Promise: all operations pass to the real disk unchanged, in the same order. A long sync counts
 * while it is still running, because one that hangs would otherwise never be detected.
 */

import type { Disk, DiskFile } from '../../../log/disk.ts';
import type { Clock } from '../../ports/system.ts';

/** Older measurements say nothing about the present state of the disk. */
const RECENT_MS = 30_000;
/** The median of this number of syncs is not changed by one slow sync. */
const SAMPLES = 3;
/** The lower of two samples counts; a single sample is ignored. */
const SAMPLES_MIN = 2;
/** A single sync that has run for this time counts, because the node waits for it. */
const STALL_MS = 1_000;

interface Sample {
  readonly tookMs: number;
  readonly endedAtMs: number;
}

export class SyncTimes {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The last ones, the newest last. */
  readonly #samples: Sample[] = [];
  /** When those began that are under way, the oldest first. */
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

  /** The median of the last syncs, or the age of one that hangs, in milliseconds; null without them. */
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

/** `disk`, with each sync of a file timed by `times`. */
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
