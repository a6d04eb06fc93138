/** Prometheus rules in the tools that read a log, and in `tocsin test`. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { planCommand } from '../../../src/io/cli/what-if/plan.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { evaluationOf, type RuleResultSketch } from '../../support/rule-groups.ts';
import { Scenario } from '../../support/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, recorded } from './incident.ts';

const FILE = `
route: {receiver: team, group_by: ['...'], group_wait: 0s, group_interval: 10s}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
monitors:
  - {name: prom, prometheus: {url: 'http://127.0.0.1:1/private', rule_files: [rules.yml]}}
`;
const RULES = `groups:
- name: private-hosts
  rules:
  - {alert: HostDown, expr: private_up == 0, for: 2m, labels: {severity: page}}
`;

/** The path of a configuration with this rule file. */
async function configWith(rules: string, file = FILE): Promise<string> {
  const own = await temporaryFolder();
  await writeFile(path.join(own, 'rules.yml'), rules);
  await writeFile(path.join(own, 'tocsin.yml'), file);
  return path.join(own, 'tocsin.yml');
}

async function commandOf(rules: string, file = FILE): Promise<ApplyConfig> {
  const read = await readConfigFile({ file: await configWith(rules, file) });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

const A = { 'private-a': 0 };
const B = { 'private-b': 0 };
/** One for each minute: a is down for five with a failed query among them, and b twice for two. */
const RESULTS: readonly RuleResultSketch[] = [
  A,
  { ...A, ...B },
  { ...A, ...B },
  'private error',
  A,
  B,
  B,
  ...Array.from({ length: 5 }, () => ({})),
];

let scenario: Scenario;
let folder = '';
/** After the evaluation of minute 1, when both are pending. */
let snapshotAt = 0;

beforeEach(async () => {
  scenario = new Scenario({ config: null }).append(await commandOf(RULES));
  for (const [minute, result] of RESULTS.entries()) {
    scenario.at(`${minute}:00`).append(...evaluationOf(scenario.state, scenario.now, result));
    if (minute === 1) snapshotAt = scenario.log.length;
  }
  folder = await recorded(scenario, [snapshotAt]);
});

test('a plan is incomplete for a rule with other labels, and fails for a rule that would not have fired', async () => {
  const plan = async (rules: string) =>
    (await ask(planCommand, folder, await configWith(rules))).code;

  expect(await plan(RULES.replace('severity: page', 'severity: page, team: db'))).toBe(3);
  expect(await plan(RULES.replace('for: 2m', 'for: 1h'))).toBe(1);
});

test('replay and explain show what was pending, and when the rule failed', async () => {
  const replayed = await ask(replayCommand, folder, '--alert', 'HostDown', '--what', 'rule');
  expect(replayed.lines.slice(1).map((line) => line.split(' | ').at(-1))).toEqual([
    'fails, and its alerts stay as they are: private error (group private-hosts of prom)',
    'has a result again (group private-hosts of prom)',
  ]);
  const fired = await ask(
    replayCommand,
    folder,
    '--alert',
    'HostDown',
    '--what',
    'firing',
    '--full',
  );
  expect(fired.lines[1]).toContain('a result of its rule [');
  const explained = (await ask(explainCommand, folder, 'instance="private-a"')).lines.join('\n');
  expect(explained).toMatch(
    /00:00.*result of its rule[^]*02:00.*it fired[^]*03:00.*its rule fails[^]*05:00.*resolved/,
  );
  const range = ['--from', '2026-01-05T00:01:10Z', '--to', '2026-01-05T00:01:50Z'];
  const pending = await ask(explainCommand, folder, 'instance="private-b"', ...range, '-o', 'json');
  expect(JSON.parse(pending.text)).toMatchObject({
    stories: [{ breach: { state: 'pending', firesAt: '2026-01-05T00:03:00.000Z' } }],
  });
});

describe('a what-if', () => {
  const tuned = async (...flags: readonly string[]) =>
    (await ask(tuneCommand, folder, '--check', 'HostDown', ...flags)).lines
      .slice(1)
      .map((line) => line.split(' | ').slice(0, 2).join(' '));

  test('judges the recorded results by another for or keep_firing_for', async () => {
    expect(await tuned('--for', '1m,10m')).toEqual(['2m 1', '1m 3', '10m -']);
    expect(await tuned('--keep-firing-for', '3m')).toEqual(['0s 1', '3m 1']);
    const kept = await ask(whatIfCommand, folder, '--set', 'rules.HostDown.keep_firing_for=3m');
    expect(kept.lines.join('\n')).toContain('2m50s later; B: HostDown still fires');
    const without = await ask(
      whatIfCommand,
      folder,
      '--without',
      'rule:HostDown',
      '--fail-if-lost',
    );
    expect(without.code).toBe(1);
  });

  test('begins with the label sets of a snapshot', async () => {
    const out = path.join(await temporaryFolder(), 'out');
    await ask(exportCommand, folder, '--out', out, '--from', '2026-01-05T00:01:30Z');
    folder = out;
    expect(await tuned('--for', '1m')).toEqual(['2m 1', '1m 3']);
  });

  test('gives a rule its whole result again after its alerts have expired only in B', async () => {
    for (const minute of [20, 30, 40, 41, 42, 43]) {
      scenario.at(`${minute}:00`).append(...evaluationOf(scenario.state, scenario.now, A));
    }
    const file = await configWith(RULES);
    await writeFile(file, `${FILE}series_expiry: 3m\n`);
    const { lines } = await ask(whatIfCommand, await recorded(scenario), '--config', file);
    expect(lines.join('\n')).toMatch(/30:00 \| later B .* 12m later/);
  });

  test('says that another query cannot be answered', async () => {
    const set = await ask(whatIfCommand, folder, '--set', 'rules.HostDown.expr=up < 1');
    const file = await configWith(RULES.replace('== 0', '< 1'));
    const whole = await ask(whatIfCommand, folder, '--config', file);
    const same = await ask(whatIfCommand, folder, '--config', await configWith(RULES));
    expect([set.code, whole.code, same.code]).toEqual([2, 3, 0]);
    expect(set.talk).toContain('cannot be answered');
    expect(whole.talk).toContain('cannot be answered: HostDown');
  });
});

test('config log names changed params of a rule group without their values', async () => {
  const later = await recorded(
    scenario.append(await commandOf(`${RULES}  params: {token: [hunter2]}\n`)),
  );
  const { text } = await ask(configCommand, 'log', later, '-o', 'json');
  expect(text).toContain('params');
  expect(text).not.toContain('hunter2');
});

test('config log names the rules that changed, and snapshot show the label sets', async () => {
  const changed = `${RULES.replace('2m', '5m')}  - {alert: Slow, expr: slow}\n  interval: 30s\n`;
  const later = await recorded(scenario.append(await commandOf(changed)));
  const { text } = await ask(configCommand, 'log', later, '-o', 'json');
  expect(text).toContain('rule HostDown: for 2m → 5m');
  expect(text).toContain('rule Slow is new');
  expect(text).toContain('rule group private-hosts of prom: interval 1m → 30s');
  const shown = await ask(snapshotCommand, 'show', folder, '--where', 'instance="private-b"');
  expect(shown.lines.join('\n')).toMatch(/pending \| 01:00 \| 0 \| .*private-b/);
  expect(shown.text).not.toContain('private-a');
});

test.for([[], ['--from', '2026-01-05T00:03:30Z']])('a redacted export %j', async (range) => {
  const out = path.join(await temporaryFolder(), 'out');
  expect(await ask(exportCommand, folder, '--out', out, '--redact', ...range)).toMatchObject({
    code: 0,
  });
  const replayed = await ask(replayCommand, out, '-o', 'json');
  const state = await ask(snapshotCommand, 'show', out, '-o', 'json');
  expect(replayed.text).toContain('"resolved"');
  expect(state.text).toContain('"evaluatedAt"');
  expect(replayed.text + state.text).not.toMatch(/private|HostDown|prom\/graph/);
});

test.for([0, 1])(
  'a redacted export has an edit and a failing replica, from snapshot %i',
  async (from) => {
    const edited = new Scenario({ config: null }).append(await commandOf(RULES));
    for (const clock of ['0:00', '2:00'])
      edited.at(clock).append(...evaluationOf(edited.state, edited.now, A));
    const file = FILE.replace('[rules.yml]', '[rules.yml], external_labels: {env: private}');
    edited.at('2:30').append(await commandOf(`${RULES}  params: {token: [private]}\n`, file));
    const snapshots = [edited.log.length];
    const replica = '0123456789abcdef';
    const labels = ['alertname', 'HostDown', 'env', 'private', 'instance', 'private-a'];
    for (const command of evaluationOf(edited.at('3:00').state, edited.now, {})) {
      const appeared = [{ labels, annotations: [], value: '0', lackedBy: [replica] }];
      const replicas = [
        { id: replica, failures: 1 },
        { id: 'ff', failures: 0 },
      ];
      edited.append({
        ...command,
        results: command.results.map((each) => ({ ...each, appeared, replicas })),
      });
    }
    expect(edited.at('4:00').timeline('resolved')).toEqual([expect.stringContaining('replaced')]);
    const out = path.join(await temporaryFolder(), 'out');
    const range = from === 0 ? [] : ['--from', '2026-01-05T00:02:45Z'];
    const exported = await ask(
      exportCommand,
      await recorded(edited, snapshots),
      '--out',
      out,
      '--redact',
      ...range,
    );
    expect(exported).toMatchObject({ code: 0 });
    const replayed = await ask(replayCommand, out, '-o', 'json');
    const state = await ask(snapshotCommand, 'show', out, '-o', 'json');
    expect(replayed.text).toContain('"replaced"');
    expect(replayed.text + state.text).not.toMatch(/private|HostDown|0123456789abcdef/);
  },
);

describe('tocsin test', () => {
  async function tested(results: string, expected: string) {
    const rules = `${RULES}  - {alert: HostDown, expr: b, keep_firing_for: 2m, labels: {size: '{{ $value }}'}}\n`;
    const file = path.join(path.dirname(await configWith(rules)), 'test.yml');
    await writeFile(
      file,
      `{config: tocsin.yml, tests: [{name: a, results: [${results}], expect: {${expected}}}]}`,
    );
    return ask(testCommand, file);
  }

  test('takes the results of rules, and makes their alerts as a monitor does', async () => {
    const run = await tested(
      `{rule: HostDown, where: 'severity="page"', at: 30s..5m, labels: {host: a}},
       {rule: HostDown, where: 'severity="page"', at: 3m, error: timeout},
       {rule: HostDown, where: 'size!=""', at: 10m, value: 1e6}`,
      `pages: [{at: 4m, firing: ['{host="a",severity="page"}']}, {at: 6m..6m10s, resolved: [HostDown]},
        {at: 10m, firing: ['{size="1e+06"}']}, {at: 13m..13m10s, resolved: [HostDown]}]`,
    );
    expect(run).toMatchObject({ code: 0 });
  });

  test.for([
    ['rule: HostDwn, at: 1m', 'did you mean "HostDown"'],
    ['rule: HostDown, at: 1m', 'choose by where and group'],
    ['rule: HostDown, at: 1m, value: many', 'is not a number'],
    [`rule: HostDown, where: 'size!=""', at: 1m..100d`, 'over 100000 evaluations'],
  ] as const)('refuses {%s}', async ([result, message]) => {
    const { talk, text } = await tested(`{${result}}`, 'none: [{}]');
    expect(talk + text).toContain(message);
  });

  test('records the alerts of rules', async () => {
    const file = path.join(await temporaryFolder(), 'all.yml');
    expect((await ask(testCommand, '--record', folder, file)).talk).toContain('as they fired');
    expect(await readFile(file, 'utf8')).toMatch(/firing: .*HostDown/);
  });
});
