/** The names that the items of an account get in Tocsin. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { STARTER_RECEIVERS } from '../../../../../src/io/tools/importer/write/names.ts';
import { converted, noted, person, policy, schedule, step } from './accounts.ts';

const byId = (names: ReadonlyMap<string, string>) => Object.fromEntries(names);

it('a person is named after the login, and only a change beyond case and separators gets a note', () => {
  const conversion = converted({
    people: [
      person('1', { login: 'Ana.Silva@example.com' }),
      person('2', { login: "søren.o'groß@example.com" }),
      person('3', { login: 'mia_k' }),
      person('4', { login: '李@example.com', name: 'Wei Li' }),
    ],
  });
  expect(byId(conversion.names.person)).toEqual({
    1: 'ana-silva',
    2: 'soren-ogross',
    3: 'mia_k',
    4: 'wei-li',
  });
  expect(noted(conversion, 'approximated', 'simpler name')).toEqual(['2', '4']);
});

it('of two people with one login name, neither gets that name', () => {
  const conversion = converted({
    people: [
      person('1', { login: 'ana@example.com', name: 'Ana Silva' }),
      person('2', { login: 'ana@example.org', name: 'Ana Costa' }),
      person('3', { login: 'sam@acme.com', name: 'Sam Lee' }),
      person('4', { login: 'sam@partner.com', name: 'Sam Lee' }),
      person('5', { login: 'jo.b@acme.com', name: 'Jo B' }),
      person('6', { login: 'jo-b@acme.com', name: 'Jo B' }),
    ],
  });
  expect(byId(conversion.names.person)).toEqual({
    1: 'ana-silva',
    2: 'ana-costa',
    3: 'sam-acme',
    4: 'sam-partner',
    5: 'jo-b-ef2d',
    6: 'jo-b-e7f6',
  });
  expect(noted(conversion, 'approximated', 'not be unique')).toHaveLength(6);
});

it('names without a Latin letter are distinct, and do not change when the account grows', () => {
  const people = [person('ana')];
  const schedules = [schedule('1', ['ana'], 'Дежурство 1'), schedule('2', ['ana'], '当番')];
  const before = converted({ people, schedules });
  const after = converted({ people, schedules: [schedule('0', ['ana'], '夜間'), ...schedules] });
  expect(byId(before.names.schedule)).toEqual({ 1: 'schedule-6b86', 2: 'schedule-d473' });
  expect(byId(after.names.schedule)).toMatchObject(byId(before.names.schedule));
  expect(noted(before, 'approximated', 'simpler name')).toEqual(['1', '2']);
});

it('a long name is cut after a word, and a name that lost letters gets a tag', () => {
  const names = [
    'payments_schedule and payments_escalation',
    '決済_escalation',
    `a ${'b'.repeat(50)}`,
  ];
  const policies = names.map((name, i) => policy(`${i}`, [step(['ana'], 5)], { name }));
  expect(byId(converted({ people: [person('ana')], policies }).names.policy)).toEqual({
    0: 'payments_schedule-and-payments',
    1: 'escalation-6b86',
    2: `a-${'b'.repeat(38)}`,
  });
});

it('people, schedules, turned schedules and the receivers of tocsin init share no name', () => {
  const starter = parse(readFileSync('examples/starter.yml', 'utf8')) as {
    receivers: { name: string }[];
  };
  expect(STARTER_RECEIVERS).toEqual(starter.receivers.map(({ name }) => name));
  const next = { kind: 'schedule', id: 'db', name: 'db', turnedBy: 1 } as const;
  const { definitions } = converted({
    people: [person('ops'), person('db-next'), person('default', { name: 'Dee Fault' })],
    schedules: ['Ops', 'Default', 'db'].map((id) => schedule(id, ['ops'])),
    policies: [policy('ops', [step([next], 5)])],
  });
  expect([...definitions.people, ...definitions.schedules].map(({ name }) => name)).toEqual([
    'db-next',
    'dee-fault',
    'ops',
    'db',
    expect.stringMatching(/^db-next-[0-9a-f]{4}$/),
    'default-schedule',
    'ops-schedule',
  ]);
  expect(definitions.escalations[0]?.name).toBe('ops');
});

it('a name does not depend on whether the template can reach a namesake', () => {
  const people = [
    person('1', { login: 'ana@example.com', name: 'Ana Silva' }),
    person('2', { login: 'ana', name: 'Ana Costa', email: null }),
  ];
  const template = { ntfy_configs: [{ topic: '${secret}' }] };
  expect(byId(converted({ people }).names.person)).toEqual({ 1: 'ana-silva' });
  expect(byId(converted({ people }, template).names.person)).toEqual({
    1: 'ana-silva',
    2: 'ana-costa',
  });
});
