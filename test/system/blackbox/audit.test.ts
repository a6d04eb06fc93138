/** The audit log of one real node: users, tokens, signals and addresses. */

import { expect, it } from 'vitest';
import { longIt } from '../../support/long.ts';
import {
  ANN,
  ANN_HASH,
  ask,
  audit,
  BOT,
  CONFIG,
  named,
  silence,
  TOKEN,
  webConfig,
} from './audit-client.ts';
import { inProcess } from './in-process.ts';
import { configFile, scratch, start, until } from './program.ts';

it('a node records the user, token or signal that acted; replay shows the same, and no secret', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const dataDir = `${folder}/data`;
  const daemon = await start({ config, dataDir, flags: ['--web-config', await webConfig(folder)] });

  const id = await silence(daemon, ANN);
  expect((await ask(daemon, 'DELETE', `/api/v2/silence/${id}`, BOT)).status).toBe(200);
  expect((await ask(daemon, 'POST', '/-/reload', ANN)).status).toBe(200);
  daemon.process.kill('SIGHUP');

  await expect
    .poll(async () => named(await audit(daemon, BOT)))
    .toEqual([
      'applyConfig signal SIGHUP',
      'applyConfig user ann',
      'expireSilence token deploy',
      'createSilence user ann',
      'applyConfig node n1',
    ]);
  await daemon.kill('SIGTERM');
  const { stdout } = await inProcess('replay', dataDir);
  expect(stdout).toMatch(/silence +somebody .*, actor: user ann/);
  expect(stdout).toMatch(/expired +somebody .*by hand, actor: token deploy/);
  expect(stdout).toMatch(/config +\S+tocsin\.yml .*, actor: signal SIGHUP/);
  for (const secret of ['ann-pass', ANN_HASH, TOKEN, ANN.slice(6)]) {
    expect(stdout).not.toContain(secret);
  }
});

longIt('without users only the address is recorded, and SIGUSR2 accepts a clock', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await silence(daemon);
  const backup = await inProcess('backup', '--url', daemon.url(''), `${folder}/backup`);
  expect(backup.code).toBe(0);
  await until(async () => (await audit(daemon)).events[0]?.action === 'backup');
  daemon.process.kill('SIGUSR2');
  await until(async () => (await audit(daemon)).events[0]?.action === 'acceptClock');
  expect(named(await audit(daemon))).toEqual([
    'acceptClock signal SIGUSR2',
    'backup address 127.0.0.1',
    'createSilence address 127.0.0.1',
    'applyConfig node n1',
  ]);
  await daemon.kill('SIGTERM');

  // The backup contains the events before it, and the cluster that is restored from it lists them.
  expect((await inProcess('restore', `${folder}/backup`, `${folder}/restored`)).code).toBe(0);
  const restored = await start({ config, dataDir: `${folder}/restored` });
  expect(named(await audit(restored)).slice(-2)).toEqual([
    'createSilence address 127.0.0.1',
    'applyConfig node n1',
  ]);
});
