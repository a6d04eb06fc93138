/** A single node between an upgrade and its end: what it shows, and how an operator finalizes the upgrade. */

import { expect, it } from 'vitest';
import type { NodeStatusAnswer } from '../../../../src/io/service/api/status.ts';
import { REDUCERS_MAX, REDUCERS_MIN } from '../../../../src/projections/fold/state/reducers.ts';
import { buildWith, configFile, scratch, start, tocsin } from '../program.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
const COMMAND = 'tocsin members finalize';

it('an upgraded node keeps the previous reducer version until an operator finalizes the upgrade', async () => {
  const folder = await scratch();
  const options = { config: await configFile(folder, CONFIG), dataDir: `${folder}/data` };
  const before = await start({
    ...options,
    main: await buildWith('0.0.9', { REDUCERS_MAX: REDUCERS_MIN }),
  });
  await before.kill('SIGTERM');

  const daemon = await start({ ...options, flags: ['--finalize-after', 'never'] });
  const url = ['--url', `http://${daemon.addresses.http}`];
  const status = async () => (await daemon.get('/tocsin/v1/status')) as NodeStatusAnswer;
  await expect.poll(status).toMatchObject({
    ready: true,
    upgrade: {
      reducerVersion: REDUCERS_MIN,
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

  const finalized = await tocsin('members', 'finalize', ...url, '-o', 'json');
  expect(JSON.parse(finalized.stdout)).toMatchObject({
    changed: true,
    reducerVersion: REDUCERS_MAX,
  });
  expect(JSON.stringify(await daemon.get('/tocsin/v1/audit'))).toContain('finalizeUpgrade');
  const again = await daemon.post('/tocsin/v1/finalize', '');
  expect(await again.json()).toMatchObject({ ok: true, changed: false });
}, 180_000);
