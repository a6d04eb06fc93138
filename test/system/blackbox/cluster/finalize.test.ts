/** A single node between an upgrade and its end: what it shows, refuses and holds back. */

import { expect, it } from 'vitest';
import type { NodeStatusAnswer } from '../../../../src/io/service/api/status.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { buildWith, configFile, scratch, start, tocsin, until } from '../program.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
const COMMAND = 'tocsin members finalize';

it('a node that is started with a file of the new version runs on, and applies it once finalized', async () => {
  const folder = await scratch();
  const options = { config: await configFile(folder, CONFIG), dataDir: `${folder}/data` };
  const before = await start({ ...options, main: await buildWith('0.0.9', { REDUCERS_MAX: 1 }) });
  await before.kill('SIGTERM');

  await configFile(folder, `${CONFIG}max_series: 5000\n`);
  const daemon = await start({ ...options, flags: ['--finalize-after', 'never'] });
  const url = ['--url', `http://${daemon.addresses.http}`];
  const status = async () => (await daemon.get('/tocsin/v1/status')) as NodeStatusAnswer;
  const applied = async () => JSON.stringify(await daemon.get('/tocsin/v1/config'));
  await expect.poll(status).toMatchObject({
    ready: true,
    failedReload: { problems: [expect.stringContaining(COMMAND), expect.any(String)] },
    upgrade: {
      reducerVersion: 1,
      availableVersion: REDUCERS_MAX,
      canGoBack: true,
      finalizeAt: null,
      waitingFor: [{ reason: 'manual' }],
      command: COMMAND,
    },
  });
  expect((await tocsin('status', ...url)).stdout).toMatch(
    /can still go back.*--finalize-after never.*now: tocsin members finalize/s,
  );
  const reload = await daemon.post('/-/reload', '');
  expect([reload.ok, await reload.text()]).toEqual([false, expect.stringContaining(COMMAND)]);
  expect(await applied()).not.toContain('max_series');

  const finalized = await tocsin('members', 'finalize', ...url, '-o', 'json');
  expect(JSON.parse(finalized.stdout)).toMatchObject({
    changed: true,
    reducerVersion: REDUCERS_MAX,
  });
  await until(async () => (await status()).failedReload === null);
  await expect.poll(applied).toContain('max_series');
  const again = await daemon.post('/tocsin/v1/finalize', '');
  expect(await again.json()).toMatchObject({ ok: true, changed: false });
}, 180_000);
