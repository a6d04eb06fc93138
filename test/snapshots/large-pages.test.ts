/** All alerts of a storm are in one group, and its receiver is down: one row of the state has all of them. */

import { Readable } from 'node:stream';
import { afterEach, expect, it } from 'vitest';
import { backupOf, readBackup } from '../../src/io/disk/backup-format.ts';
import { rootOf } from '../../src/io/snapshots/root.ts';
import { stateFrom, type StatePage } from '../../src/projections/snapshot-pages.ts';
import type { State } from '../../src/projections/state.ts';
import { changedTable, entries } from '../../src/projections/table.ts';
import { check, config } from '../support/scenario-config.ts';
import { Desk } from '../support/scenario.ts';
import { metaOf, openStore, removeTemporaryFolders, temporaryFolder } from './store.ts';

afterEach(removeTemporaryFolders);

const ALERTS = 2_000;
const desk = new Desk({ config: config({ checks: [check({ series: '*', above: 90 })] }) })
  .answers('team/webhook[0]', 503, 503, 503, 503, 503)
  .readings(Object.fromEntries(Array.from({ length: ALERTS }, (_, i) => [`s${i}`, 99])))
  .wait('31s');

/** The state in which each alert of the notification takes its URL from `urlOf` whenever it is read. */
function withUrls(urlOf: () => string): State {
  const { notifications } = desk.state;
  const rows = Array.from(entries(notifications), ([id, row]) => {
    const alerts = row.alerts.map((alert) =>
      Object.defineProperty({ ...alert }, 'generatorUrl', { get: urlOf }),
    );
    return [id, { ...row, alerts }] as const;
  });
  return { ...desk.state, notifications: changedTable(notifications, rows) };
}

it('a snapshot pauses within the row, and has the root of the state', async () => {
  let [read, readAtPause, most] = [0, 0, 0];
  const state = withUrls(() => {
    most = Math.max(most, ++read - readAtPause);
    return '';
  });
  const pace = { monotonicMs: () => read, pause: async () => void (readAtPause = read) };
  const store = await openStore(temporaryFolder(), { pace });

  const { manifest } = await store.save(state, metaOf(desk));

  expect(read).toBe(ALERTS);
  expect(most).toBeLessThanOrEqual(256);
  expect(manifest.root).toBe(rootOf(state));
  expect(rootOf((await store.load()).state)).toBe(manifest.root);
  await store.close();
});

it('a backup has a row of 68 MB in small parts, and can be restored', async () => {
  const url = 'x'.repeat(34_000);
  const state = withUrls(() => url);

  const parts = [...backupOf({ state, index: 9, term: 1, at: desk.now }, 'cluster')];

  const pages: StatePage[] = [];
  for await (const part of readBackup(Readable.from(parts)))
    if (part.kind === 'page') pages.push(part.page);
  expect(rootOf(stateFrom(pages))).toBe(rootOf(state));
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(256 * url.length);
});
