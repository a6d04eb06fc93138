/** Builds of different versions in one cluster: one version up and one down is supported. */

import { expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/reducers.ts';
import { lasting } from '../../support/ports.ts';
import {
  buildWith,
  configFile,
  refused,
  scratch,
  start,
  tocsin,
  together,
  until,
  type Daemon,
} from '../program.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

it('a cluster is upgraded and downgraded one member at a time, and switches its reducer version at one entry', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const before = await buildWith('0.0.9', { REDUCERS_MAX: 1 });
  const next = await buildWith('0.2.0', { REDUCERS_MAX: 2 });
  const options = (name: string) => ({ config, dataDir: `${folder}/${name}`, name, main: before });
  const n1 = await start({ ...options('n1'), flags: await lasting('--peer') });
  const joining = async () => ['--join', n1.addresses.peer, ...(await lasting('--peer'))];
  const n2 = await start({ ...options('n2'), flags: await joining() });
  const n3 = await start({ ...options('n3'), flags: await joining() });
  const daemons: Daemon[] = [n1, n2, n3];
  const roll = async (i: number, main: string, ...flags: string[]): Promise<void> => {
    const [name, peer] = [`n${i + 1}`, daemons[i]?.addresses.peer ?? ''];
    await together(daemons);
    expect(await daemons[i]?.kill('SIGTERM')).toBe(0);
    daemons[i] = await start({ ...options(name), main, flags: ['--peer', peer, ...flags] });
    await together(daemons);
  };

  for (const i of [0, 1, 2]) await roll(i, next);
  await roll(1, before);
  expect(await alertsAfterPush(daemons, 'MixedDown')).toBe(200);
  await roll(1, next);
  for (const i of [0, 1, 2]) await roll(i, next, '--finalize-after', '0s');
  await until(() => daemons.some(({ log }) => log.join('').includes('reducer version changed')));
  expect(await alertsAfterPush(daemons, 'NewRules')).toBe(200);

  for (const daemon of daemons) await daemon.kill('SIGTERM');
  const tooOld = await refused(options('n1'));
  expect(tooOld.code).toBe(5);
  expect(tooOld.stderr).toMatch(/version 2.*version 1/);
}, 120_000);

it('a cluster that this build creates begins with the new reducers, and the oldest build refuses it', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const before = await buildWith('0.0.9', { REDUCERS_MAX: 1 });
  const options = { config, dataDir: `${folder}/n1`, name: 'n1' };
  const daemon = await start(options);
  expect(await alertsAfterPush([daemon], 'Founded')).toBe(200);
  await daemon.kill('SIGTERM');

  const tooOld = await refused({ ...options, main: before });
  expect(tooOld.code).toBe(5);
  expect(tooOld.stderr).toMatch(new RegExp(`version ${REDUCERS_MAX}.*version 1`));
  const replay = await tocsin('replay', `${folder}/n1`);
  expect(replay.code).toBe(0);
});

async function alertsAfterPush([daemon]: readonly Daemon[], alertname: string): Promise<number> {
  const answer = await daemon?.post('/api/v2/alerts', [{ labels: { alertname } }]);
  return answer?.status ?? 0;
}
