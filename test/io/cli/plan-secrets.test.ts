/** A plan compares no secret with the secrets in force. These tests show what it uses in their place. */

import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { planCommand } from '../../../src/io/cli/what-if/plan.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { parseSettings } from '../../../src/io/cli/what-if/what-if-edits.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { editLines } from '../../../src/io/tools/plan/edit-lines.ts';
import { withSecretsOf } from '../../../src/io/tools/plan/secrets-in-force.ts';
import { ask, recorded } from '../replay/incident.ts';
import { FILE, KEY, site, WITH_KEY_FILE } from '../replay/intake-site.ts';
import { edited, history, planOf, SITE, written } from './plan-site.ts';

function commandOf(text: string) {
  const read = readConfig(text, { file: 'tocsin.yml', isRecorded: true, isSimulated: true });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

test('a file with every key stays valid with stand-ins for its new secrets', async () => {
  const file = commandOf(
    await readFile(new URL('../config/every-key.yml', import.meta.url), 'utf8'),
  );

  const replaced = withSecretsOf(file, commandOf('route: {receiver: a}\nreceivers: [{name: a}]'));

  expect(replaced.source).toContain('https://new.invalid/new-secret-');
  expect(replaced.config.receivers).toHaveLength(file.config.receivers.length);
});

test.for([
  ['a new receiver', ''],
  ['a receiver that had a webhook', "api_url: 'https://hooks.slack.com/services/hunter2'"],
])("Slack's API in %s stays valid, and lets no guess through", ([, before]) => {
  const fileWith = (keys: string, guess: string) =>
    commandOf(`route: {receiver: a}
receivers:
  - {name: a, webhook_configs: [{url: 'http://127.0.0.1:1/${guess}'}]}
  - {name: b, slack_configs: [${keys && `{channel: c, ${keys}}`}]}`);
  const api = "api_url: 'https://slack.com/api/chat.postMessage', update_message: true";

  const { source } = withSecretsOf(fileWith(api, 'guess'), fileWith(before, 'in-force'));

  expect(source).toContain('in-force');
  expect(source).not.toContain('guess');
});

describe('an intake that has paged, and whose name changes', () => {
  const RENAME = ['name: zabbix', 'name: nagios'] as const;
  const planWith = async (before: string, after: string, hasBase: boolean) => {
    const scenario = site(before).at('1:00').sends('trigger', 'a').at('9:00').sends('close', 'a');
    const flags = hasBase ? ['--base', await written(before)] : [];
    const file = edited(after, RENAME);
    return planOf(await recorded(scenario.at('40:00')), file, ...flags);
  };

  test.for([true, false])('is lost if its key changes too (--base: %s)', async (hasBase) => {
    const otherKey = edited(FILE, [`${KEY}\n`, `other-${KEY}\n`]);
    const otherFile = edited(WITH_KEY_FILE, ['gone.key', 'other.key']);

    expect((await planWith(FILE, otherKey, hasBase)).verdict).toBe('lost');
    expect((await planWith(WITH_KEY_FILE, otherFile, hasBase)).verdict).toBe('lost');
  });

  test('is not lost if --base has the same key, and the plan asks for --base', async () => {
    const without = await planWith(FILE, FILE, false);
    const withBase = await planWith(FILE, FILE, true);

    expect(without.notes).toEqual([
      expect.stringMatching(/intakes.nagios is intakes.zabbix.*--base/),
    ]);
    expect(withBase).toMatchObject({ verdict: 'ok', notes: [] });
  });

  test('is not lost if it names the same key_file', async () => {
    expect(await planWith(WITH_KEY_FILE, WITH_KEY_FILE, false)).toMatchObject({
      verdict: 'ok',
      notes: [],
    });
  });
});

test('a person who replaces another person does not take over the secrets', () => {
  const replaced = SITE.replaceAll('ana', 'cem');
  const renamed = replaced.replace('1/cem', '1/ana');
  const keepsUrl = (file: string, base?: string) =>
    withSecretsOf(commandOf(file), commandOf(SITE), base).source.includes('1/ana');

  expect([keepsUrl(replaced), keepsUrl(replaced, SITE), keepsUrl(renamed)]).not.toContain(true);
  expect(keepsUrl(renamed, SITE)).toBe(true);
});

test("a member's --set keeps the key of a renamed intake, unless it also sets the key", () => {
  const inForce = commandOf(FILE);
  const keepsKey = (...settings: readonly string[]) => {
    const [{ wanted }] = parseSettings(['intakes.0.name=nagios', ...settings], true).value;
    return wanted.edit(inForce).config.intakes[0].keyHash === inForce.config.intakes[0].keyHash;
  };

  expect(keepsKey()).toBe(true);
  expect([keepsKey(`intakes.0.key=${KEY}`), keepsKey(`intakes.0.key=x${KEY}`)]).not.toContain(true);
});

test.for([
  "ntfy_configs: [{topic: '${V}', token: '${V}'}]",
  "ntfy_configs: [{topic: 'alerts-${V}'}]",
  "slack_configs: [{channel: c, api_url: '${V}'}]",
  "slack_configs: [{channel: c, app_token: '${V}', socket_token: '${W}'}]",
  "pagerduty_configs: [{routing_key: '${V}'}]",
  "opsgenie_configs: [{api_key: '${V}'}]",
  "victorops_configs: [{api_key: '${V}', routing_key: '${V}'}]",
  "pushover_configs: [{user_key: '${V}', token: '${V}'}]",
  "telegram_configs: [{bot_token: '${V}', chat_id: 1}]",
  "msteamsv2_configs: [{webhook_url: '${V}'}]",
  "incidentio_configs: [{url: 'http://127.0.0.1:1/', alert_source_token: '${V}'}]",
])('a plan needs no variable for %s', (channel) => {
  const fileWith = (keys: string) =>
    commandOf(`route: {receiver: a}\nreceivers: [{name: a, ${keys}}]`);

  const { config } = withSecretsOf(fileWith(channel), fileWith(''));

  expect(config.receivers[0].integrations).toHaveLength(1);
});

test("a global Slack URL can change from a webhook to Slack's API", () => {
  const fileWith = (url: string, keys: string) =>
    commandOf(`global: {slack_api_url: '${url}'}
route: {receiver: a}
receivers: [{name: a, slack_configs: [{channel: c, ${keys}}]}]`);
  const api = 'https://slack.com/api/chat.postMessage';

  const { source } = withSecretsOf(
    fileWith(api, 'update_message: true'),
    fileWith('http://127.0.0.1:1/hook', ''),
  );

  expect(source).toContain(api);
});

test.for([
  ['intakes', 'key: ${THE_KEY}'],
  ['intakes', 'key_file: the.key'],
  ['heartbeats', 'key: ${THE_KEY}'],
  ['heartbeats', 'key_file: the.key'],
])('a renamed item of %s with %s keeps its recorded key', ([kind, key]) => {
  const fileWith = (name: string, given: string) =>
    `route: {receiver: a}\nreceivers: [{name: a}]\n${kind}:\n  - name: ${name}\n    ${given}\n${kind === 'heartbeats' ? '    interval: 1h\n    grace: 1m' : ''}`;
  const inForce = { ...commandOf(fileWith('old', `key: ${KEY}`)), source: fileWith('old', key) };

  const { config } = withSecretsOf(commandOf(fileWith('new', key)), inForce, inForce.source);

  expect(config[kind]).toMatchObject([{ name: 'new', keyHash: inForce.config[kind][0].keyHash }]);
});

describe('secrets that are also ordinary words of the file', () => {
  const team = (name: string) =>
    `  - {name: ${name}, victorops_configs: [{api_key: abcdefgh, api_url: 'http://127.0.0.1:1/', routing_key: ${name}}]}\n`;
  const FILE_OF_TEAMS = `route: {receiver: none, routes: [{matchers: ['team="database"'], receiver: database}]}
receivers:
${team('network')}${team('database')}  - {name: none}
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90, labels: {team: database}}]`;
  const planWith = async (from: string, to: string) =>
    planOf(await recorded(history(FILE_OF_TEAMS)), edited(FILE_OF_TEAMS, [from, to]));

  test.for([
    ['team="database"', 'team="network"'],
    ['{team: database}', '{team: network}'],
  ])('hide no lost page: %j', async ([from, to]) => {
    const { edits, verdict } = await planWith(from, to);

    expect(verdict).toBe('lost');
    expect(edits).toEqual([expect.stringMatching(/database.* → .*network/)]);
  });

  test.for([
    [team('network'), team('frontend') + team('network')],
    [team('network'), ''],
  ])('refuse no harmless edit: %#', async ([from, to]) => {
    expect((await planWith(from, to)).verdict).toBe('ok');
  });

  test('let no guess through if one of them is the name of a section', () => {
    const guess = `${FILE_OF_TEAMS.replace('abcdefgh', 'intakes')}\nintakes: [{name: a, key: ${KEY}}]`;

    expect(withSecretsOf(commandOf(guess), commandOf(FILE_OF_TEAMS)).source).not.toContain(KEY);
  });
});

describe('the list of edits', () => {
  const FILE_WITH_WORDS = `receivers:
  - {name: database, ntfy_configs: [{topic: database}], victorops_configs: [{routing_key: storage}]}
  - {name: network, ntfy_configs: [{topic: network}], victorops_configs: [{routing_key: frontend}]}
  - {name: mail, email_configs: [{to: database@example.test}]}
delivery_failures: {receiver: storage}
inhibit_rules: [{source_matchers: ['a="http://127.0.0.1:1/?key=eu"']}]
subscriptions: [{name: s, matchers: ['b="http://127.0.0.1:1/?key=eu"']}]
heartbeats: [{name: backup, key: ${KEY}}]
checks: [{name: C, annotations: {fix: 'curl /ping/${KEY}'}}]`;
  const linesOf = (from: string, to: string) =>
    editLines(FILE_WITH_WORDS, edited(FILE_WITH_WORDS, [from, to]));

  test.for([
    ['database@', 'network@'],
    ['receiver: storage', 'receiver: frontend'],
    ['a="http://127.0.0.1:1/?key=eu', 'a="http://127.0.0.1:1/?key=us'],
    ['b="http://127.0.0.1:1/?key=eu', 'b="http://127.0.0.1:1/?key=us'],
  ])('has the edit %j, which only looks like a secret', ([from, to]) => {
    expect(linesOf(from, to)).toHaveLength(1);
  });

  test.for([
    `inhibit_rules: [{source_matchers: [MATCHER]}]`,
    `subscriptions: [{name: s, matchers: [MATCHER]}]`,
    `route: {routes: [{matchers: [MATCHER], receiver: a}]}`,
  ])('masks the password of a URL in %s', (section) => {
    const file = section.replace('MATCHER', `'a="https://me:hunter2@127.0.0.1/?token=hunter2"'`);

    const lines = editLines(file, 'route: {routes: []}').join();

    expect(lines).toContain('https://me:<secret>@');
    expect(lines).not.toContain('hunter2');
  });

  test('masks a secret that an annotation quotes', () => {
    expect(linesOf('curl', 'wget')).toEqual([
      'checks.C.annotations.fix: curl /ping/<secret> → wget /ping/<secret>',
    ]);
  });
});

test('no answer shows the password of a URL in the matcher of a route whose page is lost', async () => {
  const matcher = `'instance!="https://me:hunter3@127.0.0.1/"'`;
  const folder = await recorded(history(edited(SITE, [`"critical"'`, `"critical"', ${matcher}`])));
  const file = await written(edited(SITE, ['"critical"', '"critcal"']));

  const answers = [
    await ask(planCommand, folder, file, '-o', 'json'),
    await ask(whatIfCommand, folder, '--config', file, '-o', 'json'),
  ];

  for (const { talk, text } of answers) {
    expect(text).toContain('https://me:<secret>@');
    expect(text + talk).not.toContain('hunter3');
  }
});
