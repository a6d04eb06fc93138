/** Prometheus rule files in a configuration, and the same verdicts as `promtool check rules`. */

import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';
import { readRuleFile } from '../../../src/io/config/rule-files/rule-file.ts';
import { shareableConfig } from '../../../src/io/tools/pipeline-test/shareable-config.ts';
import { hasTool } from '../../support/tools.ts';
import { command, scratch } from '../../system/blackbox/program.ts';
import { BASE, problemsOf } from './reading.ts';

const group = (keys: string): string => `groups:\n- name: g\n  ${keys}\n`;
const rule = (...keys: readonly string[]): string => group(`rules:\n  - ${keys.join('\n    ')}`);
const alert = (...keys: readonly string[]): string => rule('alert: A', 'expr: up', ...keys);
const record = (...keys: readonly string[]): string => rule('record: a:b', 'expr: up', ...keys);
const summary = (text: string): string => alert(`annotations: {summary: '${text}'}`);

const ACCEPTED = [
  '',
  '# nothing yet\n',
  'groups:\n',
  'groups: []\n',
  'groups:\n-\n',
  `${alert()}---\nother: 1\n`,
  group('rules:'),
  group('rules: [~]'),
  group('interval: 0s'),
  group('interval: 1ms'),
  group('interval: 1w'),
  group('limit: -1'),
  group('limit: 0x10'),
  'groups: [{name: 5, rules: [{alert: true, expr: 1}]}]',
  'groups: [{name: a, rules: [&r {alert: A, expr: up}]}, {name: b, rules: [{<<: *r, for: 1m}]}]',
  'groups: [{name: g, rules: [{alert: A, expr: up}, {alert: A, expr: up}]}]',
  rule('alert: Disk is full!', 'expr: up'),
  alert('for: 0', 'keep_firing_for: 1h30m'),
  alert('for:', 'labels:', 'annotations:'),
  alert("record: ''"),
  alert('labels: {a: 1, b: yes, c: ~, d: "", e: 1.50, f: 2001-01-01}'),
  alert('annotations: {__name__: x}'),
  record('for: 0s', 'annotations: {}', "labels: {a: '{{'}"),
  summary('{{ .Unknown }} {{ humanize }} {{ template "none" }}'),
  summary('{{ range query "up" | sortByLabel "a" }}{{ . | label "a" }}{{ . | value }}{{ end }}'),
  summary('{{ define "x" }}{{ .arg0 }}{{ end }}{{ template "x" (args $externalURL pathPrefix) }}'),
];

/** Each with the line of its problem. */
const REFUSED: readonly (readonly [string, number])[] = [
  ['- a\n', 1],
  ['text\n', 1],
  ['groups: []\nspec: {}\n', 2],
  ['groups: {name: g}\n', 1],
  ['groups:\n- g\n', 2],
  ['groups:\n- rules: []\n', 2],
  ["groups:\n- name: ''\n", 2],
  ['groups:\n- name: g\n- name: g\n', 3],
  ['groups:\n\t- name: g\n', 2],
  [group('name: h'), 3],
  [group('concurency: 2'), 3],
  [group('interval: 5'), 3],
  [group('interval: 1.5m'), 3],
  [group('interval: -1m'), 3],
  [group('limit: many'), 3],
  [group("limit: '5'"), 3],
  [group('rules: {alert: A}'), 3],
  [group('rules: [A]'), 3],
  [rule('expr: up'), 4],
  [rule('alert: A'), 4],
  [rule('alert: A', "expr: ''"), 5],
  [rule('alert: A', 'expr: [up]'), 5],
  [rule('alert: [A]', 'expr: up'), 4],
  [rule('record: a{b="c"}', 'expr: up'), 4],
  [alert('record: a'), 4],
  [alert('expr: up'), 6],
  [alert('severity: page'), 6],
  [alert('for: 5 minutes'), 6],
  [alert('for: 30s1m'), 6],
  [alert("for: ''"), 6],
  [alert('keep_firing_for: 5'), 6],
  [alert('labels: [a]'), 6],
  [alert('labels: {a: [b]}'), 6],
  [alert('labels: {a: b, a: c}'), 6],
  [alert('labels: {__name__: a}'), 6],
  [alert("labels: {'': a}"), 6],
  [alert("labels: {a: '{{ $labels.a '}"), 6],
  [alert('labels: *none'), 6],
  [alert('annotations:', '  summary: {{ $value }}'), 7],
  [alert('annotations:', '  summary: |', '    fine', '    {{ $nothing }}'), 9],
  [record('for: 1m'), 6],
  [record('keep_firing_for: 1m'), 6],
  [record('annotations: {a: b}'), 6],
  [record('labels: {__name__: a}'), 6],
  [summary('{{ if $value }}'), 6],
  [summary('{{ end }}'), 6],
  [summary('{{ $value | toJson }}'), 6],
  [summary('{{ $labels.a-b }}'), 6],
  [summary('{{ define "x" }}a{{ end }}{{ define "x" }}b{{ end }}'), 6],
];

test.each(ACCEPTED)('accepts %j', (text) => {
  expect(readRuleFile(text, 'r.yml', false).problems).toEqual([]);
});

test.each(REFUSED)('refuses %j on line %i', (text, line) => {
  expect(readRuleFile(text, 'r.yml', false).problems[0]).toMatchObject({ file: 'r.yml', line });
});

test.runIf(hasTool('promtool'))('promtool has the same verdict on each of them', async () => {
  const folder = await scratch();
  const texts = [...ACCEPTED, ...REFUSED.map(([text]) => text)];
  const files = texts.map((_, i) => path.join(folder, `${i}.yml`));
  await Promise.all(files.map((file, i) => writeFile(file, texts[i] ?? '')));
  const script = 'promtool check rules --lint=none "$@" 2>&1';
  const { stdout } = await command('sh', '-c', script, 'sh', ...files);
  const verdicts = stdout.split(/^Checking /m).slice(1);
  expect(verdicts).toHaveLength(texts.length);
  expect(texts.filter((_, i) => verdicts[i]?.includes('SUCCESS'))).toEqual(ACCEPTED);
});

const monitor = (keys: string): string =>
  `${BASE}monitors:\n- name: prom\n  prometheus: {${keys}}\n`;

async function read(files: Readonly<Record<string, string>>, patterns = "'rules/*.yml'") {
  const folder = await scratch();
  await mkdir(path.join(folder, 'rules'));
  const config = monitor(`url: 'http://prom', interval: 20s, rule_files: [${patterns}]`);
  for (const [name, text] of Object.entries({ 'tocsin.yml': config, ...files })) {
    await writeFile(path.join(folder, name), text);
  }
  const result = await readConfigFile({ file: path.join(folder, 'tocsin.yml') });
  const findings = result.ok ? result.warnings : result.problems;
  return {
    result,
    groups: result.ok ? (result.command.config.monitors[0]?.ruleGroups ?? []) : [],
    printed: findings.map((each) => problemText(each).replaceAll(`${folder}/`, '')),
  };
}

const RULES = `groups:
- name: g
  interval: 5s
  limit: 3
  query_offset: 1m
  labels: {team: web, severity: low}
  rules:
  - {record: a:b, expr: up}
  - {alert: A, expr: up == 0, for: 30s, keep_firing_for: 1m, labels: {severity: page}, annotations: {a: ''}}
- {name: only records, rules: [{record: c:d, expr: up}]}
`;

test('the groups of all files are in the command, and recording rules are skipped with a warning', async () => {
  const files = { 'rules/a.yml': RULES, 'rules/b.yml': alert() };
  const { groups, printed, result } = await read(files, "'rules/*.yml', ./rules/b.yml");
  const labels = ['severity', 'page', 'team', 'web'];
  const rules = [
    { name: 'A', forMs: 30_000, keepFiringMs: 60_000, labels, annotations: ['a', ''] },
  ];
  expect(groups).toMatchObject([
    { name: 'g', file: 'rules/a.yml', intervalMs: 5_000, limit: 3, queryOffsetMs: 60_000, rules },
    { name: 'g', file: 'rules/b.yml', intervalMs: 20_000, limit: 0, queryOffsetMs: 0 },
  ]);
  expect(groups[0]?.id).not.toBe(groups[1]?.id);
  expect(result).toMatchObject({ summary: expect.stringContaining('2 alerting rules') });
  expect(printed).toEqual([
    'rules/a.yml:8:6: groups[0].rules[0].record: skipped 2 recording rules: a:b, c:d (hint: recording rules must stay in Prometheus)',
  ]);
});

test('the keys of Thanos, Mimir and vmalert are honoured, or ignored with a warning', async () => {
  const { groups, printed } = await read({
    'rules/a.yml': `namespace: n
groups:
- name: thanos
  partial_response_strategy: WARN
  rules: &rules [{alert: A, expr: up}]
- {name: strict, partial_response_strategy: abort, type: prometheus, rules: *rules}
- {name: mimir, source_tenants: [a, b], evaluation_delay: 1m, align_evaluation_time_on_interval: true, rules: *rules}
- name: vmalert
  concurrency: 2
  eval_delay: 1.5s
  eval_offset: 5s
  eval_alignment: false
  headers: ['A: b']
  notifier_headers: ['A: b']
  tenant: '1:2'
  params: {nocache: ['1'], extra_label: [a=b, c=d]}
  rules: [{alert: A, expr: up, debug: true, update_entries_limit: 5}]
- {name: odd, partial_response_strategy: maybe, eval_delay: soon, params: 1, rules: *rules}
- {name: logs, type: vlogs, rules: [{record: a, expr: '* | stats count()', annotations: {a: b}}]}
`,
  });
  expect(
    groups.map((each) => [each.name, each.allowsPartial, each.queryOffsetMs, each.params]),
  ).toEqual([
    ['thanos', true, 0, undefined],
    ['strict', undefined, 0, undefined],
    ['mimir', undefined, 60_000, undefined],
    ['vmalert', undefined, 1_500, 'nocache=1&extra_label=a%3Db&extra_label=c%3Dd'],
    ['odd', undefined, 0, undefined],
  ]);
  expect(printed.map((line) => /(\w+): (?:is ignored|skipped)/.exec(line)?.[1]).join(' ')).toBe(
    'namespace source_tenants align_evaluation_time_on_interval concurrency eval_offset eval_alignment headers ' +
      'notifier_headers tenant debug update_entries_limit partial_response_strategy eval_delay params type',
  );
});

test.each([
  ['ALERTS{severity="info"} == 1', 1],
  ['time() - ALERTS_FOR_STATE > 60', 1],
  ['count({__name__="ALERTS"})', 1],
  ['MY_ALERTS + job:ALERTS + up{job="ALERTS"} # ALERTS', 0],
])('%s gets %i warnings that point to the metrics of rules', (expr, count) => {
  const { warnings } = readRuleFile(rule('alert: A', `expr: '${expr}'`), 'r.yml', false);
  expect(warnings.filter(({ hint }) => hint.includes('/tocsin/v1/rules/metrics'))).toHaveLength(
    count,
  );
});

test('a rule keeps its id while group, name and labels stay', async () => {
  const idOf = async (files: Readonly<Record<string, string>>) =>
    (await read(files)).groups.at(-1)?.rules.at(-1)?.id;
  const id = await idOf({ 'rules/a.yml': alert() });
  const moved = rule(
    '{alert: B, expr: up}\n  - alert: A',
    'expr: down',
    'for: 1m',
    'annotations: {a: b}',
  );
  expect(await idOf({ 'rules/a.yml': RULES, 'rules/z.yml': moved })).toBe(id);
  expect(await idOf({ 'rules/a.yml': alert('labels: {a: b}') })).not.toBe(id);
  expect(await idOf({ 'rules/a.yml': alert().replace('name: g', 'name: h') })).not.toBe(id);
  expect(await idOf({ 'rules/a.yml': alert(), 'rules/b.yml': alert() })).not.toBe(id);
});

test('a broken or missing file is a problem; a pattern without files is a warning', async () => {
  const broken = await read({ 'rules/a.yml': alert('fro: 1m') }, "'rules/*', none.yml");
  expect(broken.result.ok).toBe(false);
  expect(broken.printed).toEqual([
    expect.stringMatching(/^rules\/a.yml:6:5: groups\[0\].rules\[0\].fro: unknown key/),
    expect.stringMatching(/^tocsin.yml:7:\d+: .*rule_files\[1\]: "none.yml" matches no file/),
  ]);
  expect(await read({})).toMatchObject({
    result: { ok: true },
    printed: [expect.stringContaining('matches no file')],
  });
});

test('a monitor needs a URL and a rule file', () => {
  expect(problemsOf(monitor('url: [], rule_files: []'))).toEqual([
    expect.stringContaining('url: has 0 URLs'),
    expect.stringContaining('rule_files: is empty'),
  ]);
});

test('secrets of the monitor are hidden, and its external labels are not', () => {
  const text = monitor(
    "url: ['http://u:first@a', 'http://u:second@b?token=third'], external_labels: {key: shown}, " +
      'http_config: {authorization: {credentials: fourth}}',
  );
  expect(redactSecrets(text)).not.toMatch(/first|second|third|fourth/);
  expect(redactSecrets(text)).toContain('key: shown');
});

test('the files of a recorded test give the same rules', async () => {
  const { groups, result } = await read({ 'rules/a.yml': RULES, 'rules/b.yml': alert() });
  const shared = result.ok ? shareableConfig(result.command, 'tocsin.yml') : [];
  const again = await read(Object.fromEntries(shared.map(({ name, text }) => [name, text])));
  expect(again.groups).toEqual(groups.map((each) => ({ ...each, file: expect.any(String) })));
});
