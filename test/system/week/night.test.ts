/**
 * Prints every default message of a bad night into `night.txt`, as ntfy, an SMS, a call, Slack and a mail show it.
 * `week.ts` describes the team. After a change of a text, read each message as the person who is woken by it: a lock
 * screen shows only the title and the first two lines.
 */

import { expect, test } from 'vitest';
import { KEY } from '../../io/daemon/http/tocsin/intake-harness.ts';
import type { Received, Setup } from './team.ts';
import { host, hosts, Week, type Alert } from './week.ts';

const PROMETHEUS: Alert = {
  labels: {
    alertname: 'HighErrorRate',
    service: 'checkout',
    severity: 'critical',
    env: 'prod',
    team: 'payments',
  },
  annotations: {
    summary: '12% of payments fail',
    description: 'The card gateway has answered with errors for 5 minutes. Customers cannot pay.',
    runbook_url: 'https://wiki.example.com/runbooks/checkout',
    dashboard: 'https://grafana.example.com/d/checkout',
  },
};

const GRAFANA: Alert = {
  labels: {
    alertname: 'QueueTooLong',
    queue: 'invoices',
    severity: 'critical',
    grafana_folder: 'Billing',
    __alert_rule_uid__: 'ddk3v8',
  },
  annotations: {
    __dashboardUid__: 'billing',
    __orgId__: '1',
    __panelId__: '4',
    __values__: '{"B":5120,"C":1}',
    summary: '5,120 invoices wait',
    runbook_url: 'https://wiki.example.com/runbooks/invoices',
  },
};

const ZABBIX = {
  labels: { severity: 'critical' },
  annotations: {
    summary: 'MySQL: Service is down',
    description: 'Problem started at 03:00\r\nHost: db-1\r\n',
    source: 'Zabbix',
    url: 'https://zabbix.example.com/tr_events.php?eventid=4711',
  },
};

const STORM = ['Api', 'Cache', 'Dns', 'Ldap', 'Mail', 'Proxy', 'Queue', 'Vpn'].map((name) => ({
  labels: { alertname: `${name}Down`, instance: `${name.toLowerCase()}-1`, severity: 'critical' },
  annotations: { summary: 'The port is closed' },
}));

const SCENES: readonly (readonly [title: string, Parameters<typeof Week.play>[0], Setup?])[] = [
  [
    'An alert of Prometheus: step 2, a second round, an acknowledgement and the resolution',
    {
      '03:00': (week) => week.fires(PROMETHEUS),
      '03:47': (week) => week.repliesBySms('ben'),
      '03:52': (week) => week.heals(PROMETHEUS),
      '03:57': null,
    },
    { postsAcknowledgements: true },
  ],
  [
    'An alert of Grafana, with private keys',
    { '03:00': (week) => week.fires(GRAFANA), '03:01': null },
  ],
  [
    'A check',
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:01': null,
    },
    { sections: "checks: [{name: DiskFull, series: '*.disk', above: {critical: 95}}]" },
  ],
  [
    'The alert of an intake, and its resolution',
    {
      '03:00': (week) => week.toolSends('trigger', '4711', ZABBIX),
      '03:02': (week) => week.toolSends('close', '4711'),
      '03:06': null,
    },
    { sections: `intakes: [{name: zabbix, key: ${KEY}, routes: [{escalation: ops}]}]` },
  ],
  [
    'A late job',
    { '03:01': null },
    { sections: "heartbeats: [{name: backup, cron: '30 2 * * *', grace: 30m}]" },
  ],
  [
    '60 hosts fail, one recovers, and then all recover',
    {
      '03:00': (week) => week.fires(...hosts(1, 60)),
      '03:06': (week) => week.heals(host(1)),
      '03:11': (week) => week.heals(...hosts(2, 60)),
      '03:16': null,
    },
  ],
  [
    'Eight problems at once: a bundle follows the first five pages',
    { '03:00': (week) => week.fires(...STORM), '03:02': null },
  ],
  [
    'A page by hand',
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/pages', {
          to: 'primary',
          author: 'maria',
          summary: 'Customers cannot pay',
        }),
      '03:06': null,
    },
  ],
  [
    'A reassignment',
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) =>
        week.posts('/tocsin/v1/alerts/reassign', {
          filter: 'alertname="HostDown"',
          author: 'ana',
          to: 'database',
          comment: 'It is your database.',
        }),
      '03:03': null,
    },
    { policy: '\n  - {name: database, steps: [{notify: [dia], wait: 15m}]}' },
  ],
];

/** Returns the labels of the buttons in the JSON of a message, each with the URL that it opens. */
function buttonsIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const { action, label, text, type, url } = value as Record<string, string | undefined>;
  if (action === undefined && type !== 'button') return Object.values(value).flatMap(buttonsIn);
  const words = label ?? (text as { text?: string }).text ?? text;
  return [`[${words}${url === undefined || action === 'http' ? '' : `: ${url}`}]`];
}

const LINES_MAX = 24;

function printed({ at, body = {}, channel, text, to }: Received & { at: string }): string {
  if (to === '') return `${at} > ${text}\n`;
  const tap = typeof body['click'] === 'string' ? [`(a tap opens ${body['click']})`] : [];
  const lines = [...text.split(/\r?\n/), [...buttonsIn(body), ...tap].join(' ')];
  const indented = lines.filter((line) => line !== '').map((line) => `    ${line}\n`);
  // The mail about 60 hosts lists the labels of each host.
  const cut = indented.length - LINES_MAX;
  if (cut > 0) indented.splice(LINES_MAX - 2, cut, `    (${cut} more lines)\n`);
  return `${at} ${to}, ${channel.replace(/(?<=ntfy) /, ', priority ')}\n${indented.join('')}`;
}

test('every default message of a bad night reads as night.txt shows it', async () => {
  const parts: string[] = [];
  for (const [title, events, setup] of SCENES) {
    const lines = await Week.play(events, { ...setup, recordsMail: true }, false);
    parts.push(`=== ${title} ===\n`, ...lines.map(printed));
  }
  const night = parts
    .join('\n')
    .replace(/\/ack\/[\w-]+/g, '/ack/TOKEN')
    .replace(/Reply \d+/g, 'Reply CODE');
  await expect(night).toMatchFileSnapshot('night.txt');
}, 60_000);
