/** Keeps the journal's folder in order: closes abandoned files, finds damage, and sets contradicting files aside. */

import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '#base/lib/durable-files.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import type { Log } from '#log/log.ts';
import {
  closedCopy,
  decodeHead,
  damageOf,
  JOURNAL_FOLDER,
  listJournal,
  loadChunks,
  type ClosedForm,
  type DamagedFile,
  type Journal,
  type JournalFile,
} from '#replay/journal/files.ts';
import type { Detail } from '#replay/journal/sections.ts';

/** The checksums of a file that has not been modified are verified this often, for this many bytes in one survey. */
const SCRUB = { everyMs: DAY_MS, bytesMax: 16 * 1024 * 1024 } as const;
/** A temporary file that nothing has written to for this long was left by a crash. */
const STALE_MS = 10 * MINUTE_MS;
/** These errors say nothing about the file that was read. */
const SHORTAGE = /\b(?:EMFILE|ENFILE|ENOMEM)\b/;

export interface FolderModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: Pick<Log, 'chainAt' | 'firstIndex' | 'identity' | 'lastIndex'>;
}

interface Scrubbed {
  /** The file's time of change when it was last seen. */
  readonly ctimeMs: number;
  readonly dueAtMs: number;
  readonly damage: DamagedFile | null;
}

export class JournalFolder {
  readonly #dataDirectory: string;
  readonly #folder: string;
  readonly #modules: FolderModules;
  #scrubbed = new Map<string, Scrubbed>();

  constructor(dataDirectory: string, modules: FolderModules) {
    this.#dataDirectory = dataDirectory;
    this.#folder = path.join(dataDirectory, JOURNAL_FOLDER);
    this.#modules = modules;
  }

  /**
   * Moves the files that contradict the log out of the journal, and returns the other files. It ignores the files that
   * end before `fromIndex`. `canCatchUp` says whether other members may have committed entries that the log lacks.
   */
  async setAsideContradictions(
    fromIndex: number,
    canCatchUp: boolean,
  ): Promise<readonly JournalFile[]> {
    const { clock, log, logger } = this.#modules;
    const { files } = await listJournal([this.#dataDirectory], fromIndex);
    const aside = `${this.#folder}.aside-${clock.now()}`;
    /** A chain hash covers all earlier entries, so the newest file that agrees vouches for its whole epoch. */
    const agreeing = new Set<string>();
    const contradicts = async ({ clusterId, reach }: JournalFile): Promise<boolean> => {
      const isOwn = clusterId === log.identity.clusterId;
      if (!isOwn && !isLaterEpoch(log.identity.clusterId, clusterId)) return true;
      if (agreeing.has(clusterId)) return false;
      // A restore begins a new hash chain at the backup's last entry.
      if (!isOwn && reach.index < log.firstIndex) return false;
      if (reach.index > log.lastIndex) return !(isOwn && canCatchUp);
      const chain = await log.chainAt(reach.index).catch(() => undefined);
      if (chain === undefined || reach.chain === '') return false;
      if (Buffer.from(chain).toString('hex') !== reach.chain) return true;
      agreeing.add(clusterId);
      return false;
    };
    const kept: JournalFile[] = [];
    for (const file of files.toSorted((a, b) => b.reach.index - a.reach.index)) {
      if (await contradicts(file)) {
        await mkdir(aside, { recursive: true, mode: 0o700 });
        await rename(file.path, path.join(aside, path.basename(file.path)));
      } else kept.push(file);
    }
    const count = files.length - kept.length;
    if (count > 0) logger.warn('journal files contradict the log; moved aside', { aside, count });
    return kept;
  }

  /** Lists the files, and counts a file with a wrong checksum as damaged. Rejects if the folder cannot be read. */
  async survey(): Promise<Journal> {
    await this.#removeStale();
    const { damaged, files } = await listJournal([this.#dataDirectory]);
    for (const { problem } of damaged) if (SHORTAGE.test(problem)) throw new Error(problem);
    await this.#scrub(files.filter(({ openBytes }) => openBytes === null));
    return {
      files: files.filter((file) => !this.#scrubbed.get(file.path)?.damage),
      damaged: [...damaged, ...[...this.#scrubbed.values()].flatMap(({ damage }) => damage ?? [])],
    };
  }

  async #removeStale(): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    for (const name of await readdir(this.#folder)) {
      const file = path.join(this.#folder, name);
      const found = name.endsWith('.tmp') ? await stat(file).catch(() => null) : null;
      if (found !== null && this.#modules.clock.now() - found.mtimeMs > STALE_MS)
        await rm(file, { force: true });
    }
  }

  /** Verifies each file that was modified since the last survey, and some of the other files, newest first. */
  async #scrub(files: readonly JournalFile[]): Promise<void> {
    const nowMs = this.#modules.clock.monotonicMs();
    const scrubbed = new Map<string, Scrubbed>();
    let bytes = 0;
    for (const file of files.toReversed()) {
      const { ctimeMs } = await stat(file.path);
      const known = this.#scrubbed.get(file.path) ?? { ctimeMs, dueAtMs: nowMs, damage: null };
      scrubbed.set(file.path, known);
      if (known.ctimeMs === ctimeMs && (nowMs < known.dueAtMs || bytes >= SCRUB.bytesMax)) continue;
      bytes += file.bytes;
      const damage = await loadChunks(file, () => true).then(
        () => null,
        (error: unknown) => damageOf(file.path, error),
      );
      if (damage !== null && SHORTAGE.test(damage.problem)) throw new Error(damage.problem);
      scrubbed.set(file.path, { ctimeMs, dueAtMs: nowMs + SCRUB.everyMs, damage });
    }
    this.#scrubbed = scrubbed;
  }
}

/** Replaces a file with its closed form, which has at most `detail`. Returns the new file. */
export async function rewrite(file: JournalFile, detail: Detail): Promise<JournalFile> {
  return replace(file, await closedCopy(file, { detail }));
}

/** Replaces a file with a copy of that file. Returns the new file. */
export async function replace(
  file: JournalFile,
  { bytes, name }: ClosedForm,
): Promise<JournalFile> {
  const folder = path.dirname(file.path);
  const target = path.join(folder, name);
  await replaceFile(target, bytes, `${target}.tmp`);
  if (target !== file.path) {
    await syncDirectory(folder);
    await rm(file.path, { force: true });
  }
  return { ...decodeHead(bytes), path: target, openBytes: null };
}
