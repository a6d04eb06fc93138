/**
 * Reads the snapshots of several members as one store. A page that cannot be read from one member is taken from
 * another.
 *
 * A page is identified by its hash, so it does not matter which member supplies it.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import type { ManifestHead } from '#base/ports/snapshots.ts';
import { epochOf } from '#log/epoch.ts';
import { isBackup } from '#storage/disk/backup-format.ts';
import {
  openSnapshotsReadOnly,
  type OpenedReadOnlySnapshots,
  type ReadOnlySnapshots,
} from '#storage/snapshots/read-only.ts';
import { openBackup } from './backup.ts';
import { directoriesIn } from './directories.ts';

/**
 * Opens the snapshots of all directories in the comma-separated list `given`. A backup file can stand for a
 * directory. It succeeds if at least one directory has snapshots, and no backup is unreadable.
 */
export async function openSnapshotsOf(given: string): Promise<OpenedReadOnlySnapshots> {
  const all: OpenedReadOnlySnapshots[] = [];
  let unreadable: OpenedReadOnlySnapshots | null = null;
  for (const each of directoriesIn(given)) {
    const backup = (await isBackup(each)) ? await openBackup(each) : null;
    if (backup?.ok === false) unreadable = backup;
    all.push(backup ?? (await openSnapshotsReadOnly(each)));
  }
  const stores = all.flatMap((each) => (each.ok ? [each.snapshots] : []));
  const ids = new Set<string>();
  if (stores.length > 1)
    for (const store of stores) for (const id of await clusterOf(store)) ids.add(id);
  const message = clustersProblem(ids);
  const failure = message === null ? unreadable : ({ ok: false, code: 'failed', message } as const);
  if (failure !== null) {
    for (const store of stores) await store.close();
    return failure;
  }
  const snapshots = joinSnapshots(stores);
  if (snapshots !== null) return { ok: true, snapshots };
  return all[0] ?? { ok: false, code: 'missing', message: 'no directory is named' };
}

/** Returns an error message if the ids belong to different clusters, or else null. */
export function clustersProblem(ids: ReadonlySet<string>): string | null {
  const origins = new Set(Array.from(ids, (id) => epochOf(id).origin));
  if (origins.size < 2) return null;
  return `these are directories of different clusters (${[...ids].join(', ')}): name only directories of one cluster`;
}

/** Returns the cluster id in the newest readable snapshot, or an empty list if no snapshot is readable. */
async function clusterOf(store: ReadOnlySnapshots): Promise<readonly string[]> {
  for (const index of (await store.list()).indexes) {
    const read = await store.manifest(index);
    if (read.ok) return [read.manifest.clusterId];
  }
  return [];
}

/**
 * Opens the snapshots for a tool that can also work from the log alone. If a directory has a log, a missing or
 * unreadable store is treated as an empty store.
 */
export async function openSnapshotsOrNone(given: string): Promise<{
  readonly opened: OpenedReadOnlySnapshots;
  /** Why an empty store was substituted; null if it was not. */
  readonly lacks: { readonly message: string; readonly isDamage: boolean } | null;
}> {
  const opened = await openSnapshotsOf(given);
  const withLog = directoriesIn(given).find((directory) => existsSync(path.join(directory, 'log')));
  const isAnswer = opened.ok || opened.code === 'failed';
  if (isAnswer || withLog === undefined) return { opened, lacks: null };
  const { code, message } = opened;
  const snapshots = noSnapshots(path.join(withLog, 'snapshots'));
  return { opened: { ok: true, snapshots }, lacks: { message, isDamage: code !== 'missing' } };
}

function noSnapshots(folder: string): ReadOnlySnapshots {
  return {
    folder,
    list: () => Promise.resolve({ indexes: [], problems: [], lost: null }),
    manifest: (index) =>
      Promise.resolve({ ok: false, code: 'damaged', problem: `there is no snapshot ${index}` }),
    pages: async function* () {},
    close: () => Promise.resolve(),
  };
}

export function joinSnapshots(stores: readonly ReadOnlySnapshots[]): ReadOnlySnapshots | null {
  const [first, ...others] = stores;
  if (first === undefined || others.length === 0) return first ?? null;
  return {
    folder: stores.map(({ folder }) => folder).join(', '),
    list: async () => {
      const listings = await Promise.all(stores.map((store) => store.list()));
      const indexes = new Set(listings.flatMap((listing) => listing.indexes));
      return {
        indexes: [...indexes].sort((a, b) => b - a),
        // Report no problem if any store is intact, because it has what the others have lost.
        problems: listings.some(({ problems }) => problems.length === 0)
          ? []
          : listings.flatMap(({ problems }) => problems),
        lost: null,
      };
    },
    manifest: async (index) => {
      const found = await first.manifest(index);
      for (const store of others) {
        if (found.ok) break;
        const other = await store.manifest(index);
        if (other.ok) return other;
      }
      return found;
    },
    pages: async function* (manifest) {
      for await (const page of first.pages(manifest)) {
        const chunks = page.ok ? [] : manifest.chunks.filter(([path]) => path === page.path);
        yield page.ok ? page : ((await pageOf({ ...manifest, chunks }, others)) ?? page);
      }
    },
    close: async () => {
      await Promise.all(stores.map((store) => store.close()));
    },
  };
}

/** Sorts the manifests of several stores. Members take snapshots at the same indexes, so equal manifests are listed once. */
export function joinedManifests(manifests: readonly ManifestHead[]): readonly ManifestHead[] {
  const found = new Map<string, ManifestHead>();
  for (const manifest of manifests) {
    const { chain, index, root } = manifest;
    const key = `${index} ${root} ${chain}`;
    if (!found.has(key)) found.set(key, manifest);
  }
  return [...found.values()].sort((a, b) => a.index - b.index);
}

type Manifest = Parameters<ReadOnlySnapshots['pages']>[0];

async function pageOf(manifest: Manifest, stores: readonly ReadOnlySnapshots[]) {
  for (const store of stores) {
    for await (const page of store.pages(manifest)) if (page.ok) return page;
  }
  return null;
}
