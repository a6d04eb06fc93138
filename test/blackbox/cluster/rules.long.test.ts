/** Three real processes evaluate a Prometheus rule, and the leader is killed while its alert is pending. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { RulesAnswer } from '../../../src/io/api/rules.ts';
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

it(
  'a rule with for: 30s fires on time although the leader is killed after 20s',
  { timeout: 180_000 },
  async () => {
    let result: readonly object[] = [];
    const prometheus = createServer((_, response) =>
      response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } })),
    );
    await once(prometheus.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => prometheus.close().closeAllConnections());
    const url = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;
    const [folder, receiver] = [await scratch(), await Receiver.listen()];
    await writeFile(`${folder}/rules.yml`, RULES);
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
monitors: [{name: prom, prometheus: {url: '${url}', rule_files: [rules.yml], interval: 10s}}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const first = await member('n1');
    const all = [
      first,
      await member('n2', '--join', first.addresses.peer),
      await member('n3', '--join', first.addresses.peer),
    ];
    await together(all);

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
