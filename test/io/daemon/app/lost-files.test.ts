/** A configuration that is valid by itself, but has lost rule files or template files of the running configuration. */

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readConfiguration } from '../../../../src/io/daemon/app/config/configuration.ts';
import {
  refusalOfLostRules,
  refusalOfLostTemplates,
} from '../../../../src/io/daemon/app/config/lost-files.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { Scenario } from '../../../support/scenario.ts';

type Files = Readonly<Record<string, string>>;

async function read(file: string) {
  const options = { file, externalUrl: null, classicNames: false, environment: null };
  const result = await readConfiguration(options);
  if (!result.ok) throw new Error(result.message);
  return result;
}

async function written(files: Files) {
  const folder = await mkdtemp(join(tmpdir(), 'tocsin-lost-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return read(join(folder, 'tocsin.yml'));
}

async function refusal(before: Files, after: Files): Promise<string | null> {
  const { state } = new Scenario().append((await written(before)).command);
  const { command, details } = await written(after);
  return (
    refusalOfLostTemplates(command, details, state) ??
    runToCompletion(refusalOfLostRules(command, details, state))
  );
}

/** `patterns` has the `rule_files` of each monitor, and `rules` the names of the rules in each file, both as words. */
function withRules(patterns: Files, rules: Files): Files {
  const monitors = Object.entries(patterns).map(([name, list]) => ({
    name,
    prometheus: { url: 'http://127.0.0.1:1', rule_files: list.split(' ') },
  }));
  const files = Object.entries(rules).map(([file, names]) => {
    const group = { name: 'g', rules: names.split(' ').map((alert) => ({ alert, expr: 'up' })) };
    return [file, JSON.stringify({ groups: [group] })];
  });
  const config = { route: { receiver: 'a' }, receivers: [{ name: 'a' }], monitors };
  return { 'tocsin.yml': JSON.stringify(config), ...Object.fromEntries(files) };
}

const RULES = { 'web/a.yml': 'A1 A2', 'web/b.yml': 'B', 'db/c.yml': 'C' };
const WEB_RULES = { 'web/a.yml': 'A1 A2', 'web/b.yml': 'B' };
const PATTERNS = './web/*.yml db/*.yml empty/*.yml';
const RUNNING = withRules({ p: PATTERNS }, RULES);

it.each([
  ['a typo in a pattern', { p: 'web/*.yml bd/*.yml empty/*.yml' }, RULES, 'bd/*.yml'],
  ['a folder that has become empty', { p: PATTERNS }, WEB_RULES, 'db/*.yml'],
  ['a typo in a renamed monitor', { q: 'web/*.yml bd/*.yml' }, RULES, 'bd/*.yml'],
  [
    'a typo beside new rules',
    { p: 'web/*.yml bd/*.yml' },
    { ...RULES, 'web/d.yml': 'D E' },
    'bd/*.yml',
  ],
])('refuses %s', async (_, patterns, rules, pattern) => {
  expect(await refusal(RUNNING, withRules(patterns, rules))).toContain(
    `"${pattern}" matches no file, so rules such as "C" of db/c.yml would be removed`,
  );
});

it('refuses a typo in one of two monitors that share their rules', async () => {
  const [before, after] = ['db', 'bd'].map((folder) =>
    withRules({ eu: 'db/*.yml', us: `${folder}/*.yml` }, RULES),
  );
  expect(await refusal(before, after)).toContain('"bd/*.yml" matches no file');
});

it.each([
  ['a folder that was always empty', { p: PATTERNS }, RULES],
  ['a new pattern for a folder that is still empty', { p: `${PATTERNS} new/*.yml` }, RULES],
  ['a deleted rule', { p: PATTERNS }, { ...RULES, 'web/a.yml': 'A1' }],
  [
    'a deleted file beside others',
    { p: `${PATTERNS} new/*` },
    { 'web/a.yml': 'A1', 'db/c.yml': 'C' },
  ],
  ['the last file deleted with its pattern', { p: 'web/*.yml empty/*.yml' }, WEB_RULES],
  ['a file that moves to another pattern', { p: PATTERNS }, { ...WEB_RULES, 'empty/c.yml': 'C' }],
  [
    'a file that moves to another monitor',
    { p: PATTERNS, q: 'q/*' },
    { ...WEB_RULES, 'q/c.yml': 'C' },
  ],
  ['a removed monitor', {}, RULES],
])('accepts %s', async (_, patterns, rules) => {
  expect(await refusal(RUNNING, withRules(patterns, rules))).toBeNull();
});

it('refuses the loss of a template file only while a receiver calls its template', async () => {
  const calling = (title: string): Files => ({
    'tocsin.yml': `route: {receiver: a}
templates: ['*.tmpl']
receivers: [{name: a, slack_configs: [{api_url: 'http://127.0.0.1:1', title: '${title}'}]}]`,
  });
  const withoutFile = calling('{{ template "own" . }}');
  const running = { ...withoutFile, 'own.tmpl': '{{ define "own" }}x{{ end }}' };
  expect(await refusal(running, withoutFile)).toMatch(/"own", which no file defines.*own\.tmpl/);
  expect(await refusal(running, calling('plain'))).toBeNull();
  expect(await refusal(withoutFile, withoutFile)).toBeNull();
});
