/** Converts an account, and runs the definitions through `tocsin test`, which has the real templates, matchers and shifts. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../../../src/io/cli/check/test.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { temporaryFolder } from '../../../cli/recording.ts';
import { ask } from '../../../replay/incident.ts';
import type { MockAccount } from './description.ts';
import { condition, exampleAccount, named, NONE, routingRule, team, user } from './example.ts';
import { onCallAt } from './mock.ts';
import { read } from './read.ts';

interface Situation {
  readonly intake: string;
  readonly start?: string;
  readonly body: object;
  /** The names of exactly the people whom the alert must page at once. */
  readonly paged: readonly string[];
}

async function expectPages(account: MockAccount, situations: readonly Situation[]): Promise<void> {
  const settings = {
    template: null,
    secretFor: (_: string, id: string) => `a-generated-key-for-${id}`,
  };
  const imported = await read(account);
  // The expectation `none` would take a shift notice for a page.
  const people = imported.people.map((person) => ({ ...person, shiftReminders: [] }));
  const { definitions } = convert({ ...imported, people }, settings);
  const config = {
    global: { smtp_from: 'tocsin@example.com', smtp_smarthost: '127.0.0.1:1' },
    route: { receiver: 'nobody' },
    receivers: [{ name: 'nobody' }],
    ...definitions,
    heartbeats: [],
  };
  const tests = situations.map(({ intake, start, body, paged }) => ({
    name: JSON.stringify({ intake, start, body }).slice(0, 160),
    start,
    end: '2m',
    intakes: [{ intake, at: '1m', api: 'opsgenie', body: { message: 'It is down', ...body } }],
    expect: {
      ...(paged.length > 0 && { pages: paged.map((to) => ({ to, at: '1m' })) }),
      none: definitions.people
        .filter(({ name }) => !paged.includes(name))
        .map(({ name }) => ({ to: name })),
    },
  }));
  const folder = await temporaryFolder();
  await writeFile(path.join(folder, 'tocsin.yml'), JSON.stringify(config));
  await writeFile(path.join(folder, 'tests.yml'), JSON.stringify({ config: 'tocsin.yml', tests }));
  const { code, talk, text } = await ask(testCommand, path.join(folder, 'tests.yml'));
  expect({ code, output: text + talk }).toMatchObject({ code: 0 });
  expect(text + talk).not.toContain('template');
}

test('an alert pages the people whom Opsgenie has on call, before and after each change of the clocks', async () => {
  const account = exampleAccount();
  const starts = [
    '2027-03-22T08:30',
    '2027-03-29T08:30',
    '2027-10-25T08:30',
    '2027-11-01T08:30',
    '2027-11-08T12:30',
  ];
  const situations = starts.flatMap((time) => {
    const start = `${time}:00Z`;
    const onCall = (id: string): string[] =>
      onCallAt(account, id, Date.parse(start)).map((email) => email.replace(/@.*/, ''));
    return [
      { intake: 'platform-prometheus', start, body: {}, paged: onCall('s-platform') },
      { intake: 'platform-prometheus', start, body: { priority: 'P5' }, paged: [] },
      {
        intake: 'default-api',
        start,
        body: { responders: [{ type: 'team', name: 'payments' }] },
        paged: onCall('s-payments'),
      },
    ];
  });
  await expectPages(account, situations);
});

test('regular expressions, descriptions, lists and details choose the routing rule', async () => {
  const routingRules = [
    routingRule(user('ana'), condition('message', 'matches', String.raw`db-\d+ .*`)),
    routingRule(user('ben'), condition('description', 'contains', 'a "replica"')),
    routingRule(user('chloe'), condition('tags', 'matches', '^eu-.*1$')),
    routingRule(user('chloe'), condition('actions', 'contains', 'Restart')),
    routingRule(user('dev'), condition('details', 'contains-key', 'pod')),
    routingRule(user('dev'), condition('extra-properties', 'contains-value', 'prod')),
    routingRule(user('dev'), { ...condition('extra-properties', 'equals', 'x'), key: 'k8s.io/a' }),
    routingRule(user('ana'), condition('entity', 'equals-ignore-whitespace', 'web 1')),
    routingRule(NONE, condition('description', 'is-empty', '', true)),
    routingRule(user('eve')),
  ];
  const account = {
    ...exampleAccount(),
    schedules: [],
    teams: [{ ...named(team('ops')), members: [], routingRules }],
    integrations: [{ id: 'i', name: 'tool', type: 'API', ownerTeam: named(team('ops')) }],
  };
  const cases: [object, string[]][] = [
    [{ message: 'db-12 is down' }, ['ana']],
    [{ message: 'The db-12 is down' }, ['eve']],
    [{ description: `${'Long.\n'.repeat(800)}It is a "replica".` }, ['ben']],
    [{ description: 'Anything else' }, []],
    [{ tags: ['a', 'eu-west-1'] }, ['chloe']],
    [{ tags: ['eu-west', 'x1'], actions: ['Restart all'] }, ['eve']],
    [{ actions: ['Restart'] }, ['chloe']],
    [{ details: { pod: 'a' } }, ['dev']],
    [{ details: { env: 'prod' } }, ['dev']],
    [{ details: { 'k8s.io/a': 'x' } }, ['dev']],
    [{ details: { env: 'pod' } }, ['eve']],
    [{ entity: 'w e b1' }, ['ana']],
  ];
  await expectPages(
    account,
    cases.map(([body, paged]) => ({ intake: 'tool', body, paged })),
  );
});

test("an alert's fields and its integration's tags choose the routing rule", async () => {
  const routingRules = [
    routingRule(user('ana'), condition('message', 'contains', '"card" (EU)')),
    routingRule(user('ben'), { ...condition('extra-properties', 'equals', 'prod'), key: 'env' }),
    routingRule(
      user('chloe'),
      condition('tags', 'contains', 'db'),
      condition('tags', 'contains', 'own'),
    ),
    routingRule(
      user('dev'),
      condition('source', 'starts-with', 'edge.'),
      condition('entity', 'is-empty', ''),
    ),
    routingRule(user('eve')),
  ];
  const account = {
    ...exampleAccount(),
    schedules: [],
    teams: [{ ...named(team('ops')), members: [], routingRules }],
    integrations: [
      { id: 'i', name: 'tool', type: 'API', ownerTeam: named(team('ops')), tags: ['own'] },
    ],
  };
  await expectPages(account, [
    { intake: 'tool', body: { message: 'No "card" (EU) works' }, paged: ['ana'] },
    { intake: 'tool', body: { details: { env: 'prod' } }, paged: ['ben'] },
    { intake: 'tool', body: { tags: ['a', 'db'] }, paged: ['chloe'] },
    { intake: 'tool', body: { source: 'edge.1' }, paged: ['dev'] },
    {
      intake: 'tool',
      body: { source: 'edge.1', entity: 'disk', details: { other: 'x' }, tags: ['mongodb'] },
      paged: ['eve'],
    },
    { intake: 'tool', body: { tags: null, details: null }, paged: ['eve'] },
  ]);
});
