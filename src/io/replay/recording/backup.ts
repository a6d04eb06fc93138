/**
 * Opens a backup file for the tools, as a store with one snapshot, and a journal.
 *
 * Nothing is unpacked to the disk, because the state has secrets. The file is verified once from its beginning to its
 * end. The state then stays in memory, and the files of the journal are read from their places inside the backup.
 */

import { createReadStream } from 'node:fs';
import path from 'node:path';
import type { Manifest } from '#base/ports/snapshots.ts';
import { EMPTY_CONFIG } from '#raft/confchange.ts';
import { BackupDamaged, readBackup, type BackupHead } from '#storage/disk/backup-format.ts';
import { chunkList, rootOfList, sha256Hex, SNAPSHOT_FORMAT } from '#storage/snapshots/format.ts';
import type { OpenedReadOnlySnapshots, ReadOnlySnapshots } from '#storage/snapshots/read-only.ts';
import type { ReadPage } from '#storage/snapshots/read.ts';
import { decodeHead, fileNameOf, type Journal, type JournalFile } from '../journal/files.ts';
import { stretchesOf } from '../journal/stretches.ts';

interface Backup {
  readonly ok: true;
  readonly manifest: Manifest;
  readonly snapshots: ReadOnlySnapshots;
  readonly journal: Journal;
}

type GoodPage = Extract<ReadPage, { readonly ok: true }>;

/** Fails if the state is damaged. Damage to the journal is reported by the store's listing, and by the journal. */
export async function openBackup(
  file: string,
): Promise<Backup | Exclude<OpenedReadOnlySnapshots, { readonly ok: true }>> {
  const source = createReadStream(file, { highWaterMark: 1024 * 1024 });
  const pages = new Map<string, GoodPage>();
  const files: JournalFile[] = [];
  const problems: string[] = [];
  let head: BackupHead | null = null;
  try {
    for await (const part of readBackup(source, 'warn')) {
      if (part.kind === 'head') ({ head } = part);
      if (part.kind === 'warning' && part.damage !== undefined)
        problems.push(`${file}: ${part.damage}; a part of the journal is lost`);
      if (part.kind === 'page') {
        const { bytes, page } = part;
        pages.set(page.path, { ok: true, ...page, hash: sha256Hex(bytes), size: bytes.length });
      }
      if (part.kind === 'journal') {
        const own = decodeHead(part.bytes);
        const inBackup = { file, offset: part.offset ?? 0 };
        const name = path.join(file, fileNameOf(own, false));
        files.push({ ...own, path: name, openBytes: null, inBackup });
      }
    }
    if (head === null) throw new BackupDamaged('it is empty');
  } catch (error) {
    const code = error instanceof BackupDamaged ? 'damaged' : 'failed';
    return { ok: false, code, message: `${file}: ${(error as Error).message}` };
  } finally {
    source.destroy();
  }
  const list = chunkList(Array.from(pages.values(), (page) => [page.path, page.hash]));
  const manifest: Manifest = {
    ...head,
    format: SNAPSHOT_FORMAT,
    // A backup has neither the hash chain of the log nor the voters.
    chain: '',
    config: { index: 0, confState: EMPTY_CONFIG },
    root: rootOfList(head.reducerVersion, list),
    chunks: list.chunks,
  };
  // A damaged frame does not say which entries it had, so the damage may have caused any hole in the journal.
  const damaged = stretchesOf(files)
    .filter((stretch) => stretch.file === null && stretch.from <= manifest.index)
    .flatMap(({ from, to }) =>
      problems.map((problem) => ({ path: file, from, to, problem, isNewer: false })),
    );
  const snapshots = storeOf(file, manifest, pages, problems);
  return { ok: true, manifest, snapshots, journal: { files, damaged } };
}

function storeOf(
  file: string,
  manifest: Manifest,
  pages: ReadonlyMap<string, GoodPage>,
  problems: readonly string[],
): ReadOnlySnapshots {
  return {
    folder: file,
    list: () => Promise.resolve({ indexes: [manifest.index], problems, lost: null }),
    manifest: (index) =>
      Promise.resolve(
        index === manifest.index
          ? { ok: true, manifest }
          : { ok: false, code: 'damaged', problem: `there is no snapshot ${index}` },
      ),
    // The manifest may belong to another store that is joined with this store.
    async *pages({ chunks }) {
      for (const [wanted, hash] of chunks) {
        const page = pages.get(wanted);
        const problem = `${file}: page ${wanted} is missing`;
        yield page?.hash === hash
          ? page
          : { ok: false, path: wanted, hash, problem, fault: 'is missing' };
      }
    },
    close: () => Promise.resolve(),
  };
}
