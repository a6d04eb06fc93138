/** A script for Hosted Graphite, against the real program. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { configFile, Receiver, scratch, start, until } from './program.ts';

const KEY = '5d1c0e7a-9b42-4f6e-8a31-c07d2e94b6f8';

/** Answers every query with one series, whose value is 7. */
async function graphite(): Promise<{ readonly url: string; readonly targets: readonly string[] }> {
  const targets: string[] = [];
  const server = createServer((request, response) => {
    const target = new URL(request.url ?? '', 'http://graphite').searchParams.get('target') ?? '';
    targets.push(target);
    response.end(JSON.stringify([{ target, datapoints: [[7, Math.floor(Date.now() / 1_000)]] }]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, targets };
}

it('a script creates a channel and a composite alert, is notified, mutes it and reads its history', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const render = await graphite();
  await writeFile(`${folder}/api.key`, `${KEY}\n`);
  await writeFile(
    `${folder}/web.yml`,
    'tokens: [{name: script, scopes: [admin], token_file: api.key}]',
  );
  const config = await configFile(
    folder,
    `
route: {receiver: nobody}
receivers: [{name: nobody}]
hosted_graphite: {metric_prefix_file: api.key, graphite_url: '${render.url}'}
`,
  );
  const options = {
    config,
    dataDir: `${folder}/data`,
    flags: ['--web-config', `${folder}/web.yml`],
  };
  const daemon = await start(options);
  const call = async (
    method: string,
    path: string,
    body?: object,
  ): Promise<Record<string, unknown>> => {
    const headers = { authorization: `Basic ${btoa(`${KEY}:`)}` };
    // Bytes are sent without a Content-Type.
    const bytes = body === undefined ? null : new TextEncoder().encode(JSON.stringify(body));
    const answer = await fetch(daemon.url(path), { method, headers, body: bytes });
    const json = (await answer.json()) as Record<string, unknown>;
    expect(answer.ok || json).toBe(true);
    return json;
  };

  const channel = { type: 'webhook', description: 'Our hook', destination: receiver.url };
  await call('POST', '/v2/notifications/', channel);
  const { id, url } = (await call('POST', '/v2/alerts/', {
    name: 'Busy and slow',
    metric: 'my.first.metric',
    alert_criteria: { type: 'above', above_value: 80, time_period: 0.02 },
    additional_criteria: { b: { type: 'below', below_value: 20, metric: 'sumSeries(web.*.rps)' } },
    expression: 'a && b',
    notification_channels: ['Our hook'],
    notification_type: 'state_change',
    info: 'See the "runbook"',
  })) as { id: string; url: string };

  await daemon.carbon(`${KEY}.my.first.metric 95\n${KEY}.bad line\n`);
  await until(() => receiver.notifications.length === 1);
  expect(render.targets[0]).toBe('sumSeries(web.*.rps)');
  expect(await call('GET', `${url}/`)).toMatchObject({
    status: 'alerting',
    currently_triggered_metrics: ['my.first.metric', 'sumSeries(web.*.rps)'],
  });
  await daemon.carbon(`${KEY}.my.first.metric 40\n`);
  await until(() => receiver.notifications.length === 2);
  const about = { name: 'Busy and slow', metric: 'my.first.metric', info: 'See the "runbook"' };
  expect(receiver.notifications).toMatchObject([
    { ...about, status: 'alerting', value: 95, backoff_minutes: false },
    { ...about, status: 'recovered', value: 40 },
  ]);

  await call('POST', `${url}/muted/`, { duration: 60 });
  await call('PUT', `${url}/`, { name: 'Renamed (again)' });
  await daemon.carbon(`${KEY}.my.first.metric 99\n`);
  const history = async () => (await call('GET', `/v2/alerts/history/?id=${id}`))[id] as unknown[];
  await until(async () => (await call('GET', url))['status'] === 'alerting');
  await until(async () => (await history()).length === 3);
  const event = { metric: 'my.first.metric', time: expect.any(Number) as number };
  expect(await history()).toEqual([
    { ...event, status: 'alerting', value: 95 },
    { ...event, status: 'recovered', value: 40 },
    { ...event, status: 'alerting', value: 99 },
  ]);
  expect(await call('GET', `${url}/muted/`)).toMatchObject({ muted: true });
  expect(receiver.notifications).toHaveLength(2);
  await call('DELETE', `${url}/muted/`);
  await until(() => receiver.notifications.length === 3);
  expect(receiver.notifications[2]).toMatchObject({ name: 'Renamed (again)', value: 99 });
  await daemon.logged('<secret>.bad line');
  expect(daemon.log.join()).not.toContain(KEY);
}, 120_000);
