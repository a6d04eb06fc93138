/**
 * A night at a shop, for the tests of the web interface and the pictures of the README: a database fails,
 * what depends on it follows, one receiver is out of order, and somebody has silenced the known noise.
 *
 * The same alerts each time; only their times are relative to now.
 */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { PostedAlert } from '../../../src/io/service/api/alertmanager.ts';

/** The check of that night; everything else is pushed. */
const CHECK = 'CheckoutLatencyHigh';

/** The configuration; `sink` is where the receivers are, such as `http://127.0.0.1:9099`. */
export function configuration(sink: string): string {
  return `
route:
  receiver: platform-chat
  group_by: [alertname, cluster]
  group_wait: 1s
  group_interval: 10s
  repeat_interval: 4h
  routes:
    - {receiver: payments-pager, matchers: ['team="payments"'], group_by: [alertname, service]}
    - {receiver: database-pager, matchers: ['team="database"']}
    - {receiver: night-mail, matchers: ['severity="info"'], group_by: [cluster]}

receivers:
  - {name: platform-chat, webhook_configs: [{url: '${sink}/chat'}]}
  - {name: payments-pager, webhook_configs: [{url: '${sink}/pager'}]}
  - {name: database-pager, webhook_configs: [{url: '${sink}/pager'}]}
  - {name: night-mail, webhook_configs: [{url: '${sink}/broken'}]}

inhibit_rules:
  - source_matchers: ['alertname="DatabaseDown"']
    target_matchers: ['severity="warning"']
    equal: [cluster, service]

checks:
  - name: ${CHECK}
    series: shop.checkout.latency_ms
    above: 800
    recover: 600
    for: 1s
    severity: critical
    labels: {team: payments, service: checkout, cluster: eu-1}
    annotations:
      summary: 'checkout answers in {{ $value }} ms'
      runbook: https://runbooks.example/checkout-latency
`;
}

/** Receivers that take everything, except below `/broken`. */
export async function startSink(): Promise<{ readonly url: string; readonly close: () => void }> {
  const server = createServer((request, response) => {
    request.resume();
    response.statusCode = request.url === '/broken' ? 503 : 200;
    response.end(request.url === '/broken' ? 'the mail server is away' : 'ok');
  });
  // A request that crosses the end of an idle connection would have an unknown outcome.
  server.keepAliveTimeout = 0;
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

interface Kind {
  readonly name: string;
  readonly severity: 'critical' | 'warning' | 'info';
  readonly team: string;
  readonly service: string;
  readonly cluster: string;
  readonly minutes: number;
  readonly instances: readonly string[];
  readonly summary: string;
}

const KINDS: readonly Kind[] = [
  {
    name: 'DatabaseDown',
    severity: 'critical',
    team: 'database',
    service: 'orders-db',
    cluster: 'eu-1',
    minutes: 14,
    instances: ['orders-db-0'],
    summary: 'PostgreSQL does not answer on orders-db-0',
  },
  {
    name: 'ReplicationLagHigh',
    severity: 'warning',
    team: 'database',
    service: 'orders-db',
    cluster: 'eu-1',
    minutes: 13,
    instances: ['orders-db-1', 'orders-db-2'],
    summary: 'the replica is more than 60 s behind',
  },
  {
    name: 'PaymentErrorsHigh',
    severity: 'critical',
    team: 'payments',
    service: 'checkout',
    cluster: 'eu-1',
    minutes: 11,
    instances: ['checkout-7f9c4-2xkqp', 'checkout-7f9c4-8m2vd', 'checkout-7f9c4-zt6wn'],
    summary: 'more than 5 % of payments fail',
  },
  {
    name: 'QueueGrows',
    severity: 'warning',
    team: 'payments',
    service: 'invoices',
    cluster: 'eu-1',
    minutes: 9,
    instances: ['invoices-5d8b-p4rfl'],
    summary: '12,400 invoices wait, and their number grows',
  },
  {
    name: 'PodRestarts',
    severity: 'warning',
    team: 'platform',
    service: 'search',
    cluster: 'us-2',
    minutes: 47,
    instances: ['search-0', 'search-1', 'search-2', 'search-5'],
    summary: 'the pod has restarted more than five times in an hour',
  },
  {
    name: 'DiskNearlyFull',
    severity: 'warning',
    team: 'platform',
    service: 'logs',
    cluster: 'us-2',
    minutes: 190,
    instances: ['logs-3'],
    summary: '91 % of /var/lib is used',
  },
  {
    name: 'CertificateExpires',
    severity: 'info',
    team: 'platform',
    service: 'edge',
    cluster: 'eu-1',
    minutes: 2_900,
    instances: ['edge-1', 'edge-2'],
    summary: 'the certificate of shop.example ends in 13 days',
  },
  {
    name: 'BackupOld',
    severity: 'info',
    team: 'database',
    service: 'reports-db',
    cluster: 'us-2',
    minutes: 1_480,
    instances: ['reports-db-0'],
    summary: 'the newest backup is 25 hours old',
  },
];

/** What Prometheus pushes that night, in the words of API v2. */
export function alerts(nowMs: number): readonly PostedAlert[] {
  return KINDS.flatMap((kind) =>
    kind.instances.map((instance) => ({
      labels: {
        alertname: kind.name,
        severity: kind.severity,
        team: kind.team,
        service: kind.service,
        cluster: kind.cluster,
        instance,
      },
      annotations: {
        summary: kind.summary,
        runbook_url: `https://runbooks.example/${kind.name}`,
      },
      startsAt: new Date(nowMs - kind.minutes * 60_000).toISOString(),
      endsAt: new Date(nowMs + 12 * 3_600_000).toISOString(),
      generatorURL: `https://prometheus.example/graph?g0.expr=${kind.name}`,
    })),
  );
}

/** What people have silenced before. */
export function silences(nowMs: number): readonly object[] {
  const until = (hours: number): string => new Date(nowMs + hours * 3_600_000).toISOString();
  return [
    {
      matchers: [
        { name: 'alertname', value: 'PodRestarts', isRegex: false, isEqual: true },
        { name: 'cluster', value: 'us-2', isRegex: false, isEqual: true },
      ],
      startsAt: new Date(nowMs).toISOString(),
      endsAt: until(8),
      createdBy: 'mira',
      comment: 'search is being moved to new machines tonight, OPS-1182',
    },
    {
      matchers: [{ name: 'service', value: 'staging-.*', isRegex: true, isEqual: true }],
      startsAt: new Date(nowMs).toISOString(),
      endsAt: until(60),
      createdBy: 'jonas',
      comment: 'staging wakes nobody',
    },
  ];
}

/** The latency of the checkout, by seconds: it climbs over its threshold at 30 and stays there. */
export function latency(second: number): string {
  const climb = Math.min(8, Math.max(0, second - 24));
  const value = 310 + 40 * Math.sin(second * 1.7) + 25 * Math.sin(second * 0.6) + climb * 85;
  return `shop.checkout.latency_ms ${Math.round(value)}\n`;
}

/** Lets that night happen to the node at `url`; resolves once all alerts fire, that of the check as well. */
export async function play(url: string): Promise<void> {
  const nowMs = Date.now();
  for (const silence of silences(nowMs)) await post(`${url}/api/v2/silences`, silence);
  await post(`${url}/api/v2/alerts`, alerts(nowMs));
  await post(`${url}/tocsin/v1/observations`, latency(40));
  while (!(await (await fetch(`${url}/api/v2/alerts`)).text()).includes(CHECK)) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Sends the readings of that night one by one, for `seconds`: a plot shows when each arrived. */
export async function sendReadings(url: string, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await post(`${url}/tocsin/v1/observations`, latency(second));
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  }
}

async function post(url: string, body: unknown): Promise<void> {
  const isText = typeof body === 'string';
  const answer = await fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': isText ? 'text/plain' : 'application/json' },
    body: isText ? body : JSON.stringify(body),
  });
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`);
}
