/** When a cluster gets the newest reducer version. test/released upgrades clusters of real releases. */

import { expect, it } from 'vitest';
import { REDUCERS_MAX, REDUCERS_MIN } from '../../../../src/projections/fold/state/reducers.ts';
import { buildWith, configFile, refused, scratch, start, tocsin, type Daemon } from '../program.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

it('an upgrade is finalized without a command when --finalize-after is over', async () => {
  const folder = await scratch();
  const options = { config: await configFile(folder, CONFIG), dataDir: `${folder}/n1` };
  const old = await start({
    ...options,
    main: await buildWith('0.0.9', { REDUCERS_MAX: REDUCERS_MIN }),
  });
  expect(await statusOfPush(old, 'OldRules')).toBe(200);
  await old.kill('SIGTERM');

  const daemon = await start({ ...options, flags: ['--finalize-after', '1s'] });
  await expect
    .poll(() => daemon.get('/tocsin/v1/status'))
    .toMatchObject({ upgrade: { reducerVersion: REDUCERS_MAX, canGoBack: false } });
  expect(await statusOfPush(daemon, 'NewRules')).toBe(200);
});

it('a cluster that this build creates begins with the new reducers, and the previous build refuses it', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const before = await buildWith('0.0.9', { REDUCERS_MAX: REDUCERS_MIN });
  const options = { config, dataDir: `${folder}/n1`, name: 'n1' };
  const daemon = await start(options);
  expect(await statusOfPush(daemon, 'Founded')).toBe(200);
  await daemon.kill('SIGTERM');

  const tooOld = await refused({ ...options, main: before });
  expect(tooOld.code).toBe(5);
  expect(tooOld.stderr).toMatch(new RegExp(`version ${REDUCERS_MAX}.*version ${REDUCERS_MIN}`));
  const replay = await tocsin('replay', `${folder}/n1`);
  expect(replay.code).toBe(0);
});

async function statusOfPush(daemon: Daemon, alertname: string): Promise<number> {
  return (await daemon.post('/api/v2/alerts', [{ labels: { alertname } }])).status;
}
