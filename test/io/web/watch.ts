/** A node that watches one thing of each kind, some of them wrongly, for the tests of the Checks view. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { startNode, type Night } from './night.ts';

export const MARKUP = '<img src=x onerror="document.title=1">';
const LONG_NAME = `Queue${'VeryLong'.repeat(20)}`;
export const PING_KEY = 'a-key-that-nobody-may-read';
/** More than a page of them. */
const FILLERS = 55;

function configuration(mock: string): string {
  const fillers = Array.from(
    { length: FILLERS },
    (_, index) => `  - {name: Worker${index}Idle, series: workers.count, below: ${-index}}`,
  );
  return `
route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${mock}/hook'}]}]
checks:
  - name: HighLoad
    series: 'servers.*.load'
    value: max(series, 5m)
    above: {warning: 8, critical: 16}
  - name: ErrorRatio
    series: {errors: 'web.<dc>.errors', total: 'web.<dc>.requests'}
    value: errors / total
    above: 0.05
    when: total > 10
    severity: critical
  - {name: DiskFull, series: 'servers.*.dsik', above: 90}
  - {name: DiskFilling, series: 'servers.*.disk', above: 80, for: 9m, severity: warning}
  - {name: DiskFilling, series: 'servers.*.disk', above: 99, severity: critical}
  - {name: '${MARKUP}', series: 'servers.*.load', missing: 1h}
  - {name: ${LONG_NAME}, series: workers.count, outside: [1, 100]}
${fillers.join('\n')}
heartbeats:
  - {name: sync, interval: 10m, grace: 2m}
  - {name: backup, cron: '0 3 1 1 *', location: Europe/Berlin, grace: 1h, key: ${PING_KEY}}
monitors:
  - {name: shop, http: {url: '${mock}/broken', interval: 2s}}
  - {name: prom, prometheus: {url: '${mock}', rule_files: [rules.yml], interval: 2s}}
`;
}

const RULES = `
groups:
  - name: nodes
    rules:
      - {alert: NodeDown, expr: up == 0, labels: {severity: critical}, annotations: {summary: '{{ $labels.instance }} is down'}}
      - {alert: NodeSlow, expr: latency > 1, for: 1h}
      - {alert: Mistyped, expr: 'rate(mistyped)'}
`;

/** A receiver, a broken shop, and a Prometheus that has one sample for every query but one. */
function answerOf(request: string): readonly [status: number, body: unknown] {
  if (request.startsWith('/broken')) return [502, 'the shop is away'];
  if (request.includes('mistyped')) {
    return [400, { status: 'error', errorType: 'bad_data', error: 'expected type range vector' }];
  }
  const result = [{ metric: { instance: 'node-7' }, value: [0, '3'] }];
  return [200, { status: 'success', data: { resultType: 'vector', result } }];
}

const READINGS = [
  'servers.web1.load 21',
  'servers.web2.load 10',
  // More than a page of them, too.
  ...Array.from({ length: 22 }, (_, index) => `servers.app${index}.load 2`),
  'servers.web1.disk 97',
  'servers.web2.disk 41',
  'web.eu.errors 80',
  'web.eu.requests 1000',
  'web.us.errors 3',
  'web.us.requests 1000',
  'workers.count 12',
  'unwatched.temperature 21',
];

export interface Watch extends Night {
  /** The bodies of the notifications to `team`. */
  readonly pages: readonly string[];
}

/** `root` is the folder with the built program. */
export async function startWatch(root: string): Promise<Watch> {
  const pages: string[] = [];
  const mock = createServer((request, response) => {
    let text = request.url ?? '';
    request.on('data', (part) => (text += part));
    request.on('end', () => {
      if (request.url === '/hook') pages.push(text);
      const [status, body] = answerOf(text);
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
    });
  });
  // A request that crosses the end of an idle connection would have an unknown outcome.
  mock.keepAliveTimeout = 0;
  await new Promise<void>((resolve) => mock.listen(0, '127.0.0.1', resolve));
  const mockUrl = `http://127.0.0.1:${(mock.address() as AddressInfo).port}`;
  const node = await startNode(root, { 'tocsin.yml': configuration(mockUrl), 'rules.yml': RULES });
  const post = async (path: string, body: string): Promise<void> => {
    const answer = await fetch(`${node.url}/${path}`, { method: 'POST', body });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
  };
  await post('tocsin/v1/observations', `${READINGS.join('\n')}\n`);
  await post('ping/sync', '');
  await post('ping/backup/fail', 'no space left on <b>/backup</b>');
  return {
    url: node.url,
    pages,
    close: async () => {
      await node.close();
      mock.closeAllConnections();
      mock.close();
    },
  };
}
