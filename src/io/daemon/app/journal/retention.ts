/**
 * Keeps the journal within its age and its size. To save space it gives up, in this order and oldest first: breaches that
 * never fired, routine events, the detail of storm days, the detail of all other days, the incidents of oversized days,
 * and whole files. So pages, people's actions and the incidents of ordinary days are the last to go.
 */

import { rm } from 'node:fs/promises';
import { EventLoopYield, realPace } from '#base/lib/event-loop-yield.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { copyWithoutUnfiredBreaches } from '#replay/journal/drop-breaches.ts';
import { bytesOfSections, closedCopy, type JournalFile } from '#replay/journal/files.ts';
import { DETAILS, isKept, isOfIncidents, isThin, type Detail } from '#replay/journal/sections.ts';
import { replace, rewrite } from './folder.ts';
import { dayBytesOfJournal } from './limits.ts';

/** A file is rewritten only if that frees about this part of it, so that freeing space costs about what is freed. */
const FREED_PART_MIN = 1 / 8;
/** A breach that never fired takes about this many times the bytes of the event that ends it. */
const BREACH_BYTES_FACTOR = 5;
/** A day is oversized if the events of its incidents alone take more than this part of a day's allowance. */
const OVERSIZED_PART = 1 / 8;

/** Makes a file smaller if it can, and returns the file as it is then. */
type Step = (file: JournalFile) => Promise<JournalFile>;

export interface RetentionLimits {
  /** A file expires once all its entries are older than this log time. */
  readonly expiredAt: number;
  readonly bytesMax: number;
}

export interface Retained {
  readonly files: readonly JournalFile[];
  /** The last entry of the newest file that was deleted; 0 if none was. */
  readonly deletedIndex: number;
  /** The log time up to which incidents were dropped for lack of space, although they had not expired; 0 if none were. */
  readonly lostUntilAt: number;
}

export function bytesOf(files: readonly JournalFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Returns the start of the oldest UTC day that is within `ageMs` of the log time `now`. Days expire as a whole. */
export function oldestDayAt(now: number, ageMs: number): number {
  return Math.floor((now - ageMs) / DAY_MS) * DAY_MS;
}

/**
 * Returns the log time before which entries have expired. A day expires only once the journal has as many later days as
 * `ageMs` asks for. Otherwise one start with a clock that is years ahead would delete all history.
 */
export function expiredAtOf(files: readonly JournalFile[], now: number, ageMs: number): number {
  const newestFirst = [...new Set(files.map(({ day }) => Date.parse(day)))].sort((a, b) => b - a);
  return Math.min(oldestDayAt(now, ageMs), newestFirst[Math.floor(ageMs / DAY_MS)] ?? 0);
}

/** Thins and deletes closed files. `files` must be sorted, oldest first. */
export async function applyRetention(
  files: readonly JournalFile[],
  { bytesMax, expiredAt }: RetentionLimits,
): Promise<Retained> {
  const kept = new Map(files.map((file) => [file.path, file]));
  let excess = bytesOf(files) - bytesMax;
  let deletedIndex = 0;
  let lostUntilAt = 0;
  const closed = (): JournalFile[] => [...kept.values()].filter((file) => file.openBytes === null);
  const remove = async (file: JournalFile): Promise<void> => {
    await rm(file.path, { force: true });
    kept.delete(file.path);
    excess -= file.bytes;
    deletedIndex = Math.max(deletedIndex, file.reach.index);
  };
  for (const file of closed()) if (file.reach.at < expiredAt) await remove(file);
  // The writer makes a file thin when its day has used up half of its allowance.
  const storms = new Set(files.filter(({ detail }) => isThin(detail)).map(({ day }) => day));
  const steps: readonly Step[] = [
    withoutUnfiredBreaches,
    (file) => thinned(file, 'no routine'),
    (file) => thinned(file, storms.has(file.day) ? 'brief' : file.detail),
    (file) => thinned(file, 'brief'),
    (file) => thinned(file, 'pages'),
  ];
  const take = async (step: Step): Promise<void> => {
    for (const file of closed()) {
      if (excess <= 0) break;
      // A file that is damaged, or that a full disk has no room to copy, must not stop the deletions.
      const smaller = await step(file).catch(() => file);
      kept.set(file.path, smaller);
      excess -= file.bytes - smaller.bytes;
    }
  };
  for (const step of steps) await take(step);
  if (excess > 0) {
    const oversized = await filesOfOversizedDays(closed(), dayBytesOfJournal(bytesMax));
    await take(async (file) => {
      if (!oversized.has(file)) return file;
      const smaller = await replace(file, await closedCopy(file, { detail: 'pages' }, false));
      lostUntilAt = Math.max(lostUntilAt, file.reach.at);
      return smaller;
    });
  }
  for (const file of closed()) {
    if (excess <= 0) break;
    await remove(file);
    lostUntilAt = Math.max(lostUntilAt, file.reach.at);
  }
  return { files: [...kept.values()], deletedIndex, lostUntilAt };
}

/** Returns the files that have events of incidents, and whose day is oversized. Flapping alerts cause such days. */
async function filesOfOversizedDays(
  files: readonly JournalFile[],
  dayBytesMax: number,
): Promise<ReadonlySet<JournalFile>> {
  const bytesByDay = new Map<string, number>();
  const withIncidents: JournalFile[] = [];
  for (const file of files) {
    const bytes = await bytesOfSections(file, isOfIncidents).catch(() => 0);
    bytesByDay.set(file.day, (bytesByDay.get(file.day) ?? 0) + bytes);
    if (bytes > 0) withIncidents.push(file);
  }
  const bytesMax = OVERSIZED_PART * dayBytesMax;
  return new Set(withIncidents.filter(({ day }) => (bytesByDay.get(day) ?? 0) > bytesMax));
}

/** Drops the breaches that never fired from a file, unless that would free too little. Returns the file as it is then. */
async function withoutUnfiredBreaches(file: JournalFile): Promise<JournalFile> {
  if (isThin(file.detail) || file.lacksUnfiredBreaches) return file;
  const endBytes = await bytesOfSections(file, (section) => section === 'events.recovered');
  if (BREACH_BYTES_FACTOR * endBytes < FREED_PART_MIN * file.bytes) return file;
  const slices = new EventLoopYield(realPace);
  return replace(file, await copyWithoutUnfiredBreaches(file, (task) => slices.run(task)));
}

/** Lowers the detail of a file, unless that would free too little. Returns the file as it is then. */
async function thinned(file: JournalFile, detail: Detail): Promise<JournalFile> {
  if (DETAILS.indexOf(file.detail) >= DETAILS.indexOf(detail)) return file;
  // Every file becomes thin before any file is deleted. The repair recognizes a full journal by that.
  if (detail === 'brief') return rewrite(file, detail);
  const freedBytes = await bytesOfSections(file, (section) => !isKept(section, detail));
  return freedBytes < FREED_PART_MIN * file.bytes ? file : rewrite(file, detail);
}
