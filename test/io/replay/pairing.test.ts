/** The pairing of the messages of two sides, under each of its rules. */

import { describe, expect, test } from 'vitest';
import { contentKey, type Message } from '../../../src/io/replay/messages/message.ts';
import { pairMessages, type PairingRules } from '../../../src/io/replay/messages/pairing.ts';

function message(decidedAt: number, fields: Partial<Message> = {}): Message {
  const content = { firing: ['x'], resolved: [] };
  return {
    integration: 'web',
    reason: 'first notification',
    index: 1,
    decidedAt,
    ...content,
    ...fields,
  };
}

const at = (...times: number[]): Message[] => times.map((time) => message(time));

/** `0=19` for a pair, `0=` and `=19` for a message of one side. */
function paired(as: Message[], bs: Message[], rules: Partial<PairingRules<Message>>): string[] {
  const pairs = pairMessages(as, bs, {
    passes: [(each) => [contentKey(each)]],
    timeOf: ({ decidedAt }) => decidedAt,
    canPair: () => true,
    prefer: 'nearest',
    ...rules,
  });
  return pairs.map(({ a, b }) => `${a?.decidedAt ?? ''}=${b?.decidedAt ?? ''}`).sort();
}

describe.each(['nearest', { earlierWithinMs: 5 }] as const)('preferring %j', (prefer) => {
  test('a missing repeat does not shift the later ones', () => {
    expect(paired(at(0, 100, 200), at(101, 201), { prefer })).toEqual(['0=', '100=101', '200=201']);
  });

  test.each<Partial<Message>>([
    { integration: 'chat' },
    { reason: 'repeat interval elapsed' },
    { firing: [], resolved: ['x'] },
  ])('a message with %j is another one', (fields) => {
    expect(paired(at(0), [message(0, fields)], { prefer })).toEqual(['0=', '=0']);
  });

  test('the rules may refuse a pair', () => {
    const canPair = (_a: Message, _b: Message, distanceMs: number) => distanceMs < 50;
    expect(paired(at(0, 200), at(50, 249), { prefer, canPair })).toEqual(['0=', '200=249', '=50']);
  });
});

test('a constant delay leaves nothing single only if the earlier neighbour is preferred', () => {
  const as = at(0, 20);
  const bs = at(19, 39);
  expect(paired(as, bs, { prefer: { earlierWithinMs: 30 } })).toEqual(['0=19', '20=39']);
  expect(paired(as, bs, { prefer: 'nearest' })).toEqual(['0=', '20=19', '=39']);
});

test('a later pass pairs only what the earlier ones have left single', () => {
  const both = { firing: ['x', 'y'] };
  const passes = [(each: Message) => [contentKey(each)], (each: Message) => each.firing];
  expect(paired(at(0, 100), [message(1, both), message(9)], { passes })).toEqual(['0=9', '100=1']);
});
