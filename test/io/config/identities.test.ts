/** The keys `email`, `login`, `slack_id` and `telegram_id` of a person. */

import { expect, it } from 'vitest';
import { BASE, configOf, problemsOf } from './reading.ts';

const HOOK = "webhook_configs: [{url: 'http://hook.example.com/'}]";

function fileOf(anaKeys: string, benKeys = ''): string {
  return `${BASE}people:\n  - {name: ana, ${HOOK}, ${anaKeys}}\n  - {name: ben, ${HOOK}, ${benKeys}}\n`;
}

it('reads the identities of a person, and stores the address in lower case', () => {
  const file = fileOf('email: Ana@Example.com, slack_id: U0123ABCDEF, telegram_id: 4711');

  expect(configOf(file).receivers.find(({ name }) => name === 'ana')).toMatchObject({
    email: 'ana@example.com',
    slackId: 'U0123ABCDEF',
    telegramId: '4711',
  });
});

it.each([
  ['email: ana', 'write for example ana@example.com'],
  ["slack_id: '@ana'", 'Copy member ID'],
  ["telegram_id: '@ana'", 'not its @name'],
  ['telegram_id: -1001', 'not the id of a group'],
])('refuses %s, and says how to correct it', (keys, hint) => {
  expect(problemsOf(fileOf(keys))).toEqual([expect.stringContaining(hint)]);
});

it.each([
  ['email', 'ana@example.com', 'ANA@example.com'],
  ['login', 'ana', 'ana'],
  ['slack_id', 'U1', 'U1'],
  ['telegram_id', '4711', "'4711'"],
])('refuses two people with the same %s', (key, first, second) => {
  expect(problemsOf(fileOf(`${key}: ${first}`, `${key}: ${second}`))).toEqual([
    expect.stringContaining(`"ana" has the same ${key}`),
  ]);
});
