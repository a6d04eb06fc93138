/**
 * The main function with real processes: observe, decide, notify, recover after `kill -9`, replay.
 */

import { expect, it } from 'vitest';
import { longIt } from '../../support/long.ts';
import { expectProvenHistory } from './history/proof.ts';
import { inProcess } from './in-process.ts';
import { configFile, Receiver, scratch, start, until, type Daemon } from './program.ts';

function cpuConfig(url: string): string {
  return `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
checks:
  - {name: HighCpu, series: 'servers.*.cpu.user', above: 90, for: 2s, severity: critical,
     annotations: {summary: 'CPU of {{ $labels.series }} is {{ $value }}'}}
`;
}

async function ready(daemon: Daemon): Promise<void> {
  await until(async () => (await fetch(daemon.url('/-/ready'))).status === 200);
}

it('a carbon line that breaches a check causes one notification, and its recovery another one', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, cpuConfig(receiver.url));
  const daemon = await start({ config, dataDir: `${folder}/data` });

  await daemon.carbon('servers.a.cpu.user 99\n');
  await until(() => receiver.notifications.length === 1);
  await daemon.carbon('servers.a.cpu.user 20\n');
  await until(() => receiver.notifications.length === 2);
  await daemon.kill('SIGTERM');

  const [firing, resolved] = receiver.notifications;
  expect(firing?.alerts).toMatchObject([
    {
      status: 'firing',
      labels: { alertname: 'HighCpu', severity: 'critical', series: 'servers.a.cpu.user' },
      annotations: { summary: 'CPU of servers.a.cpu.user is 99' },
    },
  ]);
  expect(firing?.notification_reason).toBe('first notification');
  expect(resolved?.alerts).toMatchObject([{ status: 'resolved' }]);
  expect(resolved?.notification_reason).toBe('all alerts resolved');
  expect(receiver.notifications).toHaveLength(2);
});

it('killed between firing and resolving: the notification is not repeated, and the recovery is notified', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, cpuConfig(receiver.url));
  const before = await start({ config, dataDir: `${folder}/data` });
  await before.carbon('servers.a.cpu.user 99\n');
  await until(() => receiver.notifications.length === 1);
  // The next process repeats a notification whose outcome is not committed.
  await until(async () => {
    const delivered = await before.get('/tocsin/v1/notifications?status=delivered');
    return (delivered as readonly object[]).length === 1;
  });

  await before.kill('SIGKILL');
  const after = await start({ config, dataDir: `${folder}/data` });
  await ready(after);
  await after.carbon('servers.a.cpu.user 20\n');
  await until(() => receiver.notifications.length === 2);

  expect(receiver.notifications.map((notification) => notification.status)).toEqual([
    'firing',
    'resolved',
  ]);
});

longIt(
  'killed while `for` runs: the five minutes are not counted from the start again',
  async () => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(folder, cpuConfig(receiver.url));
    const before = await start({ config, dataDir: `${folder}/data` });
    await before.carbon('servers.a.cpu.user 99\n');
    await until(() => knowsCpu(before));

    await before.kill('SIGKILL');
    await start({ config, dataDir: `${folder}/data` });
    await until(() => receiver.notifications.length > 0);

    const { stdout } = await inProcess('replay', `${folder}/data`, '-o', 'jsonl');
    const events = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { what: string; at: string; leaderlessMs?: number });
    const times = (kind: string): readonly number[] =>
      events.filter(({ what }) => what === kind).map(({ at }) => Date.parse(at));
    expect([times('breach').length, times('firing').length]).toEqual([1, 1]);
    const waitedMs = Math.max(...times('firing')) - Math.max(...times('breach'));
    expect(waitedMs).toBeGreaterThanOrEqual(2_000);
    // The time without a process does not count, nor that in which it was paused. The log has both.
    const absentMs = events.reduce((sum, { leaderlessMs = 0 }) => sum + leaderlessMs, 0);
    expect(waitedMs - absentMs).toBeLessThan(4_000);
  },
);

it('50 alerts answered 200, kill -9, restart: all 50 are there, and a replay and the snapshot have them', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, cpuConfig(receiver.url));
  const before = await start({ config, dataDir: `${folder}/data` });
  await ready(before);
  const names = Array.from({ length: 50 }, (_, i) => `Alert${i}`);
  const answers = await Promise.all(
    names.map((alertname) => before.post('/api/v2/alerts', [{ labels: { alertname } }])),
  );
  expect(answers.map((answer) => answer.status)).toEqual(names.map(() => 200));

  await before.kill('SIGKILL');
  const after = await start({ config, dataDir: `${folder}/data` });
  const alerts = (await after.get('/api/v2/alerts')) as { labels: { alertname: string } }[];
  expect(alerts.map(({ labels }) => labels.alertname).sort()).toEqual([...names].sort());
  await ready(after);
  await after.kill('SIGTERM');

  await expectProvenHistory(`${folder}/data`, names);
});

it('the receiver is down: the notification is retried with the same key until it is accepted', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  receiver.answers.push(503, 503);
  const config = await configFile(
    folder,
    cpuConfig(receiver.url).replace('group_interval: 1s', 'group_interval: 1m'),
  );
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await daemon.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  await until(() => receiver.notifications.length === 3);

  const keys = receiver.notifications.map(
    (notification) => notification.headers['idempotency-key'],
  );
  expect(new Set(keys).size).toBe(1);
  await until(async () => (await deliveredBy(daemon)) === 1);
});

/**
 * Whether the breach is committed: the API explains only committed state, which survives a crash.
 */
async function knowsCpu(daemon: Daemon): Promise<boolean> {
  const answer = await daemon.get('/tocsin/v1/explain?alert=alertname%3DHighCpu');
  const { alerts, pending } = answer as { alerts: object[]; pending: object[] };
  return alerts.length + pending.length > 0;
}

async function deliveredBy(daemon: Daemon): Promise<number> {
  const metrics = await (await fetch(daemon.url('/metrics'))).text();
  const line =
    /tocsin_notifications_total\{integration="webhook",outcome="delivered"[^}]*\} (\d+)/.exec(
      metrics,
    );
  return Number(line?.[1] ?? 0);
}
