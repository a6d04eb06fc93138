/** The audit log of one real node: users, tokens, signals and addresses. */

import { expect, it } from 'vitest';
import { audit, CONFIG, named, silence } from './audit-client.ts';
import { configFile, scratch, start, tocsin, until } from './program.ts';

it('without users only the address is recorded, and SIGUSR2 accepts a clock', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await silence(daemon);
  const backup = await tocsin('backup', '--url', daemon.url(''), `${folder}/backup`);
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
  expect((await tocsin('restore', `${folder}/backup`, `${folder}/restored`)).code).toBe(0);
  const restored = await start({ config, dataDir: `${folder}/restored` });
  expect(named(await audit(restored)).slice(-2)).toEqual([
    'createSilence address 127.0.0.1',
    'applyConfig node n1',
  ]);
});
