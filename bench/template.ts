/**
 * Measures the processor time of templates: rendering all fields of a default Slack message about five alerts, and
 * parsing 60 kB of template files. Prints one JSON line for each case.
 *
 * If a current `amtool` is installed, `amtool template render` renders the same fields for comparison. Its figure is
 * the time of a process that renders many messages, minus the time of a process that renders none.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { dataValue, type TemplateData } from '../src/io/base/template/data.ts';
import { DEFAULT_TEMPLATES } from '../src/io/base/template/default-texts.ts';
import type { Source } from '../src/io/base/template/parse/ast.ts';
import { Templates } from '../src/io/base/template/templates.ts';
import type { RenderContext } from '../src/io/base/template/values.ts';

const MESSAGES = 20_000;
const ROUNDS = 5;
const SOURCE_CHARACTERS = 60_000;

const FIELDS =
  'color title titlelink username fallback pretext text callbackid footer iconemoji iconurl'
    .split(' ')
    .map((field) => `{{ template "slack.default.${field}" $ }}`);

const labels = (instance: string) => ({
  alertname: 'HighCpu',
  cluster: 'eu-1',
  instance,
  job: 'node',
  severity: 'critical',
});
const DATA: TemplateData = {
  Receiver: 'team-x',
  Status: 'firing',
  Alerts: [1, 2, 3, 4, 5].map((n) => ({
    Status: 'firing',
    Labels: labels(`web-${n}:9100`),
    Annotations: { summary: 'CPU usage above 90 %', description: `web-${n} is busy for an hour` },
    StartsAt: 1_774_745_887_123,
    EndsAt: 0,
    GeneratorURL: 'http://prometheus:9090/graph?g0.expr=up',
    Fingerprint: '0123456789abcdef',
  })),
  NotificationReason: 'first notification',
  GroupLabels: { alertname: 'HighCpu', cluster: 'eu-1' },
  CommonLabels: { alertname: 'HighCpu', cluster: 'eu-1', job: 'node', severity: 'critical' },
  CommonAnnotations: { summary: 'CPU usage above 90 %' },
  RouteLabels: {},
  ExternalURL: 'http://alerts.example.org:9093',
};
const CONTEXT: RenderContext = {
  nowMs: 1_774_745_917_123,
  zones: { at: () => ({ offsetSeconds: 0, abbreviation: 'UTC' }) },
};

const parseMs = Array.from({ length: ROUNDS }, () => cpuMs(parseLargeSet));
report({ what: 'parse', characters: SOURCE_CHARACTERS, firstMs: parseMs[0], ms: median(parseMs) });

const templates = Templates.parse(DEFAULT_TEMPLATES);
renderMessages();
const ours = perSecond(median(Array.from({ length: ROUNDS }, () => cpuMs(renderMessages))));
const amtool = amtoolPerSecond();
const ratio = amtool === null ? null : Number((ours / amtool).toFixed(2));
report({ what: 'slack', alerts: 5, perSecond: ours, amtoolPerSecond: amtool, ratio });

function renderMessages(): void {
  for (let message = 0; message < MESSAGES; message++) {
    const value = dataValue(DATA);
    for (const field of FIELDS) templates.text(field, value, CONTEXT);
  }
}

/** The default templates again and again, under other names. */
function parseLargeSet(): void {
  const files: Source[] = [];
  for (let length = 0; length < SOURCE_CHARACTERS;) {
    for (const { text } of DEFAULT_TEMPLATES) {
      const own = text.replaceAll('define "', `define "${files.length}.`);
      files.push({ name: `${files.length}.tmpl`, text: own });
      length += own.length;
    }
  }
  Templates.parse(files);
}

/** Null without the program. */
function amtoolPerSecond(): number | null {
  const found = spawnSync('sh', ['-c', 'command -v amtool-later'], { encoding: 'utf8' });
  if (found.status !== 0) return null;
  const program = realpathSync(found.stdout.trim());
  const defaults = path.join(
    path.dirname(program),
    '../share/prometheus/alertmanager/default.tmpl',
  );
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-bench-'));
  try {
    const data = path.join(folder, 'data.json');
    writeFileSync(data, JSON.stringify(amtoolData()));
    const msOf = (messages: number) =>
      childCpuMs(program, [
        'template',
        'render',
        `--template.glob=${defaults}`,
        `--template.data=${data}`,
        '--template.type=text',
        `--template.text={{ range ${messages} }}${FIELDS.join('')}{{ end }}`,
      ]);
    const none = median(Array.from({ length: ROUNDS }, () => msOf(0)));
    const many = median(Array.from({ length: ROUNDS }, () => msOf(MESSAGES)));
    return perSecond(many - none);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function amtoolData(): unknown {
  return {
    receiver: DATA.Receiver,
    status: DATA.Status,
    alerts: DATA.Alerts.map((alert) => ({
      status: alert.Status,
      labels: alert.Labels,
      annotations: alert.Annotations,
      startsAt: new Date(alert.StartsAt).toISOString(),
      generatorURL: alert.GeneratorURL,
      fingerprint: alert.Fingerprint,
    })),
    groupLabels: DATA.GroupLabels,
    commonLabels: DATA.CommonLabels,
    commonAnnotations: DATA.CommonAnnotations,
    externalURL: DATA.ExternalURL,
  };
}

/** Processor time of a program, which the shell knows when it has ended. */
function childCpuMs(program: string, args: readonly string[]): number {
  const { stdout } = spawnSync(
    'sh',
    ['-c', '"$0" "$@" >/dev/null || exit; times', program, ...args],
    {
      encoding: 'utf8',
    },
  );
  const [children = ''] = stdout.trim().split('\n').slice(-1);
  const times = [...children.matchAll(/(\d+)m([\d.]+)s/g)];
  if (times.length !== 2) throw new Error(`amtool failed, or the shell has no times: ${stdout}`);
  return times.reduce(
    (sum, [, minutes, s]) => sum + Number(minutes) * 60_000 + Number(s) * 1_000,
    0,
  );
}

function cpuMs(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return Number(((user + system) / 1_000).toFixed(1));
}

function perSecond(ms: number): number {
  return Math.round((MESSAGES / ms) * 1_000);
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN;
}

function report(figures: Readonly<Record<string, unknown>>): void {
  console.log(JSON.stringify({ bench: 'template', ...figures }));
}
