/** What a leader appends next, and when it checks again. */

import { expect, test } from 'vitest';
import { nextCronTime } from '../../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import {
  nextCommands,
  nextWakeAt,
  SENDS_PER_INTEGRATION,
} from '../../src/projections/decisions/next-commands.ts';
import { Scenario } from '../support/scenario.ts';
import { critical, FILE, Site } from './reload/site.ts';

function optionsAt(now: number) {
  return {
    node: 'node-2',
    integrationTypes: new Set(['webhook']),
    localTimeIn,
    nextCronTime,
    underWay: [] as readonly string[],
    appliedAt: now,
    holdUntil: 0,
  };
}

/** A scenario without a leader, whose group is due 30 s after the push. */
function waitingScenario(): Scenario {
  const scenario = new Scenario();
  scenario.push({ alertname: 'A' }).dies();
  return scenario;
}

test('a group is decided when its tick has come, not before, and not while flushes are held', () => {
  const scenario = waitingScenario();
  const options = optionsAt(scenario.now);
  expect(nextCommands(scenario.state, scenario.now, options)).toEqual([]);
  const wakeAt = nextWakeAt(scenario.state, scenario.now, options);
  expect(wakeAt).toBeGreaterThan(scenario.now);
  expect(nextCommands(scenario.state, wakeAt - 1, options)).toEqual([]);
  expect(nextCommands(scenario.state, wakeAt, options)).toMatchObject([{ kind: 'flush' }]);

  const held = { ...options, holdUntil: wakeAt + 5_000 };
  expect(nextCommands(scenario.state, wakeAt, held)).toEqual([]);
  expect(nextWakeAt(scenario.state, wakeAt, held)).toBe(wakeAt + 5_000);
});

test('an owed notification is attempted by the leader, unless its integration is busy', () => {
  const scenario = waitingScenario();
  const options = optionsAt(scenario.now);
  const wakeAt = nextWakeAt(scenario.state, scenario.now, options);
  scenario.until(wakeAt).commit(...nextCommands(scenario.state, wakeAt, options));
  const [attempt] = nextCommands(scenario.state, wakeAt, options);
  expect(attempt).toMatchObject({ kind: 'attempt', try: 1, node: 'node-2' });

  const busy = Array.from({ length: SENDS_PER_INTEGRATION }, () => 'team/webhook[0]');
  expect(nextCommands(scenario.state, wakeAt, { ...options, underWay: busy })).toEqual([]);
  expect(
    nextCommands(scenario.state, wakeAt, { ...options, underWay: busy.slice(1) }),
  ).toHaveLength(1);
});

test.each([
  ['still on call', 60, 1],
  ['off call now', 1, 0],
])(
  'while decisions are held, a failed page is retried only if its person is on call: %s',
  (_, overrideMinutes, attempts) => {
    const site = new Site(FILE).override('primary', 'ben', overrideMinutes * 60_000);
    site.answers('ben/webhook[0]', ...Array.from({ length: 50 }, () => 503));
    site.push(critical('A')).at('0:30').dies().at('2:00');
    const held = { ...optionsAt(site.now), holdUntil: site.now + 5_000 };
    const commands = nextCommands(site.state, site.now, held);
    expect(commands.filter(({ kind }) => kind === 'attempt')).toHaveLength(attempts);
  },
);
