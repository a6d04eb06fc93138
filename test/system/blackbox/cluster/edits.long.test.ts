/**
 * Three members with carbon data and a real Prometheus. Alerts of every source fire; then each definition is edited, gets
 * other labels and moves into the file, and the leader is killed. `TOCSIN_TEST_MAIN` names another build, such as an
 * installed package.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { leaderOf, Receiver, scratch, start, together, until, type Daemon } from '../program.ts';
import { PATIENCE_MS } from './site.ts';

/** The definitions at each stage: 0 as they begin, 1 with other conditions, 2 and 3 with other labels too. */
function definitionsAt(stage: number) {
  const above = stage === 0 ? 5 : 6;
  const own = {
    labels: { team: ['a', 'a', 'b', 'c'][stage] },
    routes: [{ receiver: 'own', continue: true }],
  };
  const host = stage < 2 ? 'host' : 'node';
  return {
    checks: [
      { name: 'Plain', series: '*.load', above, ...own },
      { name: 'Silent', series: 'a.beat', missing: `${3 + stage}s`, ...own },
      { name: 'Window', series: '*.load', value: `avg(series, ${3 + stage}s)`, above, ...own },
      { name: 'Levels', series: '*.load', above: { [`level${stage}`]: above, top: 50 }, ...own },
      {
        name: 'Ratio',
        series: { used: `<${host}>.load`, limit: `<${host}>.limit` },
        value: stage === 0 ? 'used / limit' : '10 * used/limit',
        above: stage === 0 ? 0.5 : 5,
        ...own,
      },
    ],
    heartbeats: [{ name: 'job', interval: `${3 + stage}s`, grace: '2s', ...own }],
  };
}

const rulesAt = (stage: number) =>
  `groups: [{name: g, rules: [{alert: Rule, expr: 'load > ${5 + stage}', for: 2s, labels: {stage: s${stage}}}]}]`;

const NAMES = [
  'Levels',
  'Plain',
  'Pushed',
  'Ratio',
  'Rule',
  'Silent',
  'TocsinShardDown',
  'Window',
  'job',
];

async function prometheusScraping(folder: string, load: () => number): Promise<string> {
  const target = createServer((_, response) => response.end(`load ${load()}\n`));
  await once(target.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => target.close().closeAllConnections());
  const targets = `['127.0.0.1:${(target.address() as AddressInfo).port}']`;
  await writeFile(
    `${folder}/prometheus.yml`,
    `global: {scrape_interval: 1s}\nscrape_configs: [{job_name: a, static_configs: [{targets: ${targets}}]}]`,
  );
  const address = `127.0.0.1:${await freePort()}`;
  const flags = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/tsdb`,
    `--web.listen-address=${address}`,
  ];
  const prometheus = spawn('prometheus', flags, { stdio: 'ignore' });
  onTestFinished(() => void prometheus.kill('SIGKILL'));
  return `http://${address}`;
}

// It needs Debian's Prometheus, which the long run fetches where it can.
it.skipIf(!hasTool('prometheus'))(
  'no receiver is told that all is clear before the data recovers, and each is told once then',
  { timeout: PATIENCE_MS },
  async () => {
    let isHealthy = false;
    const load = () => (isHealthy ? 0 : 9);
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const url = await prometheusScraping(folder, load);
    const config = `${folder}/tocsin.yml`;
    const writeFiles = async (stage: number, definitions = {}) => {
      const hooks = [{ url: receiver.url }];
      await writeFile(`${folder}/rules.yml`, rulesAt(stage));
      const file = {
        route: { receiver: 'team', group_by: ['...'], group_wait: '0s', group_interval: '1s' },
        receivers: ['team', 'own'].map((name) => ({ name, webhook_configs: hooks })),
        monitors: [
          { name: 'prom', prometheus: { url, rule_files: ['rules.yml'], interval: '1s' } },
        ],
        ...definitions,
      };
      await writeFile(config, JSON.stringify(file));
    };
    await writeFiles(0);
    const main = process.env['TOCSIN_TEST_MAIN'];
    const member = (name: string, ...flags: string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags, ...(main && { main }) });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    let members = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(members);
    const any = () => members.at(-1) as Daemon;

    /** Repeats a request until a member has committed it. */
    const request = (method: string, path: string, body?: unknown, headers = {}) =>
      until(async () => {
        const init = { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) };
        const answer = await fetch(any().url(path), init).catch(() => null);
        const text = await answer?.text();
        if (answer === null || answer.status === 503) return false;
        if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${text}`);
        return true;
      });
    const putAll = async (stage: number) => {
      for (const [kind, items] of Object.entries(definitionsAt(stage))) {
        for (const item of items) await request('PUT', `/tocsin/v1/${kind}/${item.name}`, item);
      }
    };
    const announce = () => {
      const terms = 'name=s1&signal=alive&cluster=c&periodMs=1000&refreshMs=1000&settleMs=1&of=s1';
      return request('POST', '/api/v2/alerts', [], { 'Tocsin-Sender': terms });
    };
    let isSending = true;
    onTestFinished(() => void (isSending = false));
    const sendUntilStopped = async () => {
      // oxlint-disable-next-line no-unmodified-loop-condition -- the test stops it
      while (isSending) {
        const lines = [
          `a.load ${load()} -1`,
          'a.limit 10 -1',
          ...(isHealthy ? ['a.beat 1 -1'] : []),
        ];
        await any()
          .carbon(`${lines.join('\n')}\n`)
          .catch(() => null);
        if (isHealthy) await Promise.all([request('POST', '/ping/job'), announce()]);
        await sleep(300);
      }
    };

    const alertsWith = (status: string) =>
      receiver.notifications
        .filter(({ headers }) => status === 'firing' || !headers['tocsin-possible-duplicate'])
        .flatMap((each) => each.alerts.map((alert) => ({ ...alert, to: each.receiver })))
        .filter((alert) => alert.status === status);
    const linesOf = (status: string) =>
      alertsWith(status).map(({ labels, to }) => `${to} ${JSON.stringify(labels)}`);
    const namesWith = (label = '', value?: string) =>
      new Set(
        alertsWith('firing')
          .filter(({ labels }) => labels[label] === value)
          .map(({ labels }) => labels['alertname']),
      );
    const settled = async (stage: number, team: string) => {
      await until(() => namesWith('team', team).size === 6);
      await until(() => namesWith('stage', `s${stage}`).size === 1);
      // Several ticks of every group, in which a false resolution would be sent.
      await sleep(4_000);
      expect(linesOf('resolved')).toEqual([]);
    };

    await putAll(0);
    await announce();
    const pushed = { labels: { alertname: 'Pushed' }, startsAt: new Date().toISOString() };
    await request('POST', '/api/v2/alerts', [{ ...pushed, endsAt: '2999-01-01T00:00:00Z' }]);
    const sending = sendUntilStopped();
    await expect.poll(() => namesWith()).toEqual(new Set(NAMES));

    for (const [stage, team] of [
      [1, 'a'],
      [2, 'b'],
    ] as const) {
      await putAll(stage);
      await writeFiles(stage);
      await request('POST', '/-/reload');
      await settled(stage, team);
    }

    const pages = new Set(linesOf('firing'));
    await writeFiles(2, definitionsAt(2));
    await request('POST', '/-/reload');
    await settled(2, 'b');
    expect(new Set(linesOf('firing'))).toEqual(pages);

    await writeFiles(3, definitionsAt(3));
    await request('POST', '/-/reload');
    const leader = await leaderOf(members);
    members = members.filter((each) => each !== leader);
    await leader.kill('SIGKILL');
    await settled(3, 'c');

    isHealthy = true;
    await request('POST', '/api/v2/alerts', [{ ...pushed, endsAt: new Date().toISOString() }]);
    const owed = [...new Set(linesOf('firing'))].toSorted();
    await expect.poll(() => linesOf('resolved').toSorted()).toEqual(owed);
    await sleep(3_000);
    expect(linesOf('resolved').toSorted()).toEqual(owed);
    isSending = false;
    await sending;
  },
);
