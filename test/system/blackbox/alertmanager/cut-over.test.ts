/** Alertmanager is stopped and a node starts in its place: nobody is notified twice, no silence is lost. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { runAlertmanager } from '../../../io/daemon/http/alertmanager/oracle.ts';
import { freePort } from '../../../support/ports.ts';
import { ALERTMANAGER } from '../../../support/tools.ts';
import { inProcess } from '../in-process.ts';
import {
  configFile,
  scratch,
  start,
  startAsAlertmanager,
  tocsin,
  until,
  type Finished,
} from '../program.ts';

interface Sent {
  readonly status: string;
  readonly alerts: readonly {
    readonly status: string;
    readonly labels: Readonly<Record<string, string>>;
  }[];
}

async function webhook(): Promise<{ readonly url: string; readonly sent: readonly string[] }> {
  const sent: string[] = [];
  const server = createServer((request, response) => {
    void request.toArray().then((chunks: Buffer[]) => {
      const { alerts } = JSON.parse(Buffer.concat(chunks).toString()) as Sent;
      sent.push(...alerts.map((alert) => `${alert.status} ${alert.labels['host'] ?? ''}`));
      response.end();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, sent };
}

const CONFIG = (url: string): string => `
route: {receiver: team, group_by: [host], group_wait: 100ms, group_interval: 500ms}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
`;

async function push(address: string, host: string, changes: object = {}): Promise<void> {
  const alert = { labels: { alertname: 'Down', host }, startsAt: STARTED, ...changes };
  const body = JSON.stringify([alert]);
  const headers = { 'content-type': 'application/json' };
  const answer = await fetch(`http://${address}/api/v2/alerts`, { method: 'POST', headers, body });
  expect(answer.status).toBe(200);
}

const STARTED = new Date(Date.now() - 60_000).toISOString();

interface ListedSilence {
  readonly id: string;
}

/** Returns it as the API lists it. */
async function silence(address: string): Promise<ListedSilence> {
  const headers = { 'content-type': 'application/json' };
  const body = JSON.stringify({
    matchers: [{ name: 'host', value: 'quiet.*', isRegex: true, isEqual: true }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'alice',
    comment: 'works on it',
    annotations: { ticket: 'OPS-1' },
  });
  const url = `http://${address}/api/v2/silences`;
  await fetch(url, { method: 'POST', headers, body });
  return (await silencesOf(address))[0] as ListedSilence;
}

async function silencesOf(address: string): Promise<readonly ListedSilence[]> {
  const answer = await fetch(`http://${address}/api/v2/silences`);
  return (await answer.json()) as readonly ListedSilence[];
}

/**
 * Alertmanager records a notification some time after the receiver has it, and a stop in that time loses the record. It
 * reads its log once in each flush of a group, and begins the second flush after the end of the first.
 */
async function untilRecorded(address: string): Promise<void> {
  await until(async () => {
    const metrics = await (await fetch(`http://${address}/metrics`)).text();
    return Number(/^alertmanager_nflog_queries_total (\d+)/m.exec(metrics)?.[1]) >= 2;
  });
}

it('a node that starts with the flags of Alertmanager imports its storage', async ({ skip }) => {
  const { sent, url } = await webhook();
  const before = await runAlertmanager(CONFIG(url), ALERTMANAGER);
  if (before === null) return skip('Alertmanager cannot be fetched here');
  const theirs = await silence(before.address);
  await push(before.address, 'h1');
  await until(() => sent.length === 1);
  await untilRecorded(before.address);
  await before.stop();

  const config = await configFile(await scratch(), CONFIG(url));
  const flags = [
    `--config.file=${config}`,
    `--storage.path=${before.storage}`,
    '--web.listen-address=127.0.0.1:0',
    '--cluster.listen-address=',
  ];
  const first = await startAsAlertmanager(flags);
  expect(first.log.join('\n')).toMatch(/imported from Alertmanager.*"msg":"listening"/s);
  expect(await silencesOf(first.addresses.http)).toEqual([theirs]);
  await push(first.addresses.http, 'h1');
  await push(first.addresses.http, 'quiet1');
  // Its group is notified after those that came before it.
  await push(first.addresses.http, 'h2');
  await until(() => sent.includes('firing h2'));
  await push(first.addresses.http, 'h1', { endsAt: new Date().toISOString() });
  await until(() => sent.includes('resolved h1'));
  expect(sent).toEqual(['firing h1', 'firing h2', 'resolved h1']);

  // A silence that was expired here does not return from the old files.
  await fetch(`http://${first.addresses.http}/api/v2/silence/${theirs.id}`, { method: 'DELETE' });
  await first.kill('SIGKILL');
  const second = await startAsAlertmanager(flags);
  const again = await fetch(`http://${second.addresses.http}/api/v2/silence/${theirs.id}`);
  expect(await again.json()).toMatchObject({ status: { state: 'expired' } });
});

it('a running cluster imports the storage of an Alertmanager, once', async ({ skip }) => {
  const { sent, url } = await webhook();
  const before = await runAlertmanager(CONFIG(url), ALERTMANAGER);
  if (before === null) return skip('Alertmanager cannot be fetched here');
  const theirs = await silence(before.address);
  await push(before.address, 'h1');
  await until(() => sent.length === 1);
  await untilRecorded(before.address);
  await before.stop();

  const folder = await scratch();
  const config = await configFile(folder, CONFIG(url));
  const node = await start({ config, dataDir: `${folder}/data` });
  const imports = (): Promise<Finished> =>
    inProcess('import', 'alertmanager', before.storage, '--url', node.url(''));
  expect(await imports()).toMatchObject({
    code: 0,
    stdout: '1 silences imported, 0 already present, 0 expired\n1 notified groups imported\n',
  });
  await push(node.addresses.http, 'h1');
  await push(node.addresses.http, 'h2');
  await until(() => sent.includes('firing h2'));
  expect(sent).toEqual(['firing h1', 'firing h2']);
  expect(await silencesOf(node.addresses.http)).toEqual([theirs]);
  expect(await imports()).toMatchObject({ code: 0 });
  expect(await silencesOf(node.addresses.http)).toEqual([theirs]);
});

it('a folder that is not that of an Alertmanager is refused by name', async () => {
  const folder = await scratch();
  const closed = `http://127.0.0.1:${await freePort()}`;
  const answer = await tocsin('import', 'alertmanager', folder, '--url', closed);
  expect(answer).toMatchObject({ code: 1, stdout: '' });
  expect(answer.stderr).toContain(`${folder} has neither silences nor nflog`);
});
