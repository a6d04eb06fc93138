/**
 * Implements `--backup-dir`: writes a backup as soon as the node is ready, and then one a day.
 *
 * The files in the directory are the only record of earlier backups. A start reads the time of the newest backup from its
 * name. From then on the monotonic clock counts, so a leap of the wall clock neither skips a backup nor adds one.
 * Between two backups the node lists the directory again and again, so that it never reports a backup that is gone.
 */

import { rm, stat } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { HttpModules } from '../../http/modules.ts';
import { nextSlice } from '../../http/tocsin/backup.ts';
import type { Coverage } from '../journal/repair.ts';
import type { BackupProcess } from './backup-process.ts';
import type { BackupOwner, BackupReport, StoredBackup } from './protocol.ts';

export interface ScheduledBackupsModules {
  readonly node: Pick<NodeHandle, 'keptView' | 'ready' | 'status'>;
  readonly backup: HttpModules['backup'];
  readonly journal: { status(): Pick<Coverage, 'holes' | 'isRepairPending' | 'reach'> };
  readonly process: Pick<BackupProcess, 'run' | 'stop'>;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs' | 'now'>;
  readonly logger: Logger;
}

type Options = Pick<BackupOwner, 'dataDirectory' | 'directory'>;
type Words = Omit<Trouble, 'kind' | 'since'>;

/** How often a due backup checks whether the node is ready. */
const READY_CHECK_MS = 250;
/** How long a due backup waits while the journal is repaired. */
const REPAIR_WAIT_MS = 5 * MINUTE_MS;
/** How often the directory is listed between two backups. */
const LIST_EVERY_MS = 5 * MINUTE_MS;
/** How long retention waits for the first listing, before it deletes log in place of backups. */
const FIRST_LISTING_MS = 5_000;
/** A backup that is gone is replaced no sooner than this after it was written, because a job may move each backup away. */
const REPLACE_AFTER_MS = HOUR_MS;
/** The pause after a failure doubles with each further failure, within these bounds. */
const RETRY_MS = { first: MINUTE_MS, max: HOUR_MS };
/** A time that is off by less than this is no sign of a wrong clock. */
const CLOCK_ERROR_MS = MINUTE_MS;

export class ScheduledBackups {
  readonly #options: Options;
  readonly #modules: ScheduledBackupsModules;
  /** Settles after the first listing, or after {@link FIRST_LISTING_MS}. */
  readonly #firstListing: Promise<void>;
  #endFirstListing: () => void = () => undefined;
  /** Whether the latest listing has found that a backup is due. */
  #isDue = false;
  /** The monotonic time since which the due backup has waited for the journal. */
  #waitsSinceMs: number | null = null;
  /** The newest backup, and when it was taken on both clocks. Null if no backup is known. */
  #last: { readonly file: string; readonly at: number; readonly atMs: number } | null = null;
  /** The monotonic time of this process's latest backup, and how many entries the journal lacked then. */
  #written = { atMs: -Infinity, lackingEntries: 0 };
  #onDataDisk: readonly StoredBackup[] = [];
  /** The latest failure of a listing or of a backup. */
  #trouble: Trouble | null = null;
  /** Set from the loss of the directory until the directory is back, or the new directory has had a backup for a day. */
  #loss: Trouble | null = null;
  #retryMs = RETRY_MS.first;
  #cancelTimer: () => void = () => undefined;
  #isStopped = false;

  constructor(options: Options, modules: ScheduledBackupsModules) {
    this.#options = options;
    this.#modules = modules;
    const ended = new Promise<void>((resolve) => (this.#endFirstListing = resolve));
    this.#firstListing = ended.finally(
      modules.clock.after(FIRST_LISTING_MS, this.#endFirstListing),
    );
    this.#continueAfter(READY_CHECK_MS);
  }

  /** Returns the time and the age of the newest verified backup, or null if no backup is known. */
  lastSuccess(): { readonly at: number; readonly ageMs: number } | null {
    if (this.#last === null) return null;
    const { clock } = this.#modules;
    const ageMs = Math.max(0, Math.round(clock.monotonicMs() - this.#last.atMs));
    const hasLeapt = Math.abs(clock.now() - ageMs - this.#last.at) > CLOCK_ERROR_MS;
    return { at: hasLeapt ? clock.now() - ageMs : this.#last.at, ageMs };
  }

  troubles(): readonly Trouble[] {
    const trouble = this.#trouble ?? this.#loss;
    return trouble === null ? [] : [trouble];
  }

  /** Resolves to the size of the node's backups on the file system of the data directory. */
  async bytesOnDataDisk(): Promise<number> {
    await this.#firstListing;
    return this.#onDataDisk.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Deletes backups on the file system of the data directory, oldest first, until `bytes` are freed. It needs no backup
   * process, because the node depends on that disk anyway. Never rejects.
   */
  async deleteOlder(bytes: number): Promise<void> {
    const [newest, ...older] = this.#onDataDisk;
    // If the newest backup has gone since the latest listing, one of the older backups is the newest now.
    if (newest === undefined || (await stat(newest.file).catch(() => null)) === null) return;
    let lackingBytes = bytes;
    for (const backup of older.toReversed()) {
      if (lackingBytes <= 0) return;
      const { file } = backup;
      const error = await rm(file, { force: true }).catch((cause: Error) => cause);
      if (error !== undefined) continue;
      lackingBytes -= backup.bytes;
      this.#onDataDisk = this.#onDataDisk.filter((each) => each.file !== file);
      this.#modules.logger.warn('older backup deleted to free disk space', { file });
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
    this.#endFirstListing();
    this.#modules.process.stop();
  }

  #continueAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#cancelTimer = this.#modules.clock.after(delayMs, () => {
      void this.#step()
        .catch((error: Error) => this.#failed(error.message))
        .then((nextMs) => this.#continueAfter(nextMs));
    });
  }

  /** Lists the directory, or writes a backup. Returns the time until the next step. */
  async #step(): Promise<number> {
    const { node, process } = this.#modules;
    const { clusterId, nodeId } = node.status();
    if (clusterId === '') return READY_CHECK_MS;
    const owner = { ...this.#options, clusterId, nodeId };
    if (!this.#isDue) return this.#listed(await process.run({ ...owner, kind: 'list' }, null));
    return this.#mustWait() ? READY_CHECK_MS : this.#write(owner);
  }

  /** Whether the due backup waits, because the node is not ready, or because the backup would lack a part of the history. */
  #mustWait(): boolean {
    const { clock, journal, node } = this.#modules;
    if (!node.ready()) return true;
    this.#waitsSinceMs ??= clock.monotonicMs();
    const waitedMs = clock.monotonicMs() - this.#waitsSinceMs;
    return waitedMs < REPAIR_WAIT_MS && journal.status().isRepairPending;
  }

  /** Returns how many entries the journal lacks. While a repair is pending, that number is unknown, and counts as infinite. */
  #lackingEntries(): number {
    const { holes, isRepairPending, reach } = this.#modules.journal.status();
    if (isRepairPending) return Infinity;
    return holes.reduce((sum, { from, to }) => sum + to - from + 1, (reach?.from ?? 1) - 1);
  }

  async #write(owner: BackupOwner): Promise<number> {
    const { clock, logger, node, process } = this.#modules;
    const { clusterId } = owner;
    const { name } = node.status();
    const at = clock.now();
    const atMs = clock.monotonicMs();
    const lackingEntries = this.#lackingEntries();
    const report = await process.run({ ...owner, kind: 'write', at }, this.#bytes(clusterId));
    const { newest, problem, warnings = [] } = report;
    if (newest === undefined) return this.#failed(problem ?? 'no file was written');
    if (this.#last !== null && this.#untilDueMs() === 0) this.#loss = null;
    this.#last = { file: newest.file, at, atMs };
    this.#written = { atMs, lackingEntries };
    this.#onDataDisk = report.onDataDisk ?? [];
    this.#isDue = false;
    this.#waitsSinceMs = null;
    this.#retryMs = RETRY_MS.first;
    logger.info('backup written', { file: newest.file });
    if (warnings.length > 0) logger.warn('backup lacks history', { file: newest.file, warnings });
    if (problem === undefined) this.#trouble = null;
    else {
      this.#report({
        problem: `${name} wrote a backup to ${this.#options.directory}, but could not delete its oldest backups: ${problem}.`,
        consequence: 'Alerting goes on, but old backups fill the disk.',
        remedy:
          "Let the node's user delete these files. The node tries again after the next backup.",
      });
    }
    return LIST_EVERY_MS;
  }

  #listed({ isDirectoryLost, newest, onDataDisk = [], problem }: BackupReport): number {
    this.#onDataDisk = onDataDisk;
    this.#endFirstListing();
    if (problem !== undefined) return this.#failed(problem);
    // The trouble of a failed listing ends now. Old backups that cannot be deleted stay a trouble until the next backup.
    if (this.#retryMs > RETRY_MS.first) this.#trouble = null;
    this.#retryMs = RETRY_MS.first;
    const { clock } = this.#modules;
    if (newest?.file !== this.#last?.file) {
      if (newest !== undefined) this.#loss = null;
      // The age of a backup from the future is unknown, so a new backup is due. Otherwise one start with a clock that was a
      // year ahead would stop all backups for a year.
      this.#last =
        newest === undefined || newest.at >= clock.now() + CLOCK_ERROR_MS
          ? null
          : { ...newest, atMs: clock.monotonicMs() - (clock.now() - newest.at) };
    }
    if (isDirectoryLost === true) this.#loss ??= this.#troubleOf(this.#lossWords());
    const isRepaired = this.#lackingEntries() < this.#written.lackingEntries;
    const waitMs = isRepaired ? 0 : this.#untilDueMs();
    this.#isDue = waitMs === 0;
    return Math.min(waitMs, LIST_EVERY_MS);
  }

  #untilDueMs(): number {
    const nowMs = this.#modules.clock.monotonicMs();
    const dailyMs = (this.#last?.atMs ?? -Infinity) + DAY_MS;
    return Math.max(0, dailyMs - nowMs, this.#written.atMs + REPLACE_AFTER_MS - nowMs);
  }

  #lossWords(): Words {
    const { name } = this.#modules.node.status();
    return {
      problem: `The directory ${this.#options.directory}, which had the backups of ${name}, was deleted or unmounted.`,
      consequence:
        'Alerting goes on, but the earlier backups are not there. The node writes new backups to that path, which may be on another disk now.',
      remedy:
        'If a disk belongs at that path, mount it again. Otherwise do nothing: this trouble ends after a day.',
    };
  }

  /** Reports the trouble, and returns the time until the next attempt. */
  #failed(cause: string): number {
    const { name } = this.#modules.node.status();
    this.#report({
      problem: `${name} cannot write a backup to ${this.#options.directory}: ${cause}.`,
      consequence:
        'Alerting goes on. But if all disks are lost, so is everything since the last backup.',
      remedy:
        "Check that the directory in --backup-dir has free space, and that the node's user can write to it. " +
        'The node tries again within an hour, and after a restart.',
    });
    const delayMs = this.#retryMs;
    this.#retryMs = Math.min(2 * delayMs, RETRY_MS.max);
    return delayMs;
  }

  #report(words: Words): void {
    if (!this.#isStopped) this.#trouble = this.#troubleOf(words);
  }

  #troubleOf(words: Words): Trouble {
    const since = this.troubles()[0]?.since ?? this.#modules.clock.now();
    return { kind: 'backup-failed', since, ...words };
  }

  /** Yields a backup of the present state, and lets the node work between its slices. */
  async *#bytes(clusterId: string): AsyncGenerator<Uint8Array> {
    const { backup, node } = this.#modules;
    const parts = backup(node.keptView(), clusterId);
    for (let slice = await nextSlice(parts); slice !== null; slice = await nextSlice(parts)) {
      yield slice;
      await setImmediate();
    }
  }
}
