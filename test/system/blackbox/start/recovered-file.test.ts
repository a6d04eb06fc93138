/** Which configuration is in force when a node starts on a restored directory, or joins with another file. */

import path from 'node:path';
import { expect, test } from 'vitest';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, until, type Daemon } from '../program.ts';

const TIMEOUT = { timeout: 120_000 };

function fileWith(person: string): string {
  return `
route: {receiver: team}
receivers: [{name: team}]
people: [{name: ${person}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`;
}

async function peopleOf(daemon: Daemon): Promise<unknown> {
  return ((await daemon.getWhenReady('/tocsin/v1/on-call')) as { people: unknown }).people;
}

/** Restores a backup whose configuration has Ana, and replaces Ana with Ben in the file. */
async function restoredAfterAnaLeft(beforeBackup?: (daemon: Daemon) => Promise<unknown>) {
  const folder = await scratch();
  const config = await configFile(folder, fileWith('ana'));
  const lost = await start({ config, dataDir: path.join(folder, 'lost') });
  expect(await peopleOf(lost)).toEqual(['ana']);
  await beforeBackup?.(lost);
  const backup = path.join(folder, 'backup');
  const dataDir = path.join(folder, 'restored');
  expect((await inProcess('backup', '--url', lost.url(''), backup)).code).toBe(0);
  await lost.kill('SIGKILL');
  const { stderr } = await inProcess('restore', backup, dataDir);
  await configFile(folder, fileWith('ben'));
  return { folder, options: { config, dataDir }, stderr };
}

test('a restored node applies its file, and a joining node warns of its own', TIMEOUT, async () => {
  const { folder, options, stderr } = await restoredAfterAnaLeft();
  expect(stderr).toMatch(/is lost[^]*tocsin status[^]*intake[^]*cron job/);

  const restored = await start(options);

  expect(await peopleOf(restored)).toEqual(['ben']);

  const joined = await start({
    config: await configFile(await scratch(), fileWith('cem')),
    dataDir: path.join(folder, 'joined'),
    name: 'n2',
    flags: ['--join', restored.addresses.peer],
  });

  await joined.logged('this file is not applied');
  expect(await peopleOf(joined)).toEqual(['ben']);
});

test('a restored node says at each start that its file is refused', TIMEOUT, async () => {
  const { options } = await restoredAfterAnaLeft((daemon) =>
    daemon.define('definitions/schedules/weekly', {
      rotations: [{ people: ['ana'], start: '2024-01-01T09:00', shift: '1w' }],
    }),
  );

  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const restored = await start(options);

    await restored.logged('configuration refused');
    await until(async () => {
      const { stderr, stdout } = await inProcess('status', '--url', restored.url(''));
      return /refused[^]*weekly/.test(stdout + stderr);
    });
    const metrics = await (await fetch(restored.url('/metrics'))).text();
    expect(metrics).toContain('\ntocsin_config_last_reload_successful 0');
    await restored.kill(signal);
  }
});
