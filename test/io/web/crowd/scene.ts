/**
 * A bad morning at a company of twelve people, for tests and screenshots of long lists: 300 alerts of about 30 names,
 * and 40 checks. Some alerts are acknowledged, silenced or escalating, one channel fails, and some alerts reach nobody.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { AlertDetails } from '../../../../src/io/service/api/alert-details.ts';
import type { PostedAlert } from '../../../../src/io/service/api/alertmanager.ts';
import { startNode, type Night } from '../night.ts';
import { startSink } from '../scenario.ts';

/** The people of each schedule. The first person is on call, and the second person is on call in the backup schedule. */
const TEAMS = {
  platform: ['ana', 'ben', 'chloe', 'dmitri'],
  database: ['elif', 'farid', 'grace', 'hugo'],
  payments: ['ines', 'jonas', 'keiko', 'liam'],
} as const;

type Kind = readonly [
  name: string,
  severity: string,
  team: string,
  service: string,
  count: number,
  minutes: number,
  /** `$` stands for the instance. */
  summary: string,
];

/** The pushed alerts. The route of the team `data` has a receiver without a channel. */
// prettier-ignore
const KINDS: readonly Kind[] = [
  ['KubePodCrashLooping', 'critical', 'platform', 'api', 60, 12, 'Pod $ restarts in a loop'],
  ['NodeDown', 'critical', 'platform', 'node', 4, 14, '$ does not answer'],
  ['IngressErrorsHigh', 'critical', 'platform', 'ingress', 1, 9, '12 % of requests end with 5xx'],
  ['DatabaseDown', 'critical', 'database', 'orders-db', 1, 21, 'PostgreSQL does not answer on $'],
  ['ConnectionsExhausted', 'critical', 'database', 'users-db', 3, 6, '$ uses 98 % of its connections'],
  ['PaymentErrorsHigh', 'critical', 'payments', 'checkout', 8, 11, 'More than 5 % of payments fail'],
  ['FraudScoringDown', 'critical', 'payments', 'fraud', 2, 33, 'The scoring service has no healthy pod'],
  ['PipelineStalled', 'critical', 'data', 'etl', 3, 95, '$ has loaded no row for an hour'],
  ['KubePodNotReady', 'warning', 'platform', 'worker', 34, 13, 'Pod $ is not ready'],
  ['TargetDown', 'warning', 'platform', 'exporter', 22, 14, 'Prometheus cannot scrape $'],
  ['CPUThrottlingHigh', 'warning', 'platform', 'search', 26, 310, '$ is throttled 40 % of the time'],
  ['DiskNearlyFull', 'warning', 'platform', 'logs', 7, 190, '91 % of /var/lib is used on $'],
  ['MemoryPressure', 'warning', 'platform', 'node', 9, 25, '$ has under 5 % of free memory'],
  ['ClockSkew', 'warning', 'platform', 'node', 2, 700, 'The clock of $ is 2 s off'],
  ['HpaMaxedOut', 'warning', 'platform', 'api', 1, 10, 'The autoscaler is at its maximum of 60 pods'],
  ['ReplicationLagHigh', 'warning', 'database', 'orders-db', 4, 20, '$ is more than 60 s behind'],
  ['SlowQueries', 'warning', 'database', 'users-db', 6, 8, 'The slowest tenth of queries takes 4 s'],
  ['CacheEvictions', 'warning', 'database', 'redis', 12, 44, '$ evicts 9,000 keys a second'],
  ['QueueGrows', 'warning', 'payments', 'invoices', 5, 9, '12,400 invoices wait'],
  ['WebhookRetries', 'warning', 'payments', 'webhooks', 11, 17, '$ retries a third of its calls'],
  ['ConsumerLag', 'warning', 'data', 'kafka', 14, 80, '$ is 2 million messages behind'],
  ['CertificateExpires', 'info', 'platform', 'edge', 16, 2_900, 'The certificate of $ ends in 13 days'],
  ['RebootRequired', 'info', 'platform', 'node', 28, 4_400, '$ has a new kernel'],
  ['BackupOld', 'info', 'database', 'reports-db', 2, 1_480, 'The newest backup is 25 hours old'],
  ['DeprecatedApiUsed', 'info', 'payments', 'checkout', 10, 9_000, '$ calls version 1 of the tax API'],
  ['Watchdog', 'none', 'platform', 'prometheus', 1, 20_000, 'Always fires, to show that alerting works'],
];

const SERVICES = [
  'Api',
  'Cart',
  'Checkout',
  'Edge',
  'Images',
  'Login',
  'Mail',
  'Orders',
  'Search',
  'Stock',
];
const MEASURES = { Latency: 800, Errors: 5, Load: 8, Backlog: 1_000 };
/** The checks that fire, each for two of its six hosts. */
const BREACHED = ['CheckoutLatencyHigh', 'ApiErrorsHigh', 'SearchLoadHigh', 'MailBacklogHigh'];

const CHECKS = SERVICES.flatMap((service) =>
  Object.entries(MEASURES).map(([measure, above]) => ({
    name: `${service}${measure}High`,
    series: `shop.${service}.*.${measure}`.toLowerCase(),
    above,
    severity: measure === 'Latency' ? 'critical' : 'warning',
    labels: {
      team: service === 'Checkout' ? 'payments' : 'platform',
      service: service.toLowerCase(),
    },
  })),
);

/** Returns the configuration as JSON, which is also YAML. `sink` is the address of the mock behind every channel. */
function configuration(sink: string): string {
  const webhook = (path: string) => ({ webhook_configs: [{ url: `${sink}/${path}` }] });
  const start = new Date(Date.now() - 2 * 86_400_000).toISOString().slice(0, 11) + '09:00';
  const schedule = (name: string, people: readonly string[]) => ({
    name,
    location: 'Europe/Lisbon',
    rotations: [{ people, start, shift: '1w' }],
  });
  const teams = Object.entries(TEAMS);
  return JSON.stringify(
    {
      people: teams.flatMap(([, people]) => people.map((name) => ({ name, ...webhook(name) }))),
      schedules: teams.flatMap(([team, [first, ...others]]) => [
        schedule(`${team}-primary`, [first, ...others]),
        schedule(`${team}-backup`, [...others, first]),
      ]),
      escalations: teams.map(([team]) => ({
        name: `${team}-urgent`,
        steps: [
          { notify: [`${team}-primary`], wait: '15m' },
          { notify: [`${team}-backup`], wait: '30m' },
        ],
      })),
      receivers: [
        { name: 'platform-chat', ...webhook('chat') },
        { name: 'database-chat', ...webhook('chat') },
        { name: 'payments-chat', ...webhook('broken') },
        { name: 'data-team' },
        { name: 'null' },
      ],
      route: {
        receiver: 'platform-chat',
        group_by: ['alertname'],
        group_wait: '1s',
        group_interval: '1m',
        routes: [
          { matchers: ['alertname="Watchdog"'], receiver: 'null' },
          { matchers: ['team="data"'], receiver: 'data-team' },
          ...teams.map(([team]) => ({
            matchers: [`team="${team}"`],
            receiver: `${team}-chat`,
            routes: [{ matchers: ['severity="critical"'], escalation: `${team}-urgent` }],
          })),
        ],
      },
      subscriptions: [
        { name: 'fraud-to-platform', matchers: ['service="fraud"'], escalation: 'platform-urgent' },
      ],
      inhibit_rules: [
        {
          source_matchers: ['alertname="DatabaseDown"'],
          target_matchers: ['severity="warning"'],
          equal: ['service'],
        },
      ],
      checks: CHECKS,
      // The scene must not change while tests look at it. Its unreached alerts and its failing channel would each add a
      // `TocsinTrouble`, seconds or minutes after the start.
      trouble_alerts: false,
    },
    null,
    2,
  );
}

function alerts(nowMs: number): readonly PostedAlert[] {
  return KINDS.flatMap(([alertname, severity, team, service, count, minutes, summary]) =>
    Array.from({ length: count }, (_, n) => {
      const instance = `${service}-${n + 1}`;
      return {
        labels: {
          alertname,
          severity,
          team,
          service,
          instance,
          cluster: n % 3 === 2 ? 'us-2' : 'eu-1',
        },
        annotations: {
          summary: summary.replace('$', instance),
          runbook_url: `https://runbooks.example/${alertname}`,
        },
        startsAt: new Date(nowMs - minutes * 60_000 + n * 4_000).toISOString(),
        endsAt: new Date(nowMs + 12 * 3_600_000).toISOString(),
      };
    }),
  );
}

function readings(): string {
  return CHECKS.flatMap(({ above, name, series }) =>
    [1, 2, 3, 4, 5, 6].map((host) => {
      const share = BREACHED.includes(name) && host <= 2 ? 1.5 : host / 10;
      return `${series.replace('*', `host-${host}`)} ${above * share}\n`;
    }),
  ).join('');
}

/** Starts a node with the program that is built below `root`. Resolves once the whole scene is in place. */
export async function startCrowd(root: string, flags: readonly string[] = []): Promise<Night> {
  const sink = await startSink();
  const node = await startNode(root, { 'tocsin.yml': configuration(sink.url) }, flags);
  const close = () => node.close().then(sink.close);
  await play(node.url).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  return { url: node.url, close };
}

async function play(url: string): Promise<void> {
  const post = async (path: string, body: unknown): Promise<void> => {
    const isText = typeof body === 'string';
    const answer = await fetch(`${url}/${path}`, {
      method: 'POST',
      headers: { 'Content-Type': isText ? 'text/plain' : 'application/json' },
      body: isText ? body : JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
  };
  const nowMs = Date.now();
  const silence = (labels: Record<string, string>, createdBy: string, comment: string) =>
    post('api/v2/silences', {
      matchers: Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false })),
      startsAt: new Date(nowMs).toISOString(),
      endsAt: new Date(nowMs + 8 * 3_600_000).toISOString(),
      createdBy,
      comment,
    });
  await silence({ alertname: 'CPUThrottlingHigh' }, 'chloe', 'search gets new limits, OPS-1182');
  await silence({ alertname: 'TargetDown', cluster: 'us-2' }, 'ben', 'us-2 is being rebuilt');
  await post('api/v2/alerts', alerts(nowMs));
  await post('tocsin/v1/observations', readings());
  await untilPaged(url);
  const acknowledge = (author: string, comment: string, ...filter: string[]) =>
    post('tocsin/v1/acks', { author, comment, filter: filter.join() });
  await acknowledge('elif', 'failing over to the replica', 'alertname="DatabaseDown"');
  await acknowledge('ana', 'rack 4 has lost power', 'alertname="NodeDown"');
  await acknowledge('jonas', '', 'alertname="PaymentErrorsHigh"', 'cluster="us-2"');
  await acknowledge('dmitri', 'deleting old indexes', 'alertname="DiskNearlyFull"');
}

/** Resolves once the checks fire, every critical alert of the three teams escalates, and the broken channel has failed. */
async function untilPaged(url: string): Promise<void> {
  const query = 'filter=severity="critical"&filter=team!="data"';
  for (;;) {
    const answer = await fetch(`${url}/tocsin/v1/alerts/details?${query}`);
    const all = (await answer.json()) as readonly AlertDetails[];
    const isPaged = all.every(({ escalation }) => escalation !== null);
    const hasCheck = all.some(({ breach }) => breach !== null);
    if (isPaged && hasCheck && all.some(({ failing }) => failing.length > 0)) return;
    await pause(200);
  }
}
