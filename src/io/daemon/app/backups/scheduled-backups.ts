/**
 * Implements `--backup-dir`: writes a backup as soon as the node is ready, and then one a day.
 *
 * The files in the directory are the only record of earlier backups. A start reads the time of the newest backup from its
 * name. From then on the monotonic clock counts, so a leap of the wall clock neither skips a backup nor adds one.
 */

import { setImmediate } from 'node:timers/promises';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { HttpModules } from '../../http/modules.ts';
import { nextSlice } from '../../http/tocsin/backup.ts';
import type { BackupProcess } from './backup-process.ts';
import type { BackupReport, WriteOrder } from './protocol.ts';

export interface ScheduledBackupsModules {
  readonly node: Pick<NodeHandle, 'keptView' | 'ready' | 'status'>;
  readonly backup: HttpModules['backup'];
  /** Whether the node has joined without data, and still copies the journal. A backup would lack that history. */
  readonly isAwaitingJournal: () => boolean;
  readonly process: Pick<BackupProcess, 'run' | 'stop'>;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs' | 'now'>;
  readonly logger: Logger;
}

type Options = Pick<WriteOrder, 'dataDirectory' | 'directory' | 'retentionBytes'>;

/** How often a due backup checks whether the node is ready. */
const READY_CHECK_MS = 250;
/** The pause after a failure doubles with each further failure, within these bounds. */
const RETRY_MS = { first: MINUTE_MS, max: HOUR_MS };
/** A time that is off by less than this is no sign of a wrong clock. */
const CLOCK_ERROR_MS = MINUTE_MS;

export class ScheduledBackups {
  readonly #options: Options;
  readonly #modules: ScheduledBackupsModules;
  #isListed = false;
  /** When the newest backup was taken, on both clocks. Null if no backup is known. */
  #last: { readonly at: number; readonly atMs: number } | null = null;
  #trouble: Trouble | null = null;
  #retryMs = RETRY_MS.first;
  #cancelTimer: () => void = () => undefined;
  #isStopped = false;

  constructor(options: Options, modules: ScheduledBackupsModules) {
    this.#options = options;
    this.#modules = modules;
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
    return this.#trouble === null ? [] : [this.#trouble];
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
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
    const { clock, isAwaitingJournal, logger, node, process } = this.#modules;
    if (this.#isListed && (!node.ready() || isAwaitingJournal())) return READY_CHECK_MS;
    const { clusterId, name, nodeId } = node.status();
    if (clusterId === '') return READY_CHECK_MS;
    const owner = { ...this.#options, clusterId, nodeId };
    if (!this.#isListed) return this.#listed(await process.run({ ...owner, kind: 'list' }, null));
    const [at, atMs] = [clock.now(), clock.monotonicMs()];
    const report = await process.run({ ...owner, kind: 'write', at }, this.#bytes(clusterId));
    const { newest, problem, warnings = [] } = report;
    if (newest === undefined) return this.#failed(problem ?? 'no file was written');
    this.#last = { at, atMs };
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
    return this.#untilDueMs();
  }

  #listed({ newest, problem }: BackupReport): number {
    if (problem !== undefined) return this.#failed(problem);
    const { clock } = this.#modules;
    this.#isListed = true;
    this.#trouble = null;
    // The age of a backup from the future is unknown, so a new backup is due. Otherwise one start with a clock that was a
    // year ahead would stop all backups for a year.
    if (newest !== undefined && newest.at < clock.now() + CLOCK_ERROR_MS)
      this.#last = { at: newest.at, atMs: clock.monotonicMs() - (clock.now() - newest.at) };
    return this.#untilDueMs();
  }

  #untilDueMs(): number {
    return Math.max(0, DAY_MS - (this.lastSuccess()?.ageMs ?? DAY_MS));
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

  #report(words: Omit<Trouble, 'kind' | 'since'>): void {
    if (this.#isStopped) return;
    const since = this.#trouble?.since ?? this.#modules.clock.now();
    this.#trouble = { kind: 'backup-failed', since, ...words };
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
