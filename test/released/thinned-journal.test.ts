/** The real release 0.5.0 reads a journal that this build has thinned, and the two copy it from each other as members. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { DAY_MS } from '../../src/io/base/lib/time/durations.ts';
import { rewrite } from '../../src/io/daemon/app/journal/folder.ts';
import { applyRetention, bytesOf } from '../../src/io/daemon/app/journal/retention.ts';
import { listJournal } from '../../src/io/replay/journal/files.ts';
import { configOf, FILE } from '../io/replay/incident.ts';
import { backupAt, CLUSTER, rangesIn } from '../io/replay/journal/copies/days.ts';
import { writeJournal } from '../io/replay/journal/journals.ts';
import { Scenario } from '../support/scenario.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { command, configFile, scratch, start, together } from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { RELEASES } from './from-git.ts';

/**
 * Returns a data directory whose log has none of its journal's three days. Each day has 200 spikes, of which the allowance
 * has left out half, and one incident. The first day is thin, and retention has dropped the spikes of the second day.
 */
async function thinnedDirectory(folder: string): Promise<string> {
  const startsAt = new Date(Date.now() - 3 * DAY_MS).toISOString().slice(0, 10);
  const scenario = new Scenario({ config: null, startsAt, skipsInvariants: true });
  const file = { origin: 'tocsin.yml', source: FILE, externalUrl: null, config: configOf(FILE) };
  scenario.append({ kind: 'config', ...file });
  for (const day of [0, 1, 2]) {
    for (const value of [95, 20])
      scenario
        .points(Array.from({ length: 200 }, (_, i) => [`servers.s${i}.cpu`, value]))
        .wait('2s');
    scenario
      .reading(`servers.day${day}.cpu`, 97)
      .wait('4m')
      .reading(`servers.day${day}.cpu`, 20)
      .wait('1d');
  }
  const source = await scratch();
  await writeJournal(source, scenario.log, { dayBytesMax: 240_000, clusterId: CLUSTER });
  await rewrite((await listJournal([source])).files[0]!, 'brief');
  const { files } = await listJournal([source]);
  await applyRetention(files, { expiredAt: 0, bytesMax: bytesOf(files) - 1 });
  await writeFile(
    `${folder}/backup`,
    await backupAt(source, scenario.log.length, RELEASES['044f716f'].reducers),
  );
  expect((await inProcess('restore', `${folder}/backup`, `${folder}/n1`)).code).toBe(0);
  return `${folder}/n1`;
}

it('a thinned journal passes through a member of 0.5.0', { timeout: 300_000 }, async ({ skip }) => {
  const [main, folder] = [await releasedBuild('044f716f', skip), await scratch()];
  const days = await rangesIn(await thinnedDirectory(folder));
  const config = await configFile(folder, FILE);
  const member = (name: string, flags: readonly string[], build = {}) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags, ...build });
  const released = (...args: readonly string[]) => command(process.execPath, main, ...args);
  const listed = ({ stdout }: { stdout: string }) =>
    (JSON.parse(stdout).incidents as { labels: { series: string } }[]).map(
      ({ labels }) => labels.series,
    );
  const incidents = ['servers.day2.cpu', 'servers.day1.cpu', 'servers.day0.cpu'];
  expect((await listJournal([`${folder}/n1`])).files.slice(0, 3)).toMatchObject([
    { detail: 'brief', hasIncidents: true },
    { detail: 'full', lacksUnfiredBreaches: true },
    { detail: 'full' },
  ]);

  const n1 = await member('n1', []);
  const n2 = await member('n2', ['--join', n1.addresses.peer], { main });
  await together([n1, n2]);
  expect(await rangesIn(`${folder}/n2`)).toEqual(expect.arrayContaining([...days]));
  expect(listed(await released('incidents', `${folder}/n1`, '-o', 'json'))).toEqual(incidents);
  expect((await released('explain', `${folder}/n2`, 'series="servers.day1.cpu"')).stdout).toContain(
    'web-pager was notified',
  );
  expect(await released('verify', `${folder}/n1`, '--no-replay')).toMatchObject({ code: 0 });

  // Only the member of 0.5.0 is left to serve the journal.
  expect((await inProcess('members', 'remove', 'n1', '--url', n1.url(''))).code).toBe(0);
  const n3 = await member('n3', ['--join', n2.addresses.peer]);
  await together([n2, n3]);
  expect(listed(await inProcess('incidents', `${folder}/n3`, '-o', 'json'))).toEqual(incidents);
  expect(await inProcess('explain', `${folder}/n3`, 'series="servers.day2.cpu"')).toMatchObject({
    stdout: expect.stringContaining('97 is above 90'),
    stderr: expect.stringContaining('the journal has left out about'),
  });
});
