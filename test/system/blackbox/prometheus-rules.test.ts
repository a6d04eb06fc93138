/** Prometheus and Tocsin evaluate the same rule file on the metrics of one exporter. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { hasTool } from '../../support/tools.ts';
import { configFile, Receiver, scratch, start, until } from './program.ts';

const RULES = `groups:
- name: disks
  interval: 1s
  rules:
  - {record: 'disk:total', expr: sum(disk_bytes)}
  - alert: DiskFull
    expr: disk_bytes > 1000
    for: 1s
    labels:
      severity: '{{ if gt $value 1e9 }}critical{{ else }}warning{{ end }}'
      job: ''
    annotations:
      value: '{{ $value }} {{ .Value | humanize }} {{ humanize1024 $value }} {{ printf "%.2f" $value }}'
      times: '{{ humanizeDuration $value }} {{ humanizeTimestamp $value }} {{ (toTime $value).Year }} {{ parseDuration "1h30m" }}'
      labels: '{{ $labels }} {{ $labels.absent }}|{{ $externalLabels.env }} {{ .ExternalLabels }}'
      texts: '{{ $labels.host | stripPort | toUpper }} {{ stripDomain $labels.host | title }} {{ reReplaceAll "\\\\..*" "" $labels.host }}'
      links: '{{ $externalURL }}{{ graphLink "a{b=\\"ü\\"} > 1" }} {{ externalURL }}{{ tableLink "a" }} {{ pathPrefix }}'
      others: |
        {{ range query "disk_bytes" | sortByLabel "host" -}}
        {{ . | label "host" }}: {{ .Value }} {{ value . | humanizePercentage }}{{ strvalue . }}
        {{ end -}}
      own: '{{ with printf "disk_bytes{host=%q} * 2" $labels.host | query }}{{ . | first | value }}{{ end }}'
      defined: '{{ define "pair" }}{{ .arg0 }}/{{ .arg1 }}{{ end }}{{ template "pair" (args 1 $labels.note) }}'
      empty: ''
      noSample: 'ü {{ query "absent_metric" | first | value }}'
      noNumber: "first line\\n{{ humanize $labels.host }}"
      noField: '{{ if $labels.host.name }}a{{ end }}'
- name: others
  interval: 1s
  rules:
  - {alert: Scalar, expr: 1 / 0, annotations: {value: '{{ $value }} {{ humanize $value }}'}}
  - {alert: Quiet, expr: disk_bytes < 0}
  - {alert: Twice, expr: disk_bytes, labels: {host: same, note: '', env: ''}}
`;

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly generatorURL: string;
  readonly endsAt: string;
}

function comparable(alerts: readonly Alert[]) {
  const key = ({ labels }: Alert): string => `${labels['alertname']} ${labels['host']}`;
  return alerts
    .toSorted((a, b) => key(a).localeCompare(key(b)))
    .map(({ annotations, generatorURL, labels }) => ({ annotations, generatorURL, labels }));
}

it.runIf(hasTool('prometheus'))('both have the same alerts, labels and annotations', async () => {
  let metrics = `disk_bytes{host="db.example.org:9100",note="{{ $value }}"} 1234567890
disk_bytes{host="web.example.org:80",env="test"} 1000000
`;
  // It is the exporter, and the Alertmanager that Prometheus sends to.
  const pushed = new Map<string, Alert>();
  const peer = createServer((request, response) => {
    // A sample with a time of its own does not become stale when a scrape fails.
    if (request.method === 'GET')
      return void response.end(metrics.replaceAll('\n', ` ${Date.now()}\n`));
    // The end of the test may kill Prometheus in the middle of a request.
    void json(request)
      .catch(() => [])
      .then((alerts) => {
        for (const alert of alerts as Alert[]) {
          const key = JSON.stringify(alert.labels);
          if (Date.parse(alert.endsAt) > Date.now()) pushed.set(key, alert);
          else pushed.delete(key);
        }
        response.end();
      });
  });
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => peer.close().closeAllConnections());
  const targets = `static_configs: [{targets: ['127.0.0.1:${(peer.address() as AddressInfo).port}']}]`;
  const folder = await scratch();
  await writeFile(`${folder}/rules.yml`, RULES);
  await writeFile(
    `${folder}/prometheus.yml`,
    `global: {scrape_interval: 1s, external_labels: {env: prod}}
rule_files: [rules.yml]
scrape_configs: [{job_name: disks, ${targets}}]
alerting: {alertmanagers: [{${targets}}]}`,
  );
  const address = `127.0.0.1:${await freePort()}`;
  const url = `http://${address}/prom`;
  const flags = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/tsdb`,
    `--web.listen-address=${address}`,
    `--web.external-url=${url}`,
    '--rules.alert.resend-delay=1ms',
  ];
  const prometheus = spawn('prometheus', flags, { stdio: 'ignore' });
  onTestFinished(() => void prometheus.kill('SIGKILL'));

  const receiver = await Receiver.listen();
  const config = await configFile(
    folder,
    `route: {receiver: team, group_by: ['...'], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
monitors:
- name: prom
  prometheus: {url: '${url}', rule_files: ['rules.yml'], external_labels: {env: prod}}`,
  );
  const daemon = await start({ config, dataDir: `${folder}/data` });
  const ours = async () => comparable((await daemon.getWhenReady('/api/v2/alerts')) as Alert[]);
  const theirs = () => comparable([...pushed.values()]);

  let expected = theirs();
  await until(() => (expected = theirs()).length === 3);
  await expect.poll(ours).toEqual(expected);
  await until(() => receiver.notifications.length === 3);
  const notified = receiver.notifications.flatMap(({ alerts }) => alerts) as unknown as Alert[];
  expect(comparable(notified)).toEqual(expected);

  metrics = metrics.replace('1234567890', '5').replace('1000000', '2500.5');
  await until(async () => {
    expected = theirs();
    return expected.length === 2 && isDeepStrictEqual(await ours(), expected);
  });
  expect(expected[0]?.annotations['value']).toBe('2500.5 2.501k 2.442ki 2500.50');
});
