/** `tocsin chaos --config` runs the user's file on a shadow, which takes the user's traffic and contacts no receiver. */

import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../../support/long.ts';
import { thorough } from '../../../support/thorough.ts';
import { scratch, start, tocsin, until } from '../program.ts';
import { PLAIN, portsInARow, shadowRun, written } from './chaos-config.ts';
import { LIMIT_MS } from './chaos.ts';

/** A server that records every connection, and the path of every request. */
async function recordingServer() {
  const ledger = { connections: 0, paths: [] as string[], port: 0, url: '' };
  const server = createServer((request, response) => {
    ledger.paths.push(request.url ?? '');
    response.end('{"status":"success","data":{"resultType":"vector","result":[]}}');
  });
  server.on('connection', () => ledger.connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  ledger.port = (server.address() as AddressInfo).port;
  ledger.url = `http://127.0.0.1:${ledger.port}`;
  return ledger;
}

const CHANNELS = ['webhook', 'slack', 'telegram', 'twilio', 'forward', 'watchdog'];

/** A configuration with a channel of each kind that opens connections, and with relative paths. */
function company(receivers: string, sources: string): Promise<string> {
  return written({
    'tocsin.yml': `
templates: [texts.tmpl]
route:
  receiver: team
  group_wait: 0s
  routes:
    - {matchers: [alertname="Watchdog"], receiver: switch}
    - {receiver: central, continue: true}
    - {receiver: team}
receivers:
  - name: team
    webhook_configs: [{url_file: hook.url}]
    slack_configs:
      - {channel: '#ops', app_url: '${receivers}/slack/chat.postMessage', app_token: xoxb-1, socket_token: xapp-1,
         interactive: true, text: '{{ template "ours" . }}'}
    telegram_configs: [{api_url: '${receivers}/telegram/', chat_id: 1, bot_token: '1:x', interactive: true}]
    twilio_configs:
      - {api_url: '${receivers}/twilio/', account_sid: AC${'0'.repeat(32)}, auth_token: x, from: '+15005550006',
         to: '+15005550009', interactive: true}
  - {name: central, forward_configs: [{urls: ['${receivers}/forward']}]}
  - {name: switch, webhook_configs: [{url: '${receivers}/watchdog'}]}
monitors:
  - {name: shop, http: {url: '${sources}/health', interval: 1s}}
  - {name: prom, prometheus: {url: ['${sources}'], rule_files: [rules.yml], interval: 1s}}
checks:
  - {name: Watchdog, series: shop.up, above: 0}
  - {name: Hot, series: 'rack.*', above: 30}
`,
    'hook.url': `${receivers}/webhook`,
    'texts.tmpl': '{{ define "ours" }}ours{{ end }}',
    'rules.yml': 'groups: [{name: g, rules: [{alert: Down, expr: up == 0}]}]',
  });
}

it('polls, takes traffic, and contacts no receiver', { timeout: LIMIT_MS }, async () => {
  const receivers = await recordingServer();
  const sources = await recordingServer();
  const config = path.relative('.', await company(receivers.url, sources.url));
  const nodes = thorough(3, 1);
  const run = await shadowRun(config, nodes, '--faults', thorough('kill-all', 'none'));
  expect(run.printed.stderr).toContain(`send http to 127.0.0.1:${run.http}`);
  expect(run.printed.stderr).toContain(`send carbon to 127.0.0.1:${run.carbon}`);

  if (nodes > 1) await run.says('kill -9 all');
  await until(
    async () => (await run.ask('/api/v2/alerts', [{ labels: { alertname: 'Own' } }])) !== '',
  );
  await until(async () => {
    const socket = connect(run.carbon, '127.0.0.1').end('rack.a 40\n');
    await once(socket, 'close').catch(() => undefined);
    return (await run.ask('/api/v2/alerts')).includes('rack.a');
  });
  await until(async () => {
    const delivered = await run.ask('/tocsin/v1/notifications?status=delivered');
    const channels = [
      'team/webhook',
      'team/slack',
      'team/telegram',
      'team/twilio',
      'switch/webhook',
    ];
    return [...channels, 'central/forward'].every((channel) => delivered.includes(channel));
  });
  await until(() => sources.paths.some((each) => each.includes('/api/v1/query')));
  const { code, report } = await run.end();

  expect(receivers.connections).toBe(0);
  expect(report).toMatchObject({ problems: [], probes: { lost: [] } });
  expect(report.traffic.readings['carbon']).toBeGreaterThan(0);
  expect(report.probes.acknowledged).toBeGreaterThan(0);
  expect(report.traffic.readings['shop']).toBeGreaterThan(0);
  expect(report.traffic.readings).not.toHaveProperty('push');
  expect(report.traffic.alerts).toBeGreaterThan(0);
  expect(report.traffic.notifications).toBeGreaterThanOrEqual(CHANNELS.length);
  expect(report.replays).toHaveLength(nodes);
  expect(code).toBe(0);
});

longIt('a normal node with the same file does contact every receiver', async () => {
  const receivers = await recordingServer();
  const sources = await recordingServer();
  const node = await start({
    config: await company(receivers.url, sources.url),
    dataDir: await scratch(),
  });

  await node.carbon('rack.a 40\n');

  const contacted = (): readonly string[] =>
    CHANNELS.filter((channel) => receivers.paths.some((each) => each.startsWith(`/${channel}`)));
  await expect.poll(contacted, { timeout: 60_000 }).toEqual(CHANNELS);
});

it('a mistake in the file is reported with its place, and nothing starts', async () => {
  const config = await written({
    'tocsin.yml': PLAIN.replace('receiver: nobody', 'receiver: nobdy'),
  });
  const directory = await scratch();

  const { code, stderr } = await tocsin('chaos', '--config', config, '--dir', directory);

  expect(stderr).toMatch(/tocsin\.yml:1:\d+.*nobdy/);
  expect(code).toBe(1);
  expect(await readdir(directory)).toEqual([]);
});

it('a port in use is reported with its flag', async () => {
  const config = await written({ 'tocsin.yml': PLAIN });
  const { port } = await recordingServer();
  const ports = ['--http', `127.0.0.1:${await portsInARow(1)}`, '--carbon', `127.0.0.1:${port}`];

  const { code, stderr } = await tocsin('chaos', '--config', config, '--nodes', '1', ...ports);

  expect(stderr).toMatch(new RegExp(`node1 cannot listen on 127.0.0.1:${port}.*give --carbon`));
  expect(code).toBe(1);
});

it.each([
  ['--faults replace --nodes 2', 'would take the majority of 2 members'],
  ['--http 127.0.0.1:30000', 'add --config FILE'],
  ['--config tocsin.yml --storm', 'cannot be used with'],
])('%s is refused', async (flags, message) => {
  const { code, stderr } = await tocsin('chaos', ...flags.split(' '));

  expect(stderr).toContain(message);
  expect(code).toBe(2);
});
