/**
 * Repairs the journal in rounds. A round surveys the folder, applies retention, and works on one hole: it asks the other
 * members for the hole, and otherwise folds the local log. The cause of a hole does not matter.
 */

import { rm } from 'node:fs/promises';
import path from 'node:path';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { marksIn } from '#replay/journal/extent.ts';
import { loadChunks, type DamagedFile, type JournalFile } from '#replay/journal/files.ts';
import { isThin } from '#replay/journal/sections.ts';
import { stretchesOf, type Stretch } from '#replay/journal/stretches.ts';
import { rewrite, type FolderModules, type JournalFolder } from './folder.ts';
import { checkFreeSpace, dayBytesOf, journalBytesOf } from './limits.ts';
import type { LiveRecorder } from './live.ts';
import { applyRetention, bytesOf, expiredAtOf, oldestDayAt } from './retention.ts';

/** The longest time between two rounds. */
export const ROUND_MS = MINUTE_MS;
/** The wait before the same hole is tried again. It grows by `factor` with each attempt. */
const RETRY = { firstMs: 5_000, factor: 4, maxMs: HOUR_MS } as const;
/** A journal whose thin files fill this part of its share is not extended into the past, because retention would undo that. */
const FULL_PART = 7 / 8;

/** Tells the history thread to record the entries `from` to `to`, except for entries before the time `fromAt`. */
export interface RebuildOrder extends Pick<Stretch, 'from' | 'fromAt' | 'to'> {
  readonly dataDirectory: string;
  readonly clusterId: string;
  readonly dayBytesMax: number;
}

export type EntryRange = Omit<Stretch, 'file'>;

/** What the latest round has found. */
export interface Coverage {
  /** The range from the oldest to the newest recorded entry; null if the journal is empty. */
  readonly reach: EntryRange | null;
  readonly bytes: number;
  /** The missing ranges after the oldest recorded entry. */
  readonly holes: readonly EntryRange[];
  /** Whether a missing range, also before the oldest recorded entry, is being repaired or has not been tried yet. */
  readonly isRepairPending: boolean;
  /** Whether the journal lacks incidents that have not expired, because its size has no room for them. */
  readonly isShortened: boolean;
}

export interface RepairOptions {
  readonly dataDirectory: string;
  readonly journalRetentionMs: number;
  readonly retentionBytes: number;
}

export interface RepairModules extends FolderModules {
  readonly folder: JournalFolder;
  readonly live: LiveRecorder;
  /** Returns the current log time. */
  readonly now: () => number;
  readonly fetchFromMembers: (hole: Stretch) => Promise<boolean>;
  readonly rebuild: (order: RebuildOrder) => Promise<unknown>;
  readonly onProblem: (message: string, problem: string) => void;
}

interface Attempts {
  readonly count: number;
  readonly dueAtMs: number;
}

export class Repair {
  /** Null until the first round has surveyed the folder. */
  coverage: Coverage | null = null;
  readonly #options: RepairOptions;
  readonly #modules: RepairModules;
  /** The attempts at each current hole. A hole that has shrunk has another key, so it is tried again at once. */
  #attempts = new Map<string, Attempts>();
  #reportedDamage: ReadonlySet<string> = new Set();
  /** Retention has deleted the entries up to this index. */
  #deletedIndex = 0;
  /**
   * Retention has dropped incidents that had not expired, up to this log time. This time is not stored, so a restart
   * can clear the warning and its metric until retention drops more incidents.
   */
  #lostUntilAt = 0;
  /** Entries before this log time had expired at the latest survey. */
  #expiredAt = 0;
  /** The log time of the cluster's first entry; 0 until it has been read. */
  #firstEntryAt = 0;

  constructor(options: RepairOptions, modules: RepairModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Runs one round, and returns the time until the next round is due. Rounds must not overlap. */
  async round(): Promise<number> {
    const { clock, live, now } = this.#modules;
    const holes = await this.#survey();
    // During a pause, the node is overloaded or cannot write, and the newest hole still grows.
    if (live.pausedForMs > 0) return Math.min(ROUND_MS, live.pausedForMs);
    const attempts = this.#attempts;
    const waitMsOf = (hole: Stretch): number =>
      (attempts.get(keyOf(hole))?.dueAtMs ?? -Infinity) - clock.monotonicMs();
    const due = holes.filter((hole) => waitMsOf(hole) <= 0);
    const dayAgo = now() - DAY_MS;
    const hole = due.findLast(({ toAt }) => toAt >= dayAgo) ?? due[0];
    if (hole === undefined) return Math.min(ROUND_MS, ...holes.map(waitMsOf));
    const count = attempts.get(keyOf(hole))?.count ?? 0;
    // If the last day of a hole cannot be filled, its earlier days must still get their turn.
    const isLastDay = hole.toAt >= dayAgo && count === 0;
    // The days within the age come first. Older days are needed only if these are too few, as after a leap of the clock.
    const oldestAt = oldestDayAt(now(), this.#options.journalRetentionMs);
    const fromAt = Math.max(
      hole.fromAt,
      hole.toAt >= oldestAt && count === 0 ? oldestAt : this.#expiredAt,
    );
    await this.#fill({ ...hole, fromAt }, isLastDay ? dayAgo : 0).catch((error: Error) =>
      this.#modules.onProblem('journal not repaired', error.message),
    );
    const waitMs = Math.min(RETRY.firstMs * RETRY.factor ** count, RETRY.maxMs);
    attempts.set(keyOf(hole), { count: count + 1, dueAtMs: clock.monotonicMs() + waitMs });
    return 0;
  }

  async #fill(hole: Stretch, rebuildFromAt: number): Promise<void> {
    const { fetchFromMembers, log, onProblem, rebuild } = this.#modules;
    const { dataDirectory, retentionBytes } = this.#options;
    await checkFreeSpace(dataDirectory);
    const isFetched = await fetchFromMembers(hole).catch((error: Error) =>
      onProblem('journal not copied from a member', error.message),
    );
    if (isFetched === true || hole.to < log.firstIndex) return;
    await rebuild({
      from: hole.from,
      fromAt: Math.max(hole.fromAt, rebuildFromAt),
      to: hole.to,
      dataDirectory: path.resolve(dataDirectory),
      clusterId: log.identity.clusterId,
      dayBytesMax: dayBytesOf(retentionBytes),
    });
  }

  /** Tidies the folder, updates {@link coverage}, and returns the holes that should be filled. */
  async #survey(): Promise<readonly Stretch[]> {
    const { folder, live, logger, now } = this.#modules;
    const { base, flushed } = live;
    const { damaged, files: found } = await folder.survey();
    const isLive = (file: JournalFile): boolean =>
      file.openBytes !== null && file.base.index >= base.index;
    const isLost = flushed !== null && !found.some(({ reach }) => reach.index >= flushed.index);
    if (isLost) live.interrupt('the open file was deleted or damaged');
    this.#expiredAt = expiredAtOf(found, now(), this.#options.journalRetentionMs);
    const limits = {
      expiredAt: this.#expiredAt,
      bytesMax: journalBytesOf(this.#options.retentionBytes),
    };
    const { deletedIndex, files, lostUntilAt } = await applyRetention(
      await tidied(found, isLive),
      limits,
    );
    this.#deletedIndex = Math.max(this.#deletedIndex, deletedIndex);
    this.#lostUntilAt = Math.max(this.#lostUntilAt, lostUntilAt);
    const deleted = { oldestDay: files[0]?.day, upToIndex: deletedIndex };
    if (lostUntilAt > 0)
      logger.warn('journal shortened by its size', {
        ...deleted,
        bytesMax: limits.bytesMax,
        hint: 'incidents were deleted before their age; raise the size in --retention, of which the journal gets a 16th',
      });
    else if (deletedIndex > 0) logger.info('old journal files deleted', deleted);

    const stretches = stretchesOf(files);
    // Later entries are left to the live recorder.
    const end = flushed ?? base;
    const missing = stretches
      .filter(({ file }) => file === null)
      .map((hole) => (hole.to <= end.index ? hole : { ...hole, to: end.index, toAt: end.at }))
      .map((hole) => ({ ...hole, from: Math.max(hole.from, this.#deletedIndex + 1) }))
      .filter(({ from, to, toAt }) => from <= to && toAt >= limits.expiredAt);
    // The range of a damaged file that the recorder still uses is no hole yet.
    await this.#handleDamage(
      damaged.filter(({ from, to }) => to < Infinity || from <= base.index),
      missing,
    );

    const recorded = stretches.filter(({ file }) => file !== null);
    const first = recorded[0];
    const last = recorded.at(-1);
    const bytes = bytesOf(files);
    const holes = missing.filter(({ from }) => from > (first?.from ?? 0));
    const isFull =
      bytesOf(files.filter(({ detail }) => isThin(detail))) > FULL_PART * limits.bytesMax;
    const lacksOldDays = first !== undefined && first.from > 1 && first.fromAt >= limits.expiredAt;
    const wanted = (isFull ? holes : missing).filter(
      // A rebuilt file could get the name of the later release's file, and replace that file.
      (hole) =>
        !damaged.some((file) => file.isNewer && hole.from <= file.from && file.from <= hole.to),
    );
    const keys = new Set(wanted.map(keyOf));
    this.#attempts = new Map([...this.#attempts].filter(([key]) => keys.has(key)));
    this.coverage = {
      reach:
        first && last
          ? { from: first.from, fromAt: await this.#startOf(first), to: last.to, toAt: last.toAt }
          : null,
      bytes,
      holes: holes.map(rangeOf),
      isRepairPending: this.#attempts.size < keys.size,
      isShortened: (lacksOldDays && isFull) || this.#lostUntilAt > limits.expiredAt,
    };
    return wanted;
  }

  /** Returns the time at which the journal begins, given its oldest recorded stretch. Returns 0 if that time is unknown. */
  async #startOf({ file, fromAt }: Stretch): Promise<number> {
    if (fromAt > 0 || file === null) return fromAt;
    // No entry precedes the first file of a cluster, so its head has no time. Its first entry is among its marks.
    const marks = async () => marksIn(await loadChunks(file, (name) => name === 'counts'));
    return (this.#firstEntryAt ||= (await marks().catch(() => []))[0]?.at ?? 0);
  }

  /** Reports each damaged file once. Its intact sections remain readable until its range is repaired or has expired. */
  async #handleDamage(damaged: readonly DamagedFile[], holes: readonly Stretch[]): Promise<void> {
    for (const { from, isNewer, path: file, problem, to } of damaged) {
      if (!this.#reportedDamage.has(file))
        this.#modules.onProblem('journal file unreadable', problem);
      const isNeeded = holes.some((hole) => hole.from <= to && from <= hole.to);
      if (!isNewer && !isNeeded) await rm(file, { force: true });
    }
    this.#reportedDamage = new Set(damaged.map((file) => file.path));
  }
}

/** Closes the open files that nothing writes to, and deletes the files that add nothing to the other files. */
async function tidied(
  files: readonly JournalFile[],
  isLive: (file: JournalFile) => boolean,
): Promise<readonly JournalFile[]> {
  const used = new Set(stretchesOf(files.filter((each) => !isLive(each))).map(({ file }) => file));
  const kept: JournalFile[] = [];
  // Delete first, because closing a file may give it the name of a superfluous file.
  for (const file of files) {
    if (isLive(file) || used.has(file)) kept.push(file);
    else await rm(file.path, { force: true });
  }
  for (const [i, file] of kept.entries()) {
    // On a full disk the file stays open, and readable.
    if (file.openBytes !== null && !isLive(file))
      kept[i] = await rewrite(file, file.detail).catch(() => file);
  }
  return kept;
}

function keyOf({ from, to }: Stretch): string {
  return `${from}-${to}`;
}

function rangeOf({ from, fromAt, to, toAt }: Stretch): EntryRange {
  return { from, fromAt, to, toAt };
}
