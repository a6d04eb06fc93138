/** What is put into one entry can be encoded. */

import { expect, it } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { fitFlush, splitIntoEntries } from '../../src/commands/entry-size.ts';
import { LIMITS } from '../../src/commands/limits.ts';
import type { Flush } from '../../src/commands/notifications/decisions.ts';
import { encodeBatch } from '../../src/log/codec.ts';

const fingerprint = '0123456789abcdef';
const LONG = 'x'.repeat(60_000);
const FLUSH: Flush = {
  kind: 'flush',
  group: 'g',
  tick: 1,
  firing: [],
  resolved: [],
  muted: [],
  verdicts: [],
};
const verdicts = many(20, {
  integration: '€'.repeat(1_000),
  notify: true,
  reason: 'first notification',
} as const);
const rest = { annotations: [], startsAt: 1, endsAt: 2 };

function many<Item>(count: number, item: Item): readonly Item[] {
  return Array<Item>(count).fill(item);
}

it.each<Command>([
  { kind: 'alerts', source: '', alerts: [{ ...rest, labels: ['a', 'b'], generatorUrl: LONG }] },
  { ...FLUSH, verdicts },
])('many large commands $kind are spread over entries', (command) => {
  for (const commands of splitIntoEntries(many(150, command))) {
    expect(() => encodeBatch({ at: 1, commands })).not.toThrow();
  }
});

const most = many(LIMITS.alertsPerGroup, fingerprint);
const muted = many(LIMITS.causesPerDecision, { fingerprint, by: [`interval:${'€'.repeat(150)}`] });

it.each([{ resolved: most }, { muted }])(
  'the largest decisions fit, with all that fires',
  (more) => {
    const fitted = fitFlush({ ...FLUSH, firing: most, verdicts, ...more });
    expect(fitted.firing.length).toBe(most.length);
    expect(() => encodeBatch({ at: 1, commands: [fitted] })).not.toThrow();
  },
);
