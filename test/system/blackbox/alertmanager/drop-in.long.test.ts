/**
 * An Alertmanager with Slack, e-mail and PagerDuty is replaced by three nodes under a real
 * Prometheus: the receivers see no difference, also when the leader crashes between an alert and
 * its end.
 */

import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { startSink } from '../../../io/connectors/notify/sink.ts';
import { hasSmtpServer, startSmtpServer } from '../../../io/connectors/notify/smtp-server.ts';
import { freePorts } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { configFile, leaderOf, scratch, startAsAlertmanager, together, until } from '../program.ts';

/** A usual configuration; only the addresses of the providers lead to this machine. */
const configuration = (proxyUrl: string, smtpPort: number): string => `
global:
  slack_api_url: https://hooks.slack.com/services/T0/B0/X
  smtp_smarthost: 127.0.0.1:${smtpPort}
  smtp_from: alertmanager@example.com
  smtp_require_tls: false
  http_config: {proxy_url: '${proxyUrl}', tls_config: {insecure_skip_verify: true}}
templates: [ours.tmpl]
route: {receiver: team, group_by: [alertname], group_wait: 1s, group_interval: 2s}
receivers:
  - name: team
    slack_configs: [{channel: '#ops', send_resolved: true, title: '{{ template "ours.title" . }}'}]
    email_configs: [{to: team@example.com, send_resolved: true}]
    pagerduty_configs: [{routing_key: r1}]
`;

const TEMPLATE =
  '{{ define "ours.title" }}{{ .Status | toUpper }} {{ .CommonLabels.alertname }}{{ end }}';

const rules = (expression: string): string =>
  `groups: [{name: g, interval: 1s, rules: [{alert: HostDown, expr: '${expression}', labels: {host: h1}}]}]`;

const areHere = hasSmtpServer && hasTool('prometheus');

it.runIf(areHere)(
  'each receiver gets one notification about the alert and one about its end',
  async () => {
    const folder = await scratch();
    const [{ proxyUrl, requests }, smtp] = await Promise.all([
      startSink(({ url }) => ({ status: url.includes('pagerduty') ? 202 : 200, body: 'ok' })),
      startSmtpServer({ tls: 'none' }),
    ]);
    await writeFile(`${folder}/ours.tmpl`, TEMPLATE);
    const config = await configFile(folder, configuration(proxyUrl, smtp.port));
    const ports = await freePorts(4);
    const nodes = await Promise.all(
      ports
        .slice(1)
        .map((port) =>
          startAsAlertmanager([
            `--config.file=${config}`,
            `--storage.path=${folder}/${port}`,
            '--web.listen-address=127.0.0.1:0',
            `--cluster.listen-address=127.0.0.1:${port}`,
            ...ports.slice(1).map((peer) => `--cluster.peer=127.0.0.1:${peer}`),
          ]),
        ),
    );
    await together(nodes);

    await writeFile(`${folder}/rules.yml`, rules('vector(1)'));
    const targets = nodes.map(({ addresses }) => `'${addresses.http}'`).join(', ');
    await writeFile(
      `${folder}/prometheus.yml`,
      `global: {evaluation_interval: 1s}
rule_files: [rules.yml]
alerting: {alertmanagers: [{static_configs: [{targets: [${targets}]}]}]}`,
    );
    const prometheus = spawn('prometheus', [
      `--config.file=${folder}/prometheus.yml`,
      `--storage.tsdb.path=${folder}/tsdb`,
      `--web.listen-address=127.0.0.1:${ports[0]}`,
      '--rules.alert.resend-delay=1s',
    ]);
    onTestFinished(() => void prometheus.kill('SIGKILL'));
    const heard = (): readonly string[] => [
      ...requests.map(({ body, url }) => `${new URL(url).hostname} ${wordOf(body)}`),
      ...smtp.mails.map(({ headers }) => `mail ${headers['subject']}`),
    ];
    await until(() => heard().length === 3);
    const leader = await leaderOf(nodes);
    // The next leader repeats a notification whose outcome is not committed.
    await until(async () => {
      const delivered = await leader.getWhenReady('/tocsin/v1/notifications?status=delivered');
      return (delivered as readonly object[]).length === 3;
    });

    await leader.kill('SIGKILL');
    await writeFile(`${folder}/rules.yml`, rules('vector(1) > 2'));
    prometheus.kill('SIGHUP');
    await until(() => heard().length >= 6);
    expect([...heard()].sort()).toEqual([
      'events.pagerduty.com resolve',
      'events.pagerduty.com trigger',
      'hooks.slack.com FIRING HostDown',
      'hooks.slack.com RESOLVED HostDown',
      'mail [FIRING:1] HostDown (h1)',
      'mail [RESOLVED] HostDown (h1)',
    ]);
  },
  90_000,
);

interface Message {
  readonly event_action?: string;
  readonly attachments?: readonly { readonly title: string }[];
}

function wordOf(body: string): string {
  const { attachments, event_action: action } = JSON.parse(body) as Message;
  return action ?? attachments?.[0]?.title ?? body;
}
