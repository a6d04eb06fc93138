/** Two installations with one secret on one network, as real processes: they stay two clusters. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../support/ports.ts';
import { isReady, members, tocsin, until, type Daemon } from '../program.ts';
import { site, statusOf } from './peer-port.ts';

/** A name of a pod: a port that forwards to the peer port to which the name resolves at present. */
class Name {
  address = '';
  target = 0;

  static async open(): Promise<Name> {
    const name = new Name();
    const server = createServer({ noDelay: true }, (client) => {
      const pod = connect({ host: '127.0.0.1', port: name.target, noDelay: true });
      client.on('error', () => pod.destroy()).pipe(pod);
      pod.on('error', () => client.destroy()).pipe(client);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    name.address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    return name;
  }
}

async function statefulSet(prefix: string, label: string) {
  const at = await site();
  const secret = await at.file('secret', 'the secret that both installations have');
  const pods = await Promise.all(
    [0, 1, 2].map(async (ordinal) => {
      const name = await Name.open();
      const port = await freePort();
      name.target = port;
      return { name, port, node: `${prefix}-${ordinal}` };
    }),
  );
  const flags = [
    `--peers=${pods.map(({ name }) => name.address).join()}`,
    `--cluster.label=${label}`,
    `--cluster-secret-file=${secret}`,
  ];
  const start = () =>
    Promise.all(pods.map(({ node, port }) => at.start(node, `--peer=127.0.0.1:${port}`, ...flags)));
  return { last: pods[2] as (typeof pods)[number], start };
}

async function allReady(daemons: readonly Daemon[]): Promise<void> {
  for (const daemon of daemons) await until(() => isReady(daemon));
}

it.each([
  ['team-a', 'team-b'],
  ['', 'team-b'],
  ['', ''],
])(
  'two StatefulSets with the labels "%s" and "%s" and crossed names stay two clusters',
  async (labelA, labelB) => {
    const setA = await statefulSet('a', labelA);
    const setB = await statefulSet('b', labelB);
    const a = await setA.start();
    await allReady(a);

    setA.last.name.target = setB.last.port;
    setB.last.name.target = setA.last.port;
    const b = await setB.start();
    for (const daemon of [...a, ...b]) await daemon.logged('listed peer refused');
    await allReady(b);
    // A node forgets its refusals when it joins, and lists the foreign peer again after its next survey.
    await expect
      .poll(async () => (await tocsin('status', '--url', b[0]?.url('') ?? '')).stderr)
      .toMatch(new RegExp(`^warning: b-0 .*${setB.last.name.address}`, 'm'));

    for (const { last } of [setA, setB]) last.name.target = last.port;
    await allReady([...a, ...b]);
    for (const [prefix, pods] of Object.entries({ a, b })) {
      const names = (await members(pods[0] as Daemon)).map(({ name }) => name);
      expect(names.toSorted()).toEqual([0, 1, 2].map((ordinal) => `${prefix}-${ordinal}`));
    }
    const ids = await Promise.all([...a, ...b].map(async (pod) => (await statusOf(pod)).clusterId));
    expect(new Set(ids).size).toBe(2);
  },
  120_000,
);

it('--join does not bring a second label into a cluster, also through a member without a label', async () => {
  const at = await site();
  const first = await at.start('first', '--cluster.label=team-a');
  const plain = await at.start('plain', '--join', first.addresses.peer);
  await allReady([plain]);

  for (const [name, member] of Object.entries({ direct: first, indirect: plain })) {
    const other = await at.start(name, '--cluster.label=team-b', '--join', member.addresses.peer);
    expect(await other.logged('join request rejected')).toMatch(/team-a.*same label/);
    expect(await other.get('/tocsin/v1/status')).toMatchObject({
      clusterId: '',
      clusterLabel: 'team-b',
      refusedPeers: [{ address: member.addresses.peer }],
    });
    expect(await (await fetch(other.url('/-/ready'))).text()).toContain('--cluster.label');
  }
  expect(await members(first)).toHaveLength(2);
}, 120_000);
