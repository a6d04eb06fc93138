/**
 * Lets the real build of a release handle some alerts, and packs what it has stored into `data/COMMIT.tar.gz`:
 *
 *     TOCSIN_RECORD_DATA=1 npm test -- test/released/data.test.ts
 *
 * That command records each release of `RELEASES` that has no archive yet. If the release stores a new kind of data,
 * first add that data here, and a check of it to `data.test.ts`.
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
import { archiveOf, PAGER, rowsOf, type Recorded } from './stored-data.ts';
import { push, silence } from './traffic.ts';
import { FIRING_WINDOWS, INTERVAL_MS, pointsAt, WINDOW_CHECKS } from './windows.ts';

const configOf = (v: number) => ({
  checks: [
    { name: 'Burning', series: 'burning', above: 90 },
    { name: 'Over', series: 'over', above: 90 },
    { name: 'HighLoad', series: 'load.h1?', above: 1_000 },
    ...(v >= 8 ? WINDOW_CHECKS.filter(({ name }) => v > 8 || !name.startsWith('Smoothed')) : []),
  ],
  ...(v >= 8 && {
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
  }),
  route: {
    receiver: 'team',
    group_by: ['alertname'],
    group_wait: '100ms',
    group_interval: '2s',
    routes:
      v >= 8
        ? [{ matchers: ['alertname =~ "Burning|Over"'], escalation: 'ops' }]
        : v === 1
          ? [{ matchers: ['alertname = Ballast'], receiver: 'nobody' }]
          : [],
  },
  receivers: [{ name: 'team', webhook_configs: PAGER }, ...(v === 1 ? [{ name: 'nobody' }] : [])],
});

/** With this retention, a segment of the log has only 256 KiB. */
const FLAGS = ['--retention', '8MB', '--external-url', 'http://tocsin.example.com'];

export async function recordData(main: string, release: string, v: number): Promise<void> {
  const [folder, pager] = [await scratch(), await Receiver.listen()];
  const config = await configFile(folder, JSON.stringify(configOf(v), null, 2));
  const dataDir = `${folder}/data`;
  await writeFile(`${folder}/pager.url`, pager.url);
  let node!: Daemon;
  const restart = async (...flags: readonly string[]): Promise<void> => {
    await node?.kill('SIGTERM');
    node = await start({
      main,
      config,
      dataDir,
      cwd: folder,
      flags: [...FLAGS.slice(v === 1 ? 2 : 0), ...flags],
    });
    await until(() => isReady(node));
  };
  const run = async (...args: readonly string[]): Promise<string> => {
    const { code, stderr, stdout } = await command(process.execPath, main, ...args);
    expect(code, stderr).toBe(0);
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
    await until(() => hasSent(name, 'firing', v >= 8 ? 'ben' : 'team'));
    if (v >= 8) await ask('alert', 'ack', `alertname=${name}`, '--author', 'ben');
  };

  // An incident that is over, and enough readings for two closed segments. After a start, a node compresses them.
  await restart();
  await pageAndAcknowledge('Over');
  await node.carbon('over 10 -1\n');
  await until(() => hasSent('Over', 'resolved'));
  const segments = async () =>
    (await readdir(`${dataDir}/log`)).filter((name) => /\.logz?$/.test(name));
  const readings: number[] = [];
  while (v === 1 ? readings.length < 20 : (await segments()).length < 3) {
    const values = Array.from({ length: 500 }, (_, host) => (host % 97) + randomInt(3));
    const body = values.map((value, host) => `load.h${host} ${value}`).join('\n');
    await node.getWhenReady('/tocsin/v1/observations', {
      method: 'POST',
      body:
        v === 1
          ? JSON.stringify({
              readings: values.map((value, host) => ({ series: `load.h${host}`, value })),
            })
          : body,
    });
    readings.push(values[7] as number);
  }
  if (v === 1) {
    const texts = (n: number) =>
      Object.fromEntries(
        Array.from({ length: 16 }, (_, i) => [`a${i}`, String(n).padEnd(4_000, 'x')]),
      );
    for (let n = 0; (await segments()).length < 2; n++)
      expect(await push(node, { alertname: 'Ballast' }, texts(n))).toBe(true);
    await node.post('/api/v2/alerts', [
      {
        labels: { alertname: 'Ballast' },
        startsAt: new Date(Date.now() - 1000),
        endsAt: new Date(),
      },
    ]);
  }
  await restart();
  await until(async () => (await segments()).filter((name) => name.endsWith('.log')).length === 1);
  const isBySeries = async (name: string) => (await readFile(`${dataDir}/log/${name}`))[8] === 2;
  if (v >= 13) await until(async () => isBySeries((await segments()).toSorted()[0] as string));

  // An acknowledged alert, a silenced alert, a definition, and checks with windows.
  await pageAndAcknowledge('Burning');
  const [silenceId = ''] = await silence(node, 'Muted');
  await push(node, { alertname: 'Muted' });
  if (v >= 8) {
    await node.define('checks/Defined', { series: '*.cpu', value: 'min(series, 10m)', above: 90 });
    await node.carbon('sick.limit 100 -1\n');
    while (
      ![...FIRING_WINDOWS.filter((name) => v > 8 || name !== 'Smoothed'), 'Defined'].every((name) =>
        hasSent(name),
      )
    ) {
      await sleep(INTERVAL_MS - (Date.now() % INTERVAL_MS));
      await node.carbon(pointsAt(Math.round(Date.now() / 1_000)));
    }
  }

  // The stop leaves a snapshot. All that follows is only in the log: an account, and a notification that fails.
  await sleep(INTERVAL_MS);
  await restart(...(v >= 12 ? ['--accounts'] : []));
  const account = v >= 12 ? await makeAdmin(node, ask, v) : undefined;
  pager.answers.push(...Array<number>(1_000).fill(503));
  const headers = account ? { authorization: `Bearer ${account.token}` } : {};
  const owed = [{ labels: { alertname: 'Owed' }, endsAt: new Date(Date.now() + 3_600_000) }];
  await fetch(node.url('/api/v2/alerts'), { method: 'POST', headers, body: JSON.stringify(owed) });
  await until(() => hasSent('Owed'));
  if (v > 1) await ask('backup', `${folder}/backup`);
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
  const files = ['tocsin.yml', 'recorded.json', 'data', ...(v > 1 ? ['backup'] : [])];
  expect(
    await command('tar', '--numeric-owner', '-czf', archiveOf(release), '-C', folder, ...files),
  ).toMatchObject({ code: 0 });
}

async function makeAdmin(
  node: Daemon,
  ask: (...args: readonly string[]) => Promise<string>,
  v: number,
): Promise<NonNullable<Recorded['account']>> {
  const password = v === 12 ? 'passwordpassword' : 'the night is long and quiet';
  const secret = (await ask('invite', 'ana', '--role=admin')).trim().split('/').at(-1);
  const answer = await node.post('/tocsin/v1/invitations/redeem', { secret, password });
  expect(answer.ok).toBe(true);
  const cookie = answer.headers.getSetCookie()[0]?.split(';')[0] ?? '';
  const token = (await ask('token', 'add', 'tests', '--scope=admin')).trim();
  return { password, cookie, token };
}
