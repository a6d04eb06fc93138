/** `--peers` on real processes; test/system/blackbox/operator has the list of `tocsin alertmanager`. */

import { expect, it } from 'vitest';
import { freePorts } from '../../../support/ports.ts';
import { configFile, isReady, refused, scratch, start, together, until } from '../program.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

it('a list that is changed to name only the node recovers it, once and with a report', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const [a = '', b = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const run = (name: string, peer: string, peers: string) => {
    const dataDir = `${folder}/${name}`;
    return start({ config, dataDir, name, flags: ['--peer', peer], env: { TOCSIN_PEERS: peers } });
  };
  const pair = await Promise.all([run('a', a, `${a},${b}`), run('b', b, `${a},${b}`)]);
  await together(pair);
  await Promise.all(pair.map((node) => node.kill('SIGKILL')));

  // The node recognizes itself under another name.
  const self = a.replace('127.0.0.1', 'localhost');
  const first = await run('a', a, self);
  expect(first.log.join('\n')).toMatch(/names only this node.*"mayMiss"/);
  await first.kill('SIGKILL');

  const alone = await run('a', a, self);
  await until(() => isReady(alone));
  const status = (await alone.get('/tocsin/v1/status')) as { clusterId: string };
  expect(status.clusterId).toMatch(/~1$/);
  const audit = async () => JSON.stringify(await alone.getWhenReady('/tocsin/v1/audit'));
  await until(async () => (await audit()).includes('forceNewCluster'));
  const metrics = await (await fetch(alone.url('/metrics'))).text();
  expect(metrics).toMatch(/^tocsin_cluster_last_recovery_timestamp_seconds [1-9]/m);
});

it('after --standalone the survivor is ready with its usual list, also once the flag is gone', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const run = (i: number, ...more: readonly string[]) => {
    const flags = ['--peer', peers[i], '--peers', peers.join(), ...more];
    return start({ config, dataDir: `${folder}/n${i}`, name: `n${i}`, flags });
  };
  // Two of the three listed nodes are enough to create the cluster.
  const pair = await Promise.all([run(0), run(1)]);
  await together(pair);
  await Promise.all(pair.map((node) => node.kill('SIGKILL')));

  const survivor = await run(0, '--standalone');
  await until(() => isReady(survivor));
  await survivor.kill('SIGTERM');

  const again = await run(0);
  await until(() => isReady(again));
}, 180_000);

it('--peers is refused beside another way to find members', async () => {
  const folder = await scratch();
  const flags = ['--peers', '127.0.0.1:1', '--join', '127.0.0.1:1', '--bootstrap-expect', '3'];
  const config = await configFile(folder, CONFIG);
  const { code, stderr } = await refused({ config, dataDir: `${folder}/a`, flags });
  expect(code).toBe(2);
  expect(stderr).toMatch(/--peers cannot be used with --join .* and --bootstrap-expect/);
});
