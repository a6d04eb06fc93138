/** All alerts of a storm are in one group, and its receiver is down: one row of the state has all of them. */

import { Readable } from 'node:stream';
import { afterEach, describe, expect, it } from 'vitest';
import { backupOf, readBackup } from '../../../../src/io/storage/disk/backup-format.ts';
import { chunkKey } from '../../../../src/io/storage/snapshots/format.ts';
import type { LevelFolder } from '../../../../src/io/storage/snapshots/leveldb/open.ts';
import {
  encodePartCount,
  PART_BYTES,
  PART_KEYS,
} from '../../../../src/io/storage/snapshots/parts.ts';
import { openSnapshotsReadOnly } from '../../../../src/io/storage/snapshots/read-only.ts';
import { rootOf } from '../../../../src/io/storage/snapshots/root.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { changedTable, entries } from '../../../../src/projections/fold/state/store/table.ts';
import {
  stateFrom,
  type StatePage,
} from '../../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { check, config } from '../../../support/scenario-config.ts';
import { Scenario } from '../../../support/scenario.ts';
import { closeMachines, KINDS, transfer } from './machines.ts';
import {
  flipped,
  inDatabase,
  metaOf,
  openStore,
  removeTemporaryFolders,
  temporaryFolder,
} from './store.ts';

afterEach(async () => {
  await closeMachines();
  removeTemporaryFolders();
});

const ALERTS = 2_000;
const scenario = new Scenario({ config: config({ checks: [check({ series: '*', above: 90 })] }) })
  .answers('team/webhook[0]', 503, 503, 503, 503, 503)
  .readings(Object.fromEntries(Array.from({ length: ALERTS }, (_, i) => [`s${i}`, 99])))
  .wait('31s');

/** The state in which each alert of the notification takes its URL from `urlOf` whenever it is read. */
function withUrls(urlOf: () => string): State {
  const { notifications } = scenario.state;
  const rows = Array.from(entries(notifications), ([id, row]) => {
    const alerts = row.alerts.map((alert) =>
      Object.defineProperty({ ...alert }, 'generatorUrl', { get: urlOf }),
    );
    return [id, { ...row, alerts }] as const;
  });
  return { ...scenario.state, notifications: changedTable(notifications, rows) };
}

it('a snapshot pauses within the row, and has the root of the state', async () => {
  let read = 0;
  let readAtPause = 0;
  let most = 0;
  const state = withUrls(() => {
    most = Math.max(most, ++read - readAtPause);
    return '';
  });
  const pace = { monotonicMs: () => read, pause: async () => void (readAtPause = read) };
  const store = await openStore(temporaryFolder(), { pace });

  const { manifest } = await store.save(state, metaOf(scenario));

  expect(read).toBe(ALERTS);
  expect(most).toBeLessThanOrEqual(256);
  expect(manifest.root).toBe(rootOf(state));
  expect(rootOf((await store.load()).state)).toBe(manifest.root);
  await store.close();
});

it('a backup has a row of 68 MB in small parts, and can be restored', async () => {
  const url = 'x'.repeat(34_000);
  const state = withUrls(() => url);

  const parts: Uint8Array[] = [];
  for await (const part of backupOf({ state, index: 9, term: 1, at: scenario.now }, 'cluster', []))
    parts.push(part);

  const pages: StatePage[] = [];
  for await (const part of readBackup(Readable.from(parts)))
    if (part.kind === 'page') pages.push(part.page);
  expect(rootOf(stateFrom(pages))).toBe(rootOf(state));
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(256 * url.length);
});

describe('a row of 6 MB', () => {
  const url = 'x'.repeat(3_000);
  const large = (version: number): State => ({ ...withUrls(() => url), reducers: { version } });
  const meta = (reducerVersion: number) => ({ ...metaOf(scenario), reducerVersion });

  async function saved(version = REDUCERS_MAX): Promise<string> {
    const folder = temporaryFolder();
    const store = await openStore(folder);
    await store.save(large(version), meta(version));
    await store.close();
    return folder;
  }

  async function valuesIn(folder: string): Promise<{ longest: number; parts: number }> {
    const found = { longest: 0, parts: 0 };
    await inDatabase(folder, async (db) => {
      found.longest = Math.max(...(await db.values().all()).map(({ length }) => length));
      found.parts = (await db.keys(PART_KEYS).all()).length;
    });
    return found;
  }

  it('is stored in parts, which a node and the tools read', async () => {
    const folder = await saved();

    expect(await valuesIn(folder)).toEqual({ longest: PART_BYTES, parts: 7 });
    const store = await openStore(folder);
    const { manifest, state } = await store.load();
    await store.close();
    expect(rootOf(state)).toBe(rootOf(large(REDUCERS_MAX)));
    const opened = await openSnapshotsReadOnly(folder);
    if (!opened.ok || manifest === null) throw new Error('the store cannot be read');
    const pages: StatePage[] = [];
    for await (const page of opened.snapshots.pages(manifest)) if (page.ok) pages.push(page);
    await opened.snapshots.close();
    expect(rootOf(stateFrom(pages))).toBe(manifest.root);
  });

  it('is one value while the build before may run on this store', async () => {
    expect(await valuesIn(await saved(5))).toMatchObject({ parts: 0 });
  });

  it.each(KINDS)('reaches another member %s', async (_, kind) => {
    const leader = await kind.machine();
    const follower = await kind.machine();
    const { manifest } = await leader.store.save(large(REDUCERS_MAX), meta(REDUCERS_MAX));

    await transfer(leader.store, manifest.index, follower.store);

    await follower.restart();
    expect(rootOf((await follower.store.load()).state)).toBe(manifest.root);
  });

  type Damage = (db: LevelFolder, part: string, chunk: string) => Promise<void>;
  it.each<[string, string, Damage]>([
    [
      'a flipped bit',
      'hash mismatch',
      async (db, part) => db.put(part, flipped(await db.get(part))),
    ],
    ['a short part', 'hash mismatch', (db, part) => db.put(part, Uint8Array.of(1))],
    ['a lost part', 'has a part that is missing', (db, part) => db.del(part)],
    ['too low a count', 'hash mismatch', (db, _, chunk) => db.put(chunk, encodePartCount(6))],
    ['a huge count', 'is missing', (db, _, chunk) => db.put(chunk, encodePartCount(65_000))],
  ])('is refused with %s, and the next snapshot writes it again', async (_, words, damage) => {
    const folder = await saved();
    await inDatabase(folder, async (db) => {
      const [, part = ''] = await db.keys(PART_KEYS).all();
      await damage(db, part, chunkKey(part.split('/')[1] ?? ''));
    });

    const store = await openStore(folder);
    const damaged = await store.load();
    await store.save(large(REDUCERS_MAX), meta(REDUCERS_MAX));
    const repaired = await store.load();
    await store.close();

    expect(damaged).toMatchObject({ manifest: null, problems: [expect.stringContaining(words)] });
    expect(repaired.problems).toEqual([]);
  });

  it('leaves no parts when its snapshot is dropped', async () => {
    const folder = await saved();

    const store = await openStore(folder);
    await store.drop([meta(6).index]);
    await store.close();

    expect(await valuesIn(folder)).toMatchObject({ parts: 0 });
  });

  it('leaves no parts after a crash between them and the manifest', async () => {
    const folder = await saved();
    await inDatabase(folder, (db) => db.clear({ lt: PART_KEYS.gt }));

    const store = await openStore(folder);
    await store.list();
    await store.close();

    expect(await valuesIn(folder)).toMatchObject({ parts: 0 });
  });
});
