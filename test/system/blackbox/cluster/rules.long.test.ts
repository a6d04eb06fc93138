/** Three real processes evaluate a Prometheus rule, and the leader is killed while its alert is pending or its rule is edited. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { RulesAnswer } from '../../../../src/io/service/api/rules.ts';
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

const RULES = 'groups: [{name: hosts, rules: [{alert: Down, expr: up == 0, for: 30s}]}]';

async function ruleOn(daemon: Daemon) {
  const { data } = (await daemon.getWhenReady('/tocsin/v1/rules')) as RulesAnswer;
  return data.groups[0]?.rules[0];
}

async function prometheus(reply: (response: ServerResponse) => void): Promise<string> {
  const server = createServer((_, response) => reply(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function answer(response: ServerResponse, result: readonly object[]): void {
  response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
}

async function threeMembers(config: string, folder: string) {
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const first = await member('n1');
  const all = [
    first,
    await member('n2', '--join', first.addresses.peer),
    await member('n3', '--join', first.addresses.peer),
  ] as const;
  await together(all);
  return all;
}

it(
  'a rule with for: 30s fires on time although the leader is killed after 20s',
  { timeout: 180_000 },
  async () => {
    let result: readonly object[] = [];
    const url = await prometheus((response) => answer(response, result));
    const folder = await scratch();
    const receiver = await Receiver.listen();
    await writeFile(`${folder}/rules.yml`, RULES);
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
monitors: [{name: prom, prometheus: {url: '${url}', rule_files: [rules.yml], interval: 10s}}]`,
    );
    const all = await threeMembers(config, folder);
    const [first] = all;

    result = [{ metric: { __name__: 'up', instance: 'a' }, value: [0, '0'] }];
    await until(async () => (await ruleOn(first))?.state === 'pending');
    const activeAt = Date.parse((await ruleOn(first))?.alerts[0]?.activeAt ?? '');
    await until(
      async () => Date.parse((await ruleOn(first))?.lastEvaluation ?? '') >= activeAt + 20_000,
    );
    const leader = await leaderOf(all);
    await leader.kill('SIGKILL');

    await until(() => receiver.notifications.length > 0);
    expect(receiver.notifications[0]?.alerts).toMatchObject([
      {
        labels: { alertname: 'Down', instance: 'a' },
        startsAt: new Date(activeAt + 30_000).toISOString(),
      },
    ]);
    for (const survivor of all.filter((each) => each !== leader)) {
      await until(async () => (await ruleOn(survivor))?.state === 'firing');
      expect((await ruleOn(survivor))?.alerts).toMatchObject([
        { activeAt: new Date(activeAt).toISOString() },
      ]);
    }
  },
);

it(
  'an edit, a failover, and replicas that are empty or hang send no recovery',
  { timeout: 180_000 },
  async () => {
    let result: readonly object[] = [{ metric: { instance: 'a' }, value: [0, '0'] }];
    const urls = [
      await prometheus(() => undefined),
      await prometheus((response) => answer(response, [])),
      await prometheus((response) => answer(response, result)),
    ];
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const write = async (group: string, rule: string, url: readonly string[]): Promise<string> => {
      await writeFile(
        `${folder}/rules.yml`,
        `groups: [{name: ${group}, rules: [{expr: up == 0, ${rule}}]}]`,
      );
      return configFile(
        folder,
        `route: {receiver: team, group_by: ['...'], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
monitors:
- {name: prom, poll_from: any, prometheus: {url: ${JSON.stringify(url)}, rule_files: [rules.yml], interval: 2s}}`,
      );
    };
    const all = await threeMembers(await write('hosts', 'alert: Down', urls), folder);
    const ledger = () => [
      ...new Set(
        receiver.notifications.map(
          ({ groupLabels, status }) => `${status} ${groupLabels['alertname']}`,
        ),
      ),
    ];
    await expect.poll(ledger).toEqual(['firing Down']);

    await write('nodes', 'alert: Dead, for: 1h, labels: {team: db}', urls.toReversed());
    const leader = await leaderOf(all);
    expect((await fetch(leader.url('/-/reload'), { method: 'POST' })).status).toBe(200);
    await leader.kill('SIGKILL');
    const survivor = all[leader === all[0] ? 1 : 0];
    const evaluations = new Set<string | undefined>();
    await until(async () => evaluations.add((await ruleOn(survivor))?.lastEvaluation).size > 7);
    expect(ledger()).toEqual(['firing Down', 'firing Dead']);

    result = [];
    await expect.poll(() => ledger().slice(2).sort()).toEqual(['resolved Dead', 'resolved Down']);
  },
);
