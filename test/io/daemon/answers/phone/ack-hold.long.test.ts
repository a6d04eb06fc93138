/**
 * An outage spreads over five hosts under `ack_hold`. The three members, Prometheus and ntfy are real processes; Slack
 * and Twilio are mocks.
 */

import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { listenOnNewPort } from '../../../../support/listen.ts';
import { freePort } from '../../../../support/ports.ts';
import { startNtfy, startPrometheus } from '../../../../support/servers.ts';
import { hasTool } from '../../../../support/tools.ts';
import {
  configFile,
  leaderOf,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../../../../system/blackbox/program.ts';
import { started } from '../chat/adapter.ts';
import { SlackMock } from '../chat/slack-mock.ts';
import { TwilioMock } from './twilio-mock.ts';

const ANA = '+15005550009';
const BEN = '+15005550010';
const HOSTS = ['web-1', 'web-2', 'web-3', 'web-4', 'web-5'];
/** A message with a higher priority in ntfy wakes its reader. */
const NORMAL_PRIORITY = 3;

const RULES = `groups:
- name: hosts
  interval: 1s
  rules:
  - alert: HostDown
    expr: up == 0
    labels: {severity: critical}
    annotations: {summary: '{{ $labels.instance }} is down'}
`;

/** Starts a Prometheus that pushes its alerts to all `members`. Its scrape of a host fails while the host is in `down`. */
async function watchHosts(down: ReadonlySet<string>, members: readonly Daemon[]): Promise<void> {
  const exporter = createServer(({ url = '' }, response) => {
    response.writeHead(down.has(url.slice(1)) ? 503 : 200, { 'content-type': 'text/plain' }).end();
  });
  const targets = [`127.0.0.1:${await listenOnNewPort(exporter)}`];
  onTestFinished(() => exporter.close().closeAllConnections());
  const hosts = HOSTS.map((instance) => ({
    targets,
    labels: { instance, __metrics_path__: `/${instance}` },
  }));
  const addresses = members.map((each) => new URL(each.url('')).host);
  const rules = `${await scratch()}/rules.yml`;
  await writeFile(rules, RULES);
  await startPrometheus(
    `127.0.0.1:${await freePort()}`,
    `rule_files: ['${rules}']
scrape_configs: [{job_name: node, static_configs: ${JSON.stringify(hosts)}}]
alerting: {alertmanagers: [{static_configs: [{targets: ${JSON.stringify(addresses)}}]}]}`,
    // A pushed alert expires after four times this delay, which must outlast a failover.
    '1m',
  );
}

async function startCluster(
  ntfy: string,
  slack: SlackMock,
  twilio: TwilioMock,
): Promise<readonly Daemon[]> {
  const folder = await scratch();
  const person = (name: string, phone: string): string => `
  - name: ${name}
    ntfy_configs: [{api_url: '${ntfy}', topic: ${name}}]
    twilio_configs:
      - {${twilio.keys(phone)}, interactive: true}
      - {${twilio.keys(phone)}, type: call, after: 30s}`;
  const config = await configFile(
    folder,
    `route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 3s, escalation: ops}
receivers: [{name: team, slack_configs: [{${slack.keys('#ops')}}]}]
people: ${person('ana', ANA)}${person('ben', BEN)}
escalations: [{name: ops, ack_hold: 1h, steps: [{notify: [ana], wait: 40s}, {notify: [ben], wait: 1h}]}]`,
  );
  const member = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  await together(all);
  return all;
}

interface Push {
  /** The hosts that the message names. */
  readonly hosts: readonly string[];
  readonly isLoud: boolean;
}

/** Returns the messages of a topic of ntfy, oldest first. */
async function pushesOf(ntfy: string, topic: string): Promise<readonly Push[]> {
  const response = await fetch(`${ntfy}/${topic}/json?poll=1`);
  expect(response.status).toBe(200);
  const lines = (await response.text()).split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const { priority = NORMAL_PRIORITY } = JSON.parse(line) as { readonly priority?: number };
    return {
      hosts: HOSTS.filter((host) => line.includes(host)),
      isLoud: priority > NORMAL_PRIORITY,
    };
  });
}

it.runIf(hasTool('prometheus') && hasTool('ntfy'))(
  'five failing hosts wake one person once across a failover, and a host that fails after the recovery pages again',
  { timeout: 300_000 },
  async () => {
    const ntfy = await startNtfy();
    const slack = await started(new SlackMock());
    const twilio = await new TwilioMock().start();
    onTestFinished(() => twilio.stop());
    const all = await startCluster(ntfy, slack, twilio);
    const down = new Set<string>();
    await watchHosts(down, all);
    let [member] = all as [Daemon];
    const read = async (path: string) =>
      (await member.getWhenReady(`/tocsin/v1/${path}`)) as readonly Record<string, string>[];
    const delivered = async (reason: string): Promise<number> =>
      (await read('notifications?status=delivered')).filter(
        (each) => each['receiver'] === 'ana' && each['reason'] === reason,
      ).length;
    /** Lets a host fail, and waits until ana has got a push and an SMS with this reason. */
    const fail = async (host: string, reason: string): Promise<void> => {
      const before = await delivered(reason);
      down.add(host);
      await until(async () => (await delivered(reason)) >= before + 2);
      expect((await pushesOf(ntfy, 'ana')).at(-1)?.hosts).toContain(host);
      expect(twilio.textsTo(ANA).at(-1)).toContain(host);
    };
    const loudPushes = async () =>
      (await pushesOf(ntfy, 'ana')).filter(({ isLoud }) => isLoud).map(({ hosts }) => hosts);

    // The first host pages ana, who acknowledges by SMS.
    await fail('web-1', 'escalation step');
    const secondStepAt = Date.parse((await read('escalations'))[0]?.['nextAt'] ?? '');
    twilio.reply(ANA, twilio.codeOf(ANA));
    await until(() => twilio.textsTo(ANA).length > 1);

    // The other hosts fail in turn, and the leader is killed in between.
    await fail('web-2', 'covered by acknowledgement');
    const leader = await leaderOf(all);
    member = all.find((each) => each !== leader) ?? member;
    await leader.kill('SIGKILL');
    for (const host of HOSTS.slice(2)) await fail(host, 'covered by acknowledgement');
    await until(() => Date.now() > secondStepAt + 3_000);
    expect(await read('acks')).toMatchObject(HOSTS.map(() => ({ author: 'ana' })));
    for (const host of HOSTS) expect(JSON.stringify(slack.messages)).toContain(host);

    // All hosts recover.
    down.clear();
    await until(async () => (await delivered('all alerts resolved')) > 0);
    expect(await loudPushes()).toEqual([['web-1']]);

    // The recovery has ended the hold, although its hour has not passed.
    await fail('web-3', 'escalation step');
    expect(await loudPushes()).toEqual([['web-1'], ['web-3']]);
    expect([twilio.calls, twilio.textsTo(BEN), await pushesOf(ntfy, 'ben')]).toEqual([[], [], []]);
  },
);
