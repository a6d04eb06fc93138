/**
 * The data directory and the backup of each release open whole, in the tools and in a node.
 *
 * If a test fails here, this build cannot read what users have stored. Fix the build, and never record an archive again.
 */

import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { NodeStatusAnswer } from '../../src/io/service/api/status.ts';
import type { Stories } from '../../src/io/service/api/stories.ts';
import { REDUCERS_MAX, REDUCERS_MIN } from '../../src/projections/fold/state/reducers.ts';
import { hasTool } from '../support/tools.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { until, type Daemon } from '../system/blackbox/program.ts';
import { lastReleaseBuild } from './builds.ts';
import { LAST_RELEASE, RELEASES, type Release } from './from-git.ts';
import { recordData } from './record-data.ts';
import { archiveOf, rowsOf, StoredData, timelineOf } from './stored-data.ts';

/** The first release could not make a backup. */
const WITHOUT_BACKUP: Release = '5502540';
const FIRST_VERSION_WITH_ACKS = 8;
const FIRST_VERSION_WITH_ACCOUNTS = 12;

async function printed(...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await inProcess(...args);
  expect(code, `${args.join(' ')}: ${stderr}`).toBe(0);
  return stdout;
}

if (process.env['TOCSIN_RECORD_DATA'] === '1' && !existsSync(archiveOf(LAST_RELEASE))) {
  it('records the data of the last release', { timeout: 600_000 }, async ({ skip }) => {
    await recordData(await lastReleaseBuild(skip), archiveOf(LAST_RELEASE));
  });
}

describe.each(Object.entries(RELEASES))('the data of %s', (release, { reducers }) => {
  const hasBackup = release !== WITHOUT_BACKUP;
  const flags = reducers >= FIRST_VERSION_WITH_ACCOUNTS ? ['--accounts'] : [];

  it('has the same root hashes, events and readings in the tools', async () => {
    const { backup, dataDir, recorded } = await StoredData.unpack(release);

    await printed('verify', dataDir);
    await printed('snapshot', 'verify', dataDir);
    const snapshots = rowsOf(await printed('snapshot', 'ls', dataDir, '-o', 'jsonl'));
    expect(snapshots).toMatchObject(recorded.snapshots);

    const proven = await printed('replay', dataDir, '--prove', '-o', 'jsonl');
    const { entries, readings, roots } = rowsOf(recorded.timeline).at(-1);
    expect(roots.matched).toBe(snapshots.length);
    expect(rowsOf(proven).at(-1)).toMatchObject({ entries, readings, roots });
    expect(timelineOf(proven)).toEqual(timelineOf(recorded.timeline));

    const logged = rowsOf(await printed('log', dataDir, '--series', 'load.h7', '-o', 'jsonl'));
    expect(logged.map(({ value }) => value)).toEqual(recorded.readings);

    if (!hasBackup) return;
    // The release made the backup after its last snapshot, so this root hash also proves the log after that snapshot.
    await printed('snapshot', 'verify', backup);
    const [{ index, root }] = rowsOf(await printed('snapshot', 'ls', backup, '-o', 'jsonl'));
    const folded = await printed('snapshot', 'show', dataDir, String(index), '-o', 'json');
    expect(JSON.parse(folded).snapshot).toMatchObject({ index, root });
  });

  describe.skipIf(!hasTool('faketime'))('in a node', () => {
    it('continues from the data directory', async () => {
      const stored = await StoredData.unpack(release);
      const node = await stored.start({ flags });

      await expectToContinue(stored, node, reducers);
      await expectHistory(stored, node);
      await expectToFinalize(stored, node);

      await node.kill('SIGKILL');
      await printed('verify', stored.dataDir);
      const { lastIndex } = rowsOf(stored.recorded.timeline).at(-1);
      await expectFloorFirst(stored.dataDir, lastIndex, reducers);
    });

    if (!hasBackup) return;
    it('continues from the backup', async () => {
      const stored = await StoredData.unpack(release);
      const dataDir = `${stored.folder}/restored`;
      expect(await stored.tocsin('restore', stored.backup, dataDir)).toMatchObject({ code: 0 });
      const node = await stored.start({ dataDir, flags });

      await expectToContinue(stored, node, reducers);
      // A backup has no log, so only a release with a journal has put its history there.
      if (existsSync(`${stored.dataDir}/journal`)) await expectHistory(stored, node);
      await expectToFinalize(stored, node);

      await node.kill('SIGKILL');
      const [{ index }] = rowsOf(await printed('snapshot', 'ls', stored.backup, '-o', 'jsonl'));
      await expectFloorFirst(dataDir, index, reducers);
    });
  });
});

interface Alert {
  readonly labels: { readonly alertname: string };
  readonly status: { readonly silencedBy: readonly string[] };
}

/** Expects that the node has the alerts of the release, and sends only the one notification that the release still owed. */
async function expectToContinue(stored: StoredData, node: Daemon, reducers: number): Promise<void> {
  const { pager, recorded } = stored;
  const notified = () =>
    pager.notifications.map(
      ({ groupLabels, receiver, status }) => `${receiver} ${status} ${groupLabels['alertname']}`,
    );

  // Each group is due every two seconds. So all groups have had their turn when a new group is notified a second time.
  for (const [i, host] of ['first', 'second'].entries()) {
    const body = JSON.stringify([{ labels: { alertname: 'New', host } }]);
    await fetch(node.url('/api/v2/alerts'), { method: 'POST', headers: stored.credentials, body });
    await until(() => notified().filter((each) => each.endsWith('New')).length > i);
  }
  await until(() => notified().includes('team firing Owed'));
  expect(notified().filter((each) => !each.endsWith('New'))).toEqual(['team firing Owed']);

  const alerts = await stored.ask<readonly Alert[]>(node, '/api/v2/alerts?filter=alertname!=New');
  expect(alerts.map(({ labels }) => labels.alertname).toSorted()).toEqual(recorded.firing);
  const muted = alerts.find(({ labels }) => labels.alertname === 'Muted');
  expect(muted?.status.silencedBy).toEqual([recorded.silence]);
  if (reducers >= FIRST_VERSION_WITH_ACKS) {
    expect(await stored.ask(node, '/tocsin/v1/acks')).toMatchObject([
      { labels: { alertname: 'Burning' }, author: 'ben' },
    ]);
  }
  if (recorded.account !== undefined) {
    const { cookie, password } = recorded.account;
    const statusWith = async (headers: Record<string, string>) =>
      (await fetch(node.url('/tocsin/v1/me'), { headers })).status;
    expect([await statusWith({ cookie }), await statusWith({})]).toEqual([200, 401]);
    expect((await node.post('/tocsin/v1/sign-in', { name: 'ana', password })).ok).toBe(true);
  }
}

/** Expects that the node tells the story of the alert `Over`, which has fired and resolved under the release. */
async function expectHistory(stored: StoredData, node: Daemon): Promise<void> {
  const question = '/tocsin/v1/history/explain?alert=alertname=Over';
  const { stories } = await stored.ask<Stories>(node, question);
  const events = rowsOf(stored.recorded.timeline);
  const [fired, resolved] = ['firing', 'resolved'].map((what) =>
    events.find((each) => each.what === what && each.labels.alertname === 'Over'),
  );
  const delivered = events.find(({ result }) => result === 'delivered');
  expect(stories.flatMap(({ lines }) => lines.map(({ at, what }) => `${at} ${what}`))).toEqual(
    expect.arrayContaining([
      `${fired.at} firing`,
      `${delivered.at} notified`,
      `${resolved.at} resolved`,
    ]),
  );
}

/** Expects that the node runs at the floor of reducer versions, and gets the newest version by the ordinary finalization. */
async function expectToFinalize(stored: StoredData, node: Daemon): Promise<void> {
  const version = async () =>
    (await stored.ask<NodeStatusAnswer>(node, '/tocsin/v1/status')).upgrade.reducerVersion;
  expect(await version()).toBe(REDUCERS_MIN);
  const request = { method: 'POST', headers: stored.credentials, body: '{}' };
  await until(async () => (await fetch(node.url('/tocsin/v1/finalize'), request)).ok);
  await expect.poll(version).toBe(REDUCERS_MAX);
}

/** Expects that the first leader after the release has raised an older reducer version to the floor, before any decision. */
async function expectFloorFirst(
  dataDir: string,
  lastIndex: number,
  reducers: number,
): Promise<void> {
  if (reducers >= REDUCERS_MIN) return;
  const from = String(lastIndex + 1);
  const commands = rowsOf(await printed('log', dataDir, '--from', from, '-o', 'jsonl'));
  // The entries of Raft itself have no time.
  expect(commands.filter(({ at }) => at !== null).slice(0, 2)).toMatchObject([
    { kind: 'lead' },
    { kind: 'reducers', content: { version: REDUCERS_MIN } },
  ]);
}
