/** Monitors that are spread over three real members, one of which dies. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  leaderOf,
  Receiver,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../program.ts';

interface Status {
  readonly members: readonly string[];
  readonly problem: string | null;
  readonly lastPollAt: string | null;
  readonly failingSince: string | null;
}

async function statuses(daemon: Daemon): Promise<Readonly<Record<string, Status>>> {
  const items = (await daemon.getWhenReady('/tocsin/v1/monitors')) as readonly {
    readonly name: string;
    readonly status: Status;
  }[];
  return Object.fromEntries(items.map(({ name, status }) => [name, status]));
}

it('members share the monitors, show all results, and take over those of a killed leader', async () => {
  const polled = new Set<string>();
  const target = createServer(({ url = '' }, response) => {
    polled.add(url.slice(1));
    response.writeHead(url === '/broken' ? 502 : 200).end();
  });
  await once(target.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void target.close());
  const address = `127.0.0.1:${(target.address() as AddressInfo).port}`;
  const names = ['broken', ...Array.from({ length: 16 }, (_, i) => `web${i}`)];
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(
    folder,
    `
route: {receiver: team, group_by: ['...'], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
checks: [{name: Reached, series: 'db.up;member=*', above: 0}]
monitors:
  - {name: db, poll_from: all, tcp: {address: '${address}', interval: 1s}}
${names.map((name) => `  - {name: ${name}, poll_from: any, http: {url: 'http://u:hidden@${address}/${name}', interval: 1s}}`).join('\n')}
`,
  );
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const a = await member('a');
  const others = ['b', 'c'].map((name) => member(name, '--join', a.addresses.peer));
  const daemons = [a, ...(await Promise.all(others))];
  await together(daemons);

  const spread = async (daemon: Daemon): Promise<string> => {
    const all = await statuses(daemon);
    return [...new Set(names.map((name) => all[name]?.members.join('+') ?? ''))].sort().join(' ');
  };
  // At once, because the first answer of each member waits for a thread to start.
  await Promise.all(
    daemons.map(async (daemon) => {
      await until(async () => (await spread(daemon)) === 'a b c');
      await until(async () => (await statuses(daemon))['broken']?.problem === 'answered 502');
      await until(async () => (await statuses(daemon))['web0']?.lastPollAt !== null);
    }),
  );
  const series = () => receiver.notifications.map(({ alerts }) => alerts[0]?.labels['series']);
  await until(() => ['a', 'b', 'c'].every((name) => series().includes(`db.up;member=${name}`)));

  const leader = await leaderOf(daemons);
  const rest = ['a', 'b', 'c'].filter((_, i) => daemons[i] !== leader);
  const survivor = daemons.find((daemon) => daemon !== leader)!;
  await leader.kill('SIGKILL');
  await until(async () => (await spread(survivor)) === rest.join(' '));
  await until(async () => (await statuses(survivor))['db']?.members.join() === rest.join());
  polled.clear();
  await until(() => polled.size === names.length);
  // The target counts a poll before its result is in the log.
  await expect
    .poll(async () => (await statuses(survivor))['broken']?.failingSince)
    .toEqual(expect.any(String));
}, 300_000);
