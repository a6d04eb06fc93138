/**
 * 300 hosts behind the real relay, with the files and steps of docs/guides/scaling.md: two shards become three and
 * two again, a leader is killed, and a whole shard dies.
 */

import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { senderOf } from '../../../../src/commands/input/senders.ts';
import { freePorts } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { leaderOf, Receiver, together, until, type Daemon } from '../program.ts';
import { fileOfPage, send, startRelay, startWith, written } from './sharded.ts';

const HOSTS = Array.from({ length: 300 }, (_, n) => `servers.web${n}.cpu`);
const HOT = HOSTS.filter((_, n) => n % 3 === 0);
const RECOVERING = HOT.filter((_, n) => n % 2 === 0);
const LASTING = HOT.filter((name) => !RECOVERING.includes(name));
/** They die before the first move. */
const DEAD = HOSTS.filter((_, n) => n % 30 === 1);
/** Longer than `missing`, and than a forwarded alert lives without a refresh. */
const QUIET_MS = 45_000;

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly generatorURL: string;
  readonly status: { readonly inhibitedBy: readonly string[] };
}

it.skipIf(!hasTool('carbon-c-relay'))(
  'shards notify as one cluster through moves and failures',
  { timeout: 900_000 },
  async () => {
    const { alerts, inbox, move, readings, shards } = await deploy();
    const pages = (name: string) =>
      inbox.notifications.filter(({ groupLabels }) => groupLabels['alertname'] === name);
    const told = (status: string): string[] => {
      const all = pages('HighCpu').flatMap((page) => page.alerts);
      const named = all.filter((alert) => alert.status === status);
      return [...new Set(named.map(({ labels }) => labels['series'] ?? ''))].toSorted();
    };
    const senders = async (): Promise<string> => {
      const urls = (await alerts('HighCpu')).map(({ generatorURL }) => generatorURL);
      return [...new Set(urls.map((url) => senderOf(url) ?? ''))].toSorted().join();
    };

    for (const name of HOT) readings[name] = 97;
    await until(() => pages('HighCpu').length > 0);
    expect(told('firing')).toEqual(HOT.toSorted());
    expect(await senders()).toBe('a,b');

    for (const name of DEAD) delete readings[name];
    await until(() => pages('HostSilent').at(-1)?.alerts.length === DEAD.length);
    const silent = pages('HostSilent');

    // A leader dies right after the move, while half of the hosts recover.
    const leader = await leaderOf(shards.a);
    await move(['a', 'b', 'c'], async () => {
      for (const name of RECOVERING) readings[name] = 10;
      await leader.kill('SIGKILL');
      shards.a = shards.a.filter((member) => member !== leader);
    });
    await until(() => told('resolved').length >= RECOVERING.length);
    await sleep(QUIET_MS);
    expect(told('resolved')).toEqual(RECOVERING.toSorted());
    expect(await senders()).toBe('a,b,c');
    const reasons = pages('HighCpu').map((page) => page.notification_reason);
    expect(reasons.filter((reason) => !reason.includes('resolved'))).toHaveLength(1);

    const count = inbox.notifications.length;
    await move(['a', 'b']);
    await until(async () => (await senders()) === 'a,b');
    await shards.c[0]?.kill('SIGTERM');
    await sleep(QUIET_MS);
    expect(inbox.notifications).toHaveLength(count);

    readings['network.up'] = 0;
    const inhibited = async (): Promise<number> =>
      (await alerts('HighCpu')).filter(({ status }) => status.inhibitedBy.length > 0).length;
    await until(async () => (await inhibited()) === LASTING.length);
    readings['network.up'] = 1;
    await until(async () => (await inhibited()) === 0);

    await shards.b[0]?.kill('SIGKILL');
    await until(() => pages('TocsinShardDown').length > 0);
    await sleep(QUIET_MS);
    expect(pages('TocsinShardDown')).toMatchObject([{ alerts: [{ labels: { shard: 'b' } }] }]);
    const firing = (await alerts('HighCpu')).map(({ labels }) => labels['series'] ?? '');
    expect(firing.toSorted()).toEqual(LASTING.toSorted());
    expect(told('resolved')).toEqual(RECOVERING.toSorted());
    expect([...pages('HostSilent'), ...pages('NetworkSilent')]).toEqual(silent);
    const missed = (await alerts('HostSilent')).map(({ labels }) => labels['series'] ?? '');
    expect(missed.toSorted()).toEqual(DEAD.toSorted());
  },
);

/** Shard a has three members behind a second relay, and c is on standby. Each series has a reading a second. */
async function deploy() {
  const inbox = await Receiver.listen();
  const routes = await fileOfPage('notifier.yml', {
    'http://127.0.0.1:9095/': inbox.url,
    'group_wait: 30s, group_interval: 5m': 'group_wait: 15s, group_interval: 2s',
  });
  const notifier = await startWith(await written(routes), 'notifier');
  const shardFile = (name: string, of: readonly string[]): Promise<string> =>
    fileOfPage('a.yml', {
      'name: a, of: [a, b]': `name: ${name}, of: [${of.join()}], standby: ${!of.includes(name)}`,
      '{receiver: notifier}': '{receiver: notifier, group_interval: 2s}',
      '127.0.0.1:9093': notifier.addresses.http,
      'for: 1m': 'for: 10s',
      'missing: 5m': 'missing: 20s',
    });
  const file = async (name: string): Promise<string> => written(await shardFile(name, ['a', 'b']));
  const files = { a: await file('a'), b: await file('b'), c: await file('c') };

  const [port = 0, portOfA = 0] = await freePorts(2);
  const first = await startWith(files.a, 'a1');
  const join = (name: string) => startWith(files.a, name, '--join', first.addresses.peer);
  const shards = {
    a: [first, await join('a2'), await join('a3')],
    b: [await startWith(files.b, 'b')],
    c: [await startWith(files.c, 'c')],
  };
  const carbon = (members: readonly Daemon[], n = 0): string => members[n]?.addresses.carbon ?? '';
  const members = await fileOfPage('relay-a.conf', {
    ':2103 ': `:${portOfA} `,
    ...Object.fromEntries(
      [0, 1, 2].map((n) => [`a${n + 1}.example.com:2003`, carbon(shards.a, n)]),
    ),
  });
  await startRelay(await written(members), portOfA);
  const relayFile = (of: readonly string[]): Promise<string> =>
    fileOfPage('relay.conf', {
      ':2003 ': `:${port} `,
      ':2103=a': `:${portOfA}=a`,
      '127.0.0.1:2203=b': `${carbon(shards.b)}=b ${of.includes('c') ? `${carbon(shards.c)}=c` : ''}`,
    });
  const relayPath = await written(await relayFile(['a', 'b']));
  const relay = await startRelay(relayPath, port);

  const readings = Object.fromEntries([...HOSTS, 'network.up'].map((name) => [name, 1]));
  const timer = setInterval(() => void send(port, readings), 1_000);
  onTestFinished(() => clearInterval(timer));
  await together(shards.a);

  const move = async (of: readonly string[], meanwhile?: () => Promise<void>): Promise<void> => {
    for (const name of ['c', 'b', 'a'] as const) {
      await writeFile(files[name], await shardFile(name, of));
      await until(async () => (await (await leaderOf(shards[name])).post('/-/reload', {})).ok);
    }
    await meanwhile?.();
    await writeFile(relayPath, await relayFile(of));
    relay.kill('SIGHUP');
  };
  const alerts = async (name: string): Promise<readonly Alert[]> =>
    (await notifier.getWhenReady(`/api/v2/alerts?filter=alertname%3D${name}`)) as Alert[];
  return { alerts, inbox, move, readings, shards };
}
