/**
 * Lets the real build of the last release handle some alerts, and packs what it has stored into `data/COMMIT.tar.gz`:
 *
 *     TOCSIN_RECORD_DATA=1 npm test -- test/released/data.test.ts
 *
 * If that release stores a new kind of data, first add such data here, and a check of that data to `data.test.ts`.
 */

import { randomInt } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import {
  command,
  configFile,
  isReady,
  Receiver,
  scratch,
  start,
  until,
  type Daemon,
} from '../system/blackbox/program.ts';
import { PAGER, rowsOf, type Recorded } from './stored-data.ts';
import { push, silence } from './traffic.ts';
import { FIRING_WINDOWS, INTERVAL_MS, pointsAt, WINDOW_CHECKS } from './windows.ts';

const CONFIG = {
  checks: [
    { name: 'Burning', series: 'burning', above: 90 },
    { name: 'Over', series: 'over', above: 90 },
    { name: 'HighLoad', series: 'load.h1?', above: 1_000 },
    ...WINDOW_CHECKS,
  ],
  people: ['ana', 'ben', 'cem'].map((name) => ({ name, webhook_configs: PAGER })),
  escalations: [
    {
      name: 'ops',
      steps: [
        { notify: ['ana'], wait: '2s' },
        { notify: ['ben'], wait: '1m' },
        { notify: ['cem'], wait: '1h' },
      ],
    },
  ],
  route: {
    receiver: 'team',
    group_by: ['alertname'],
    group_wait: '100ms',
    group_interval: '2s',
    routes: [{ matchers: ['alertname =~ "Burning|Over"'], escalation: 'ops' }],
  },
  receivers: [{ name: 'team', webhook_configs: PAGER }],
};

/** With this value of `--retention`, a segment of the log has only 256 KiB. */
const FLAGS = ['--retention', '8MB', '--external-url', 'http://tocsin.example.com'];

export async function recordData(main: string, archive: string): Promise<void> {
  const folder = await scratch();
  const pager = await Receiver.listen();
  const config = await configFile(folder, JSON.stringify(CONFIG, null, 2));
  const dataDir = `${folder}/data`;
  await writeFile(`${folder}/pager.url`, pager.url);
  let node!: Daemon;
  const restart = async (...flags: readonly string[]): Promise<void> => {
    await node?.kill('SIGTERM');
    node = await start({ main, config, dataDir, cwd: folder, flags: [...FLAGS, ...flags] });
    await until(() => isReady(node));
  };
  const run = async (...args: readonly string[]): Promise<string> => {
    const { code, stderr, stdout } = await command(process.execPath, main, ...args);
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  const ask = (...args: readonly string[]) =>
    run(...args, '--url', node.url(''), '--timeout', '1m');
  const hasSent = (name: string, status = 'firing', to?: string): boolean =>
    pager.notifications.some(
      (each) =>
        each.groupLabels['alertname'] === name &&
        each.status === status &&
        (to ?? each.receiver) === each.receiver,
    );
  const pageAndAcknowledge = async (name: string): Promise<void> => {
    await node.carbon(`${name.toLowerCase()} 99 -1\n`);
    await until(() => hasSent(name, 'firing', 'ben'));
    await ask('alert', 'ack', `alertname=${name}`, '--author', 'ben');
  };

  // An incident that is over, and enough readings for two closed segments. After a start, a node compresses them,
  // and then packs them by series.
  await restart();
  await pageAndAcknowledge('Over');
  await node.carbon('over 10 -1\n');
  await until(() => hasSent('Over', 'resolved'));
  const segments = async () =>
    (await readdir(`${dataDir}/log`)).filter((name) => /\.logz?$/.test(name));
  const readings: number[] = [];
  while ((await segments()).length < 3) {
    const values = Array.from({ length: 500 }, (_, host) => (host % 97) + randomInt(3));
    const body = values.map((value, host) => `load.h${host} ${value}`).join('\n');
    await node.getWhenReady('/tocsin/v1/observations', { method: 'POST', body });
    readings.push(values[7] as number);
  }
  await restart();
  await until(async () => (await segments()).filter((name) => name.endsWith('.log')).length === 1);
  // Byte 8 of a segment is its format version.
  const isBySeries = async (name: string) => (await readFile(`${dataDir}/log/${name}`))[8] === 2;
  await until(async () => isBySeries((await segments()).toSorted()[0] as string));

  // An acknowledged alert, a silenced alert, a definition, and checks with windows.
  await pageAndAcknowledge('Burning');
  const [silenceId = ''] = await silence(node, 'Muted');
  await push(node, { alertname: 'Muted' });
  await node.define('checks/Defined', { series: '*.cpu', value: 'min(series, 10m)', above: 90 });
  await node.carbon('sick.limit 100 -1\n');
  while (![...FIRING_WINDOWS, 'Defined'].every((name) => hasSent(name))) {
    await sleep(INTERVAL_MS - (Date.now() % INTERVAL_MS));
    await node.carbon(pointsAt(Math.round(Date.now() / 1_000)));
  }

  // The stop leaves a snapshot. All that follows is only in the log: an account, and a notification that fails.
  await sleep(INTERVAL_MS);
  await restart('--accounts');
  const account = await makeAdmin(node, ask);
  pager.answers.push(...Array<number>(1_000).fill(503));
  const headers = { authorization: `Bearer ${account.token}` };
  const owed = [{ labels: { alertname: 'Owed' }, endsAt: new Date(Date.now() + 3_600_000) }];
  await fetch(node.url('/api/v2/alerts'), { method: 'POST', headers, body: JSON.stringify(owed) });
  await until(() => hasSent('Owed'));
  await ask('backup', `${folder}/backup`);
  const alerts = (await node.getWhenReady('/api/v2/alerts', { headers })) as {
    labels: { alertname: string };
  }[];
  await node.kill('SIGKILL');

  const recorded: Recorded = {
    endedAt: Date.now(),
    snapshots: rowsOf(await run('snapshot', 'ls', dataDir, '-o', 'jsonl')).map(
      ({ index, root }) => ({ index, root }),
    ),
    timeline: await run('replay', dataDir, '-o', 'jsonl'),
    firing: alerts.map(({ labels }) => labels.alertname).toSorted(),
    silence: silenceId,
    readings,
    account,
  };
  await writeFile(`${folder}/recorded.json`, JSON.stringify(recorded));
  const files = ['tocsin.yml', 'recorded.json', 'data', 'backup'];
  expect(
    await command('tar', '--numeric-owner', '-czf', archive, '-C', folder, ...files),
  ).toMatchObject({ code: 0 });
}

async function makeAdmin(
  node: Daemon,
  ask: (...args: readonly string[]) => Promise<string>,
): Promise<NonNullable<Recorded['account']>> {
  const password = 'the night is long and quiet';
  const secret = (await ask('invite', 'ana', '--role=admin')).trim().split('/').at(-1);
  const answer = await node.post('/tocsin/v1/invitations/redeem', { secret, password });
  expect(answer.ok).toBe(true);
  const cookie = answer.headers.getSetCookie()[0]?.split(';')[0] ?? '';
  const token = (await ask('token', 'add', 'tests', '--scope=admin')).trim();
  return { password, cookie, token };
}
