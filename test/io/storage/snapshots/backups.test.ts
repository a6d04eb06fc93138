/** The snapshot tool and the readers of the journal take a backup file in place of a data directory. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { backupFor } from '../../../../src/io/daemon/app/journal/backups.ts';
import { rootOf } from '../../../../src/io/storage/snapshots/root.ts';
import { Scenario } from '../../../support/scenario.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { CLUSTER, flipped } from '../../replay/journal/copies/days.ts';

const pinned = (format: number): string =>
  path.resolve(import.meta.dirname, `../../replay/journal/copies/format-${format}.backup`);

async function fileWith(bytes: Uint8Array): Promise<string> {
  const file = path.join(await temporaryFolder(), 'backup');
  await writeFile(file, bytes);
  return file;
}

async function backupOf({ log, now, state }: Scenario): Promise<string> {
  const journal = { dataDirectory: await temporaryFolder(), flush: () => Promise.resolve() };
  const view = { state, index: log.length, term: 1, at: now };
  return fileWith(await buffer(Readable.from(backupFor(view, CLUSTER, journal))));
}

it.each([1, 2])(
  'a backup of format %i shows the state that a restore gives, without a temporary file',
  async (format) => {
    const restored = path.join(await temporaryFolder(), 'data');
    const temporary = await temporaryFolder();
    await inProcess('restore', pinned(format), restored);
    const stateIn = async (source: string) => {
      const { snapshot, state } = JSON.parse(
        (await inProcess('snapshot', 'show', source, '-o', 'json')).stdout,
      );
      return { root: snapshot.root, state };
    };
    vi.stubEnv('TMPDIR', temporary);
    const shown = await stateIn(pinned(format)).finally(() => vi.unstubAllEnvs());
    expect(shown).toEqual(await stateIn(restored));
    expect(await readdir(temporary)).toEqual([]);
    for (const subcommand of ['ls', 'verify'])
      expect(await inProcess('snapshot', subcommand, pinned(format))).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/ good\n$/),
      });
  },
);

it.each([['explain', 'DiskFull'], ['incidents'], ['noise'], ['review'], ['report']])(
  '%s reads the journal of a backup',
  async (tool, ...args) => {
    const restored = path.join(await temporaryFolder(), 'data');
    await inProcess('restore', pinned(2), restored);
    const own = await inProcess(tool, pinned(2), ...args);
    expect(own).toMatchObject({ code: 0 });
    expect(own.stdout).toContain(tool === 'review' ? 'Review of 2026-12-30' : 'DiskFull');
    // A report and a review also describe the log, which a restore begins anew.
    if (tool !== 'report' && tool !== 'review')
      expect(own.stdout).toBe((await inProcess(tool, restored, ...args)).stdout);
  },
);

it('a review ends at the time of the state, if the log has no later command', async () => {
  const restored = path.join(await temporaryFolder(), 'data');
  await inProcess('restore', pinned(2), restored);
  for (const source of [restored, pinned(1)]) {
    const { stdout } = await inProcess('review', source);
    expect(stdout).toMatch(/^Review of 2026-.* to 2026-12-30 13:51 /);
  }
});

it('a backup without a journal does not pass for an empty history', async () => {
  const { code, stderr } = await inProcess('explain', pinned(1), 'DiskFull');
  expect([code, stderr]).toEqual([3, expect.stringContaining('this backup has no journal')]);
});

it.each([['replay'], ['message', '5'], ['verify'], ['report', '--what-if']])(
  '%s needs the log, and names a command that works',
  async (tool, ...args) => {
    const { code, stderr } = await inProcess(tool, pinned(2), ...args);
    const [, advised = ''] = /is a backup, .* not the log .*try tocsin (\w+) /.exec(stderr) ?? [];
    expect([code, (await inProcess(advised, pinned(2))).code]).toEqual([1, 0]);
  },
);

it('the state of an earlier time is unknown, and the state of a later time is the last state', async () => {
  const scenario = new Scenario().push({ alertname: 'Disk' }).at('1:00');
  const file = await backupOf(scenario);
  expect(await inProcess('snapshot', 'show', file, '2026-01-01')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('a backup has no log'),
  });
  expect((await inProcess('snapshot', 'show', file, 'now')).stdout).toContain(
    rootOf(scenario.state),
  );
});

it('two backups are compared in the order in which they are given', async () => {
  const scenario = new Scenario().at('1:00');
  const older = await backupOf(scenario);
  const newer = await backupOf(scenario.push({ alertname: 'Disk', host: 'db1' }));
  expect((await inProcess('snapshot', 'diff', older, newer)).stdout).toMatch(
    /^Disk on db1: ok → firing\n/,
  );
  expect((await inProcess('snapshot', 'diff', newer, older)).stdout).toMatch(
    /^Disk on db1: firing → ended\n/,
  );
  expect(await inProcess('snapshot', 'diff', older, 'now')).toMatchObject({ code: 3, stdout: '' });
  const cut = await fileWith((await readFile(newer)).subarray(0, 200));
  expect(await inProcess('snapshot', 'diff', older, cut)).toMatchObject({ code: 5, stdout: '' });
});

it.each([['snapshot', 'show'], ['incidents']])(
  '%s names the damage to the state of a backup',
  async (...words) => {
    const file = await fileWith(flipped(await readFile(pinned(2)), 300));
    expect(await inProcess(...words, file)).toEqual({
      code: 5,
      stdout: '',
      stderr: expect.stringContaining(`error: ${file}: the backup is damaged at byte `),
    });
  },
);

it('damage to the journal is reported, and leaves the state readable', async () => {
  const bytes = await readFile(pinned(2));
  const file = await fileWith(flipped(bytes, bytes.indexOf('TOCSINJ') + 20));
  const damaged = { code: 5, stderr: expect.stringContaining('a part of the journal is lost') };
  expect(await inProcess('snapshot', 'verify', file)).toMatchObject(damaged);
  expect(await inProcess('incidents', file)).toMatchObject(damaged);
  expect((await inProcess('snapshot', 'show', file)).stdout).toContain('DiskFull');
});
