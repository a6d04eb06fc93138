/**
 * Keeps the folder of the copies in order: finishes, lists, verifies and deletes them.
 *
 * A copy is written under a name that the history tools ignore, and is renamed once it is verified and durable. It never
 * changes after that, so one checksum covers all its files.
 */

import { createReadStream } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { replaceJsonFile, syncDirectory } from '#base/lib/durable-files.ts';
import { unlessMissing } from '#base/lib/missing-files.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import type { ManifestHead } from '#base/ports/snapshots.ts';
import type { Logger } from '#base/ports/system.ts';
import { VERSION } from '#base/version.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import { EXPORT_FILE, type ExportNote } from '#replay/recording/export-note.ts';
import { copiesIn, copyFolderName, OLDER_LOG_FOLDER } from '#replay/recording/older-log.ts';
import type { StoredSegment } from './segment.ts';

/** A copy covers about this much log time. It covers more if one segment does. */
export const COPY_MS = HOUR_MS;
const UNFINISHED_FOLDER = 'unfinished';

/** The fields that the note of a copy has in addition to the fields of every export. */
const fieldsSchema = z.object({
  /** The hash chain before the first entry and at the last entry, in hex. */
  previousChain: z.string(),
  lastChain: z.string(),
  /** The log times of the first and the last entry with commands; 0 if there is no such entry. */
  firstAt: z.number(),
  lastAt: z.number(),
  bytes: z.number(),
  /** The CRC-32 of the other fields of the note, and of all files. */
  checksum: z.number(),
  clusterId: z.string(),
  snapshots: z.array(z.object({ index: z.number(), at: z.number() })),
});

type CopyNote = ExportNote &
  Omit<z.infer<typeof fieldsSchema>, 'snapshots'> & { readonly snapshots: readonly ManifestHead[] };

export interface Copy extends CopyNote {
  readonly folder: string;
}

/** Whether data of the cluster `other` is part of the past of the cluster `own`. */
export function belongsTo(own: string, other: string): boolean {
  return other === own || isLaterEpoch(own, other);
}

export class Copies {
  /** The finished copies, oldest first. They do not overlap. */
  all: readonly Copy[] = [];
  readonly #dataDirectory: string;
  readonly #folder: string;
  readonly #logger: Logger;

  constructor(dataDirectory: string, logger: Logger) {
    this.#dataDirectory = dataDirectory;
    this.#folder = path.join(dataDirectory, OLDER_LOG_FOLDER);
    this.#logger = logger;
  }

  /** Lists the copies of the cluster `clusterId`, and deletes everything else in the folder. */
  async load(clusterId: string): Promise<void> {
    const kept: Copy[] = [];
    for (const { folder, note } of await copiesIn(this.#dataDirectory)) {
      const isValid = fieldsSchema.safeParse(note).success && belongsTo(clusterId, note.clusterId);
      if (isValid && note.firstIndex > (kept.at(-1)?.lastIndex ?? 0))
        kept.push({ ...(note as CopyNote), folder });
    }
    this.all = kept;
    const names = new Set(kept.map((copy) => copyFolderName(copy)));
    for (const name of (await readdir(this.#folder).catch(unlessMissing)) ?? []) {
      if (names.has(name)) continue;
      const folder = path.join(this.#folder, name);
      if (name === UNFINISHED_FOLDER) await this.abandon();
      else await this.discard({ folder }, 'it is no intact copy of the log of this cluster');
    }
  }

  /** Returns an empty folder in which to write the next copy. */
  async begin(): Promise<string> {
    await this.abandon();
    const folder = path.join(this.#folder, UNFINISHED_FOLDER);
    await mkdir(path.join(folder, 'log'), { recursive: true, mode: 0o700 });
    return folder;
  }

  /** Deletes the unfinished copy, if there is one. */
  abandon(): Promise<void> {
    return rm(path.join(this.#folder, UNFINISHED_FOLDER), { recursive: true, force: true });
  }

  /** Makes the unfinished copy count. Its files must be synced. `segments` are its segments, oldest first. */
  async finish(
    clusterId: string,
    segments: readonly StoredSegment[],
    snapshots: readonly ManifestHead[],
  ): Promise<void> {
    const first = segments[0];
    const last = segments.at(-1);
    if (first === undefined || last === undefined) throw new Error('a copy needs a segment');
    const about: Omit<CopyNote, 'bytes' | 'checksum'> = {
      schema: 'tocsin.export/1',
      firstIndex: first.from,
      lastIndex: last.to,
      clusterId,
      build: VERSION,
      isRedacted: false,
      snapshots,
      previousChain: first.chains[first.from - 1] ?? '',
      lastChain: last.chains[last.to] ?? '',
      firstAt: segments.find(({ firstAt }) => firstAt > 0)?.firstAt ?? 0,
      lastAt: Math.max(...segments.map(({ lastAt }) => lastAt)),
    };
    const unfinished = path.join(this.#folder, UNFINISHED_FOLDER);
    const note = { ...about, ...(await measure(unfinished, about)) };
    await syncDirectory(path.join(unfinished, 'log'));
    await replaceJsonFile(path.join(unfinished, EXPORT_FILE), note);
    const folder = path.join(this.#folder, copyFolderName(note));
    await rename(unfinished, folder);
    this.all = [...this.all, { ...note, folder }].sort((a, b) => a.firstIndex - b.firstIndex);
    await syncDirectory(this.#folder);
  }

  /** Reads all files of a copy, and discards the copy if a file is damaged or missing. */
  async scrub({ bytes: _bytes, checksum, folder, ...about }: Copy): Promise<void> {
    const found = await measure(folder, about).catch((error: NodeJS.ErrnoException) => {
      // Other errors, such as a lack of descriptors, say nothing about the copy.
      if (error.code === 'ENOENT' || error.code === 'EIO') return null;
      throw error;
    });
    // Retention may have deleted the copy meanwhile.
    if (found?.checksum !== checksum && this.all.some((copy) => copy.folder === folder))
      await this.discard({ folder }, 'its files do not match their checksum');
  }

  async discard(copy: Pick<Copy, 'folder'>, problem: string): Promise<void> {
    this.#logger.warn('copy of the older log discarded', { folder: copy.folder, problem });
    await this.remove(copy);
  }

  async remove({ folder }: Pick<Copy, 'folder'>): Promise<void> {
    this.all = this.all.filter((copy) => copy.folder !== folder);
    // Delete the note first, so that a crash leaves nothing that looks like a whole copy.
    await rm(path.join(folder, EXPORT_FILE), { force: true }).catch(() => undefined);
    await rm(folder, { recursive: true, force: true });
  }
}

async function measure(
  folder: string,
  about: object,
): Promise<Pick<CopyNote, 'bytes' | 'checksum'>> {
  let bytes = 0;
  let checksum = crc32(JSON.stringify(about));
  for (const part of ['log', 'snapshots']) {
    for (const name of (await readdir(path.join(folder, part))).sort()) {
      checksum = crc32(name, checksum);
      const file = createReadStream(path.join(folder, part, name)) as AsyncIterable<Buffer>;
      for await (const piece of file) {
        bytes += piece.length;
        checksum = crc32(piece, checksum);
      }
    }
  }
  return { bytes, checksum };
}
