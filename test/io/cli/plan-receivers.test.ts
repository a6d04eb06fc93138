/** A webhook may lead to a pager or to a chat. These tests show when a plan lets a new webhook replace another webhook. */

import { describe, expect, test } from 'vitest';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { define } from '../../support/scenario-definitions.ts';
import { recorded, scenarioWith } from '../replay/incident.ts';
import { edited, history, hook, planOf, reload, SITE } from './plan-site.ts';

const CPU = { 'servers.a.cpu': 95 };

describe('with a webhook that may page', () => {
  const withReceiver = (name: string) =>
    ['people:\n', `  - {name: ${name}, ${hook(name)}}\npeople:\n`] as const;
  const WITH_PAGER = edited(
    SITE,
    ['escalation: urgent}', 'receiver: pager}'],
    withReceiver('pager'),
  );
  const TYPO = ['"critical"', '"critcal"'] as const;
  const renamed = (file: string, from: string, to: string) =>
    edited(file, [`receiver: ${from}`, `receiver: ${to}`], [`name: ${from}`, `name: ${to}`]);
  const WITH_TALK = renamed(WITH_PAGER, 'chat', 'talk');
  const WITH_BOTH = renamed(WITH_TALK, 'pager', 'beeper');
  const WITH_BEEPER = renamed(WITH_PAGER, 'pager', 'beeper');
  const sorted = (file: string) =>
    file.replace(/(?<=receivers:\n).*(?=\npeople:)/s, (lines) =>
      lines.split('\n').sort().join('\n'),
    );
  const WITH_AUDIT = edited(
    WITH_PAGER,
    ['  routes:\n', '  routes:\n    - {receiver: audit, continue: true}\n'],
    withReceiver('audit'),
  );

  test.for([
    ['the record renames that chat later', WITH_PAGER, WITH_TALK, WITH_TALK],
    ['the edit renames that chat', WITH_PAGER, WITH_PAGER, WITH_TALK],
    ['the edit renames the chat and the pager', WITH_PAGER, WITH_PAGER, WITH_BOTH],
    ['the edit renames both and sorts them', WITH_PAGER, WITH_PAGER, sorted(WITH_BOTH)],
    [
      'the edit renames the chat and adds a spare',
      WITH_PAGER,
      WITH_PAGER,
      sorted(edited(WITH_TALK, withReceiver('a-spare'))),
    ],
    ['the edit renames the chat, and the record the pager', WITH_PAGER, WITH_BEEPER, WITH_BOTH],
    [
      'the edit and the record rename the pager',
      WITH_PAGER,
      WITH_BEEPER,
      renamed(WITH_BEEPER, 'beeper', 'siren'),
    ],
    [
      'the edit renames the pager and deletes a spare',
      sorted(edited(WITH_PAGER, withReceiver('a-spare'))),
      null,
      WITH_BEEPER,
    ],
    ['the edit undoes a rename of that chat', WITH_PAGER, WITH_TALK, WITH_PAGER],
    ['the edit brings back a receiver that heard of it anyway', WITH_AUDIT, WITH_PAGER, WITH_AUDIT],
  ])(
    'a page that falls through to a chat is lost, although %s',
    async ([, first, inForce, file]) => {
      const folder = await recorded(reload(history(first), inForce ?? first).at('59:00'));

      expect((await planOf(folder, edited(file, TYPO))).verdict).toBe('lost');
      expect((await planOf(folder, file)).verdict).not.toBe('lost');
    },
  );

  test('undoing a rename of the pager loses no alert that fired across that rename', async () => {
    const firing = scenarioWith(WITH_PAGER).at('1:00').readings(CPU).at('5:00').readings(CPU);
    const folder = await recorded(reload(firing, WITH_BEEPER).at('59:00'));

    expect((await planOf(folder, WITH_PAGER)).verdict).not.toBe('lost');
  });
});

const CRITICAL = `matchers: ['severity="critical"']`;

function fileOf(routes: string, ...receivers: readonly string[]): string {
  return `route: {receiver: rest, group_by: [alertname], routes: [${routes}]}
receivers: [${['rest', ...receivers].map((name) => `{name: ${name}, ${hook(name)}}`).join(', ')}]
checks:
  - {name: HighCpu, series: cpu, above: 90, severity: critical, labels: {team: db}}
  - {name: DiskFull, series: disk, above: 90, severity: critical}`;
}

const MISSPELT = `matchers: ['severity="critcal"']`;
const ANY_SEVERITY = `matchers: ['severity=~".+"']`;
const DB = `matchers: ['team="db"']`;
const AUDIT = '{receiver: audit, continue: true}';
const TO_PAGER = `{${CRITICAL}, receiver: pager}`;
const ONLY_PAGER = fileOf(TO_PAGER, 'pager');
const chatNamed = (name: string) =>
  `{name: ${name}, slack_configs: [{api_url: 'http://127.0.0.1:1/${name}', channel: '#${name}'}]}`;
const withPolicies = (matchers: string, urgent: string, other: string) =>
  `route: {receiver: rest, group_by: [alertname], routes: [{${matchers}, escalation: urgent}, {escalation: other}]}
receivers: [${['rest', urgent, other].map(chatNamed).join(', ')}]
escalations: [{name: urgent, steps: [{notify: [${urgent}], wait: 1h}]}, {name: other, steps: [{notify: [${other}], wait: 1h}]}]
checks: [{name: HighCpu, series: cpu, above: 90, severity: critical}]`;
const toBoth = (chat: string, pager: string, continues = true) =>
  fileOf(
    `{${CRITICAL}, receiver: ${chat}, continue: ${continues}}, {${CRITICAL}, receiver: ${pager}}`,
    chat,
    pager,
  );
const byTeam = (own: string, other: string) =>
  fileOf(
    `{matchers: ['team="db"'], receiver: ${own}}, {${CRITICAL}, receiver: ${other}}`,
    ...new Set([own, other]),
  );
const withIncident = (scenario) =>
  recorded(
    scenario
      .at('1:00')
      .readings({ cpu: 95, disk: 95 })
      .at('9:00')
      .readings({ cpu: 0, disk: 0 })
      .at('40:00'),
  );

test.for([
  [
    'renames two receivers of routes with the same matchers',
    'ok',
    toBoth('chat', 'pager'),
    toBoth('talk', 'beeper'),
  ],
  [
    'renames the first of these, and drops its continue',
    'lost',
    toBoth('chat', 'pager'),
    toBoth('talk', 'pager', false),
  ],
  [
    'moves two routes to one new webhook',
    'ok',
    byTeam('one', 'other'),
    byTeam('gateway', 'gateway'),
  ],
  ['adds a route to a new webhook for one team', 'ok', ONLY_PAGER, byTeam('own', 'pager')],
  [
    'renames the chat, changes its matchers and misspells the matcher of the pager',
    'lost',
    fileOf(
      `{${CRITICAL}, receiver: pager}, {matchers: ['team="db"'], receiver: chat}`,
      'pager',
      'chat',
    ),
    fileOf(`{${MISSPELT}, receiver: pager}, {${ANY_SEVERITY}, receiver: talk}`, 'pager', 'talk'),
  ],
  [
    'adds a chat and misspells the matcher of the pager',
    'lost',
    ONLY_PAGER,
    fileOf(
      `{${ANY_SEVERITY}, receiver: chat, continue: true}, {${MISSPELT}, receiver: pager}`,
      'pager',
      'chat',
    ),
  ],
  [
    'adds a chat in front of the pager, and forgets continue',
    'lost',
    ONLY_PAGER,
    toBoth('chat', 'pager', false),
  ],
  [
    'adds a chat for warnings, and turns the checks into warnings',
    'lost',
    ONLY_PAGER,
    fileOf(
      `{${CRITICAL}, receiver: pager}, {matchers: ['severity="warning"'], receiver: chat}`,
      'pager',
      'chat',
    ).replaceAll('severity: critical', 'severity: warning'),
  ],
  [
    'renames the chat, and points the route of the pager at it',
    'lost',
    ONLY_PAGER,
    ONLY_PAGER.replaceAll('rest', 'talk').replace('receiver: pager', 'receiver: talk'),
  ],
  [
    'renames the chat, and drops the receiver of the route of the pager',
    'lost',
    ONLY_PAGER,
    ONLY_PAGER.replaceAll('rest', 'talk').replace(', receiver: pager', ''),
  ],
  [
    'renames the pager with a misspelt matcher, and adds an audit webhook',
    'lost',
    ONLY_PAGER,
    fileOf(`${AUDIT}, {${MISSPELT}, receiver: beeper}`, 'beeper', 'audit'),
  ],
  [
    'adds a chat with continue below the route of the pager',
    'lost',
    ONLY_PAGER,
    fileOf(
      `{${CRITICAL}, receiver: pager, routes: [{${DB}, receiver: chat, continue: true}]}`,
      'pager',
      'chat',
    ),
  ],
  [
    'adds a chat for all severities in front of the pager, and forgets continue',
    'lost',
    ONLY_PAGER,
    fileOf(`{${ANY_SEVERITY}, receiver: chat}, ${TO_PAGER}`, 'pager', 'chat'),
  ],
  [
    'moves an old chat in front of the pager, and adds an audit webhook',
    'lost',
    fileOf(`${TO_PAGER}, {${DB}, receiver: chat}`, 'pager', 'chat'),
    fileOf(`${AUDIT}, {${DB}, receiver: chat}, ${TO_PAGER}`, 'pager', 'chat', 'audit'),
  ],
  [
    'adds a chat with the matcher of the pager, and misspells that matcher for the pager',
    'lost',
    ONLY_PAGER,
    fileOf(
      `{${CRITICAL}, receiver: chat, continue: true}, {${MISSPELT}, receiver: pager}`,
      'pager',
      'chat',
    ),
  ],
  [
    'misspells the matcher of a policy, and renames the chat of another policy',
    'lost',
    withPolicies(CRITICAL, 'duty', 'chat'),
    withPolicies(MISSPELT, 'duty', 'talk'),
  ],
  [
    'renames the chats of two policies',
    'ok',
    withPolicies(CRITICAL, 'duty', 'chat'),
    withPolicies(CRITICAL, 'watch', 'talk'),
  ],
  [
    'labels a check with its team, and adds a route for that team',
    'ok',
    ONLY_PAGER.replace(', labels: {team: db}', ''),
    byTeam('own', 'pager'),
  ],
  ['renames the pager, and adds a route for one team', 'ok', ONLY_PAGER, byTeam('own', 'beeper')],
  [
    'gives one team a new webhook below the route of the pager',
    'ok',
    ONLY_PAGER,
    fileOf(
      `{${CRITICAL}, receiver: pager, routes: [{matchers: ['team="db"'], receiver: own}]}`,
      'pager',
      'own',
    ),
  ],
])('an edit that %s is %s', async ([, verdict, before, after]) => {
  expect((await planOf(await withIncident(scenarioWith(before)), after)).verdict).toBe(verdict);
});

test('the new chat of a subscription of the API does not replace the pager of another subscription', async () => {
  const webhook = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
  const to = (receiver: string, severity = 'critical') => ({
    matchers: [`severity="${severity}"`],
    receiver,
  });
  const scenario = scenarioWith(fileOf('')).at('0:40');
  for (const [kind, name, body] of [
    ['receivers', 'chat', webhook],
    ['receivers', 'pager', webhook],
    ['subscriptions', 'chatting', to('chat')],
    ['subscriptions', 'paging', to('pager')],
  ] as const) {
    const options = { applied: scenario.state.config.command, classicNames: false };
    const { definition } = readDefinition(kind, name, JSON.stringify(body), options);
    scenario.append(define({ kind, name, expected: null, definition }));
  }
  const folder = await withIncident(scenario);
  const verdictWith = async (severity: string) => {
    const subscriptions = [
      { name: 'chatting', ...to('talk') },
      { name: 'paging', ...to('pager', severity) },
    ];
    return (
      await planOf(
        folder,
        JSON.stringify({ receivers: [{ name: 'talk', ...webhook }], subscriptions }),
      )
    ).verdict;
  };

  expect([await verdictWith('critical'), await verdictWith('critcal')]).toEqual(['ok', 'lost']);
});
