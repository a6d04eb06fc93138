/** A real process is stopped and continued while a breach is pending. */

import { expect, it } from 'vitest';
import { configFile, Receiver, scratch, start, until, type Daemon } from '../program.ts';

const CONFIG = (url: string): string => `
route: {receiver: team, group_wait: 200ms, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
checks: [{name: Hi, series: 'p.*', above: 90, for: 5s}]
`;

/** Longer than `for`, and than the ten seconds from which a gap counts as a long one. */
const STOP_MS = 11_000;

async function pending(): Promise<{ daemon: Daemon; receiver: Receiver }> {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, CONFIG(receiver.url));
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await daemon.carbon('p.a 95\n');
  await until(async () => (await statusPage(daemon)).includes('p.a'));
  await sleep(1_000);
  return { daemon, receiver };
}

async function statusPage(daemon: Daemon): Promise<string> {
  return (await fetch(daemon.url('/status'))).text();
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

it('a breach before a stop of eleven seconds that has ended after it causes no notification', async () => {
  const { daemon, receiver } = await pending();
  daemon.process.kill('SIGSTOP');
  await sleep(STOP_MS);
  daemon.process.kill('SIGCONT');
  await sleep(400);
  await daemon.carbon('p.a 5\n');
  await until(async () => !(await statusPage(daemon)).includes('p.a'));
  await sleep(6_000);
  expect(receiver.notifications).toEqual([]);
});

it('a breach that still holds after the stop causes a notification after the rest of `for`', async () => {
  const { daemon, receiver } = await pending();
  daemon.process.kill('SIGSTOP');
  await sleep(STOP_MS);
  daemon.process.kill('SIGCONT');
  // A reading that is acknowledged shows that the process listens again; nothing was due before it.
  await daemon.post('/tocsin/v1/observations', { series: 'p.b', value: 1 });
  expect(receiver.notifications).toEqual([]);
  await until(() => receiver.notifications.length === 1);
  expect(receiver.notifications[0]?.alerts).toMatchObject([{ labels: { series: 'p.a' } }]);
});
