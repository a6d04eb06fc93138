/** The texts of checks: as Prometheus renders the annotations of its rules. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { alertTexts, annotationErrorOf } from '../../../../src/io/base/template/alert-texts.ts';
import { hasTool } from '../../../support/tools.ts';
import { BASE, configOf, warningsOf } from '../../config/reading.ts';

const LABELS = { alertname: 'Test', host: 'web-1.example.org:9100', job: 'node', empty: '' };

function rendered(texts: readonly string[], value: number): readonly string[] {
  const annotations = texts.map((text, i) => [`a${i}`, text] as const).flat();
  const labels = labelsFrom(Object.entries(LABELS));
  return Object.values(alertTexts({ annotations, labels, value }));
}

const TEXTS = [
  '{{ $labels.host }} {{ .Labels.job }} {{ $labels.nothing }}|{{ $labels.empty }}',
  '{{ $value | printf "%.2f" }} {{ printf "%g" .Value }}',
  '{{ $value | humanize }} {{ humanize1024 $value }} {{ humanizePercentage $value }}',
  '{{ $value | humanizeDuration }}',
  '{{ $value | humanizeTimestamp }}',
  '{{ ($value | toTime).Format "2006-01-02 15:04" }}',
  '{{ if gt $value 10.0 }}high{{ else }}low{{ end }}{{ $x := "a" }}{{ $x }}',
  '{{ $labels.host | stripPort }} {{ stripDomain $labels.host }} {{ stripPort "[::1]:80" }}',
  '{{ stripDomain "10.1.2.3:80" }} {{ stripDomain "x.example" }} {{ stripPort "host" }}',
  '{{ title "the quick fOX" }} {{ toUpper "a" }} {{ toLower "A" }}',
  '{{ reReplaceAll "(.*):.*" "$1" $labels.host }} {{ match "^web" $labels.host }}',
  '{{ parseDuration "1h30m" }} {{ parseDuration "5ms" }}',
  '{{ range $name, $text := $labels }}{{ if eq $name "job" }}{{ $text }}{{ end }}{{ end }}',
  '{{- $labels.job -}} x',
  'plain, no template',
];

const VALUES = [95.5, 0, -12.5, 0.000123, 1_234_567.8, 86_461, 3];

const hasPromtool = hasTool('promtool');

describe('the texts of a check', () => {
  it.skipIf(!hasPromtool)('are what `promtool test rules` expects of those of a rule', () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-rules-'));
    const { alertname, ...labels } = LABELS;
    const series = `m{${Object.entries(labels)
      .filter(([, text]) => text !== '')
      .map(([name, text]) => `${name}="${text}"`)
      .join(',')}`;
    const rules = VALUES.map((_, i) => ({
      alert: `${alertname}${i}`,
      expr: `{__name__="m",i="${i}"}`,
      annotations: Object.fromEntries(TEXTS.map((text, j) => [`a${j}`, text])),
    }));
    const tests = VALUES.map((value, i) => ({
      interval: '1m',
      input_series: [{ series: `${series},i="${i}"}`, values: `${value}x10` }],
      alert_rule_test: [
        {
          eval_time: '5m',
          alertname: `${alertname}${i}`,
          exp_alerts: [
            {
              exp_labels: { host: labels.host, job: labels.job, i: String(i) },
              exp_annotations: Object.fromEntries(
                rendered(TEXTS, value).map((text, j) => [`a${j}`, text]),
              ),
            },
          ],
        },
      ],
    }));
    try {
      const at = (name: string, content: unknown) =>
        writeFileSync(path.join(folder, name), JSON.stringify(content));
      at('rules.yml', { groups: [{ name: 'g', rules }] });
      at('test.yml', { rule_files: ['rules.yml'], tests });
      const run = spawnSync('promtool', ['test', 'rules', path.join(folder, 'test.yml')], {
        encoding: 'utf8',
      });
      expect(run.stdout + run.stderr).toContain('SUCCESS');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('show a value without other text in full', () => {
    expect(rendered(['{{ $value }} {{ .Value }} {{- $value -}} B'], 1_000_000)).toEqual([
      '1000000 10000001000000B',
    ]);
  });

  it('say in their place why they cannot be rendered', () => {
    expect(rendered(['{{ $labels.job }}: {{ template "x" }}'], 1)).toEqual([
      '<error expanding template: template "x" not defined>',
    ]);
    const endless = '{{ range $labels }}'.repeat(12) + 'x' + '{{ end }}'.repeat(12);
    expect(rendered([endless], 1)[0]).toContain('over 10000 steps');
  });

  it('remain unchanged where they are not templates', () => {
    expect(rendered(['{{ $value }} {{ unknown }}'], 1)).toEqual(['1 {{ unknown }}']);
    expect(rendered(['{{ $value }}: ssh {{ .Host }}'], 1)).toEqual(['1: ssh {{ .Host }}']);
  });
});

describe('a text that is not a template', () => {
  it.each([
    ['{{ $labels.x }} {{ .Value }} {{ $value | humanize }}', null],
    ['no braces }}', null],
    ['{{ $value', 'unclosed action'],
    ['{{ $lables.x }}', 'undefined variable "$lables"'],
    ['{{ $externalURL }}/graph', 'undefined variable "$externalURL"'],
    [
      '{{ query "up" }}',
      'function "query" not defined: a check has its reading and no other series',
    ],
  ])('%s', (text, fault) => {
    expect(annotationErrorOf(text)).toBe(fault);
  });
});

it.each(['ssh {{host}}', 'ssh {{ .Host }}', '{{ query "up" }}', '{{'])(
  'the annotation %s of a check is no template: it is taken with a warning',
  (text) => {
    const source = `${BASE}checks: [{name: a, series: a, above: 1, annotations: {run: '${text}'}}]\n`;
    expect(configOf(source).checks[0]?.annotations).toEqual(['run', text]);
    expect(warningsOf(source)).toEqual([
      expect.stringContaining(
        'checks[0].annotations.run: is not a template, and is sent as text: ',
      ),
    ]);
  },
);

it.each([
  ['{{ "{{ $value }}" }} is {{ $value }}', '{{ $value }} is 1000000'],
  ['{{ `}} {{ .Value }}` }} {{- $value -}} !', '}} {{ .Value }}1000000!'],
  ['{{/* " */}}"{{ $value }}" {{ "\\"{{$value}}" }}', '"1000000" "{{$value}}'],
])('the value is printed in full, and a quoted text stays as it is: %s', (text, expected) => {
  const texts = alertTexts({ annotations: ['summary', text], labels: [], value: 1e6 });
  expect(texts['summary']).toBe(expected);
});
