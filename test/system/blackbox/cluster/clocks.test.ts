/**
 * Wall clocks of real processes that step; libfaketime changes the time that the kernel returns.
 */

import { describe, expect, test } from 'vitest';
import { Leaping } from '../../../support/leaping-clock.ts';
import { thorough } from '../../../support/thorough.ts';
import { hasTool } from '../../../support/tools.ts';
import { configFile, Receiver, scratch, start, together, until, type Daemon } from '../program.ts';

const CONFIG = (url: string): string => `
route: {receiver: team, group_by: [alertname], group_wait: 100ms, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
checks: [{name: Hi, series: 'p.*', above: 90, for: 4s}]
`;
const HOUR_S = 3_600;
const PATIENCE_MS = 120_000;

const isThere = hasTool('faketime');

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** By the clock of this process, which is right. */
function fromNow(ms: number): string {
  return new Date(Date.now() + ms).toISOString();
}

async function push(daemon: Daemon, alertname: string, forMs: number): Promise<void> {
  const alert = { labels: { alertname }, startsAt: fromNow(0), endsAt: fromNow(forMs) };
  expect((await daemon.post('/api/v2/alerts', [alert])).status).toBe(200);
}

async function silence(daemon: Daemon, alertname: string, forMs: number): Promise<void> {
  const answer = await daemon.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: alertname, isRegex: false }],
    startsAt: fromNow(0),
    endsAt: fromNow(forMs),
    createdBy: 'test',
    comment: '',
  });
  expect(answer.status).toBe(200);
}

async function listed(daemon: Daemon): Promise<readonly string[]> {
  const alerts = (await daemon.getWhenReady('/api/v2/alerts')) as readonly {
    labels: { alertname: string };
    status: { state: string };
  }[];
  return alerts.map(({ labels, status }) => `${labels.alertname} ${status.state}`).sort();
}

function namesOf({ notifications }: Receiver): readonly string[] {
  return notifications.flatMap(({ alerts }) =>
    alerts.map(({ labels, status }) => `${labels['alertname']} ${status}`),
  );
}

async function nowOf(daemon: Daemon): Promise<number> {
  const { now } = (await daemon.getWhenReady('/tocsin/v1/explain?alert=alertname%3D%22x%22')) as {
    now: string;
  };
  return Date.parse(now);
}

/** By how much the time of a node is outside of the time that the request for it took. */
async function wrongByMs(daemon: Daemon): Promise<number> {
  const askedAt = Date.now();
  const now = await nowOf(daemon);
  return Math.max(0, askedAt - now, now - Date.now());
}

async function alone(): Promise<{ clock: Leaping; daemon: Daemon; receiver: Receiver }> {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, CONFIG(receiver.url));
  const clock = new Leaping(folder, 'n1');
  const daemon = await start({ config, dataDir: `${folder}/data`, env: await clock.env() });
  return { clock, daemon, receiver };
}

describe.skipIf(!isThere)('without libfaketime no clock can step here', () => {
  test.for(thorough([HOUR_S, -HOUR_S, 30, -30], [HOUR_S]))(
    'a single node whose clock steps by %i s for two seconds notifies, mutes and lists the same',
    { timeout: PATIENCE_MS },
    async (seconds) => {
      const { clock, daemon, receiver } = await alone();
      await push(daemon, 'Before', 60_000);
      await until(() => receiver.notifications.length === 1);
      const breachedAtMs = performance.now();
      await daemon.carbon('p.a 95\n');
      const notifiedAfterMs = until(() => namesOf(receiver).includes('Hi firing')).then(
        () => performance.now() - breachedAtMs,
      );
      await sleep(500);
      clock.leap(seconds);
      await silence(daemon, 'Muted', 60_000);
      await push(daemon, 'Meanwhile', 60_000);
      await push(daemon, 'Muted', 60_000);
      await Promise.all([
        sleep(2_000),
        until(() => namesOf(receiver).includes('Meanwhile firing')),
      ]);
      expect(await wrongByMs(daemon)).toBeLessThan(1_000);
      clock.leap(0);
      // A lower limit, which a busy machine cannot break: `for`, less what log time may differ.
      expect(await notifiedAfterMs).toBeGreaterThan(3_500);
      expect(namesOf(receiver).toSorted()).toEqual([
        'Before firing',
        'Hi firing',
        'Meanwhile firing',
      ]);
      expect(await listed(daemon)).toEqual([
        'Before active',
        'Hi active',
        'Meanwhile active',
        'Muted suppressed',
      ]);
      expect(await wrongByMs(daemon)).toBeLessThan(1_000);
    },
  );

  test(
    'a single node whose clock was set permanently accepts it after SIGUSR2, and nothing becomes due by that',
    { timeout: PATIENCE_MS },
    async () => {
      const { clock, daemon, receiver } = await alone();
      await push(daemon, 'Before', 600_000);
      await silence(daemon, 'Muted', 600_000);
      await push(daemon, 'Muted', 600_000);
      await until(() => receiver.notifications.length === 1);
      clock.leap(HOUR_S);
      await sleep(1_000);
      expect(await wrongByMs(daemon)).toBeLessThan(1_000);
      daemon.process.kill('SIGUSR2');
      await until(async () => (await nowOf(daemon)) - Date.now() > (HOUR_S - 10) * 1_000);
      await sleep(2_000);
      expect(await listed(daemon)).toEqual(['Before active', 'Muted suppressed']);
      expect(namesOf(receiver)).toEqual(['Before firing']);
      expect(daemon.log.join('\n')).toContain('log time set forward');
    },
  );

  test.for(thorough([HOUR_S, -HOUR_S], []))(
    'a leader of three whose clock steps by %i s transfers leadership and logs why; receivers and clients see no difference',
    { timeout: PATIENCE_MS },
    async (seconds) => {
      const folder = await scratch();
      const receiver = await Receiver.listen();
      const config = await configFile(folder, CONFIG(receiver.url));
      const clock = new Leaping(folder, 'n1');
      const options = (name: string) => ({ config, dataDir: `${folder}/${name}`, name });
      const n1 = await start({ ...options('n1'), env: await clock.env() });
      const joining = ['--join', n1.addresses.peer];
      const n2 = await start({ ...options('n2'), flags: joining });
      const n3 = await start({ ...options('n3'), flags: joining });
      await together([n1, n2, n3]);
      expect((await fetch(n1.url('/-/leader'))).status).toBe(200);

      clock.leap(seconds);
      await push(n1, 'Meanwhile', 60_000);
      await until(() => n1.log.join('').includes('clock differs from those of most members'));
      await until(async () => (await (await fetch(n1.url('/-/leader'))).text()).trim() !== 'n1');
      await silence(n1, 'Muted', 60_000);
      await push(n1, 'Muted', 60_000);
      await until(() => namesOf(receiver).includes('Meanwhile firing'));
      await sleep(1_000);

      for (const daemon of [n1, n2, n3]) {
        await until(async () => (await listed(daemon)).length === 2);
        expect(await listed(daemon)).toEqual(['Meanwhile active', 'Muted suppressed']);
        expect(await wrongByMs(daemon)).toBeLessThan(1_000);
      }
      // The transfer may interrupt the attempt; the successor then repeats it, and marks that.
      expect(new Set(namesOf(receiver))).toEqual(new Set(['Meanwhile firing']));
      const unmarked = receiver.notifications.filter(
        ({ headers }) => headers['tocsin-possible-duplicate'] !== '1',
      );
      expect(unmarked.length).toBeLessThanOrEqual(1);
      expect(receiver.notifications.length).toBeLessThanOrEqual(2);
    },
  );
});
