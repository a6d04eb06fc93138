/** Attempts that end the entry of their decisions. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { nextCronTime } from '../../../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import {
  firstAttempts,
  nextCommands,
  sendLimits,
} from '../../../src/projections/decisions/next-commands.ts';
import {
  AttemptQueue,
  type SendLimits,
} from '../../../src/projections/fold/alerting/notifications/attempt-queue.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { config, route } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const TEAM = 'team/webhook[0]';
const INDEX = 1_000_000;
const BY_NAME = config({ route: route({ by: ['alertname'], wait: '1s', interval: '10s' }) });

interface Sending {
  readonly underWay?: readonly string[];
  readonly limits?: SendLimits;
}

/** What a leader appends at `now`, and the attempts that end that entry. */
function entryAt(state: State, now: number, { underWay = [], limits = sendLimits() }: Sending) {
  const options = {
    node: 'n1',
    integrationTypes: new Set(['webhook']),
    localTimeIn,
    nextCronTime,
    appliedAt: now,
    holdUntil: 0,
    underWay,
    limits,
    queue: new AttemptQueue(),
  };
  const commands = nextCommands(state, now, options);
  return { commands, first: firstAttempts(state, commands, options)?.(INDEX) ?? [], options };
}

function folded(state: State, at: number, commands: readonly Command[]): State {
  const projection = new Projection(state);
  projection.apply(INDEX, { at, commands });
  return projection.state;
}

/** A scenario without a leader, whose groups are due. */
function dueGroups(...names: readonly string[]): Scenario {
  const scenario = new Scenario({ config: BY_NAME });
  for (const alertname of names) scenario.push({ alertname });
  return scenario.dies().wait('1s');
}

test('each notification of the decisions begins in their entry', () => {
  const { now, state } = dueGroups('A', 'B');

  const { commands, first } = entryAt(state, now, {});

  const { notifications } = folded(state, now, [...commands, ...first]);
  const rows = first.map(({ notification }) => get(notifications, notification));
  expect(rows).toMatchObject([{ status: 'trying' }, { status: 'trying' }]);
});

test('none begins there if one of them has no room', () => {
  const { now, state } = dueGroups('A', 'B');
  const limits = sendLimits(3);

  expect(entryAt(state, now, { limits, underWay: [TEAM] }).first).toHaveLength(2);
  expect(entryAt(state, now, { limits, underWay: [TEAM, TEAM] }).first).toEqual([]);
});

test('a decision that is outdated when it is folded leaves the others begun', () => {
  const { now, state } = dueGroups('A', 'B');
  const { commands, first } = entryAt(state, now, {});
  const [outdated, other] = commands.filter((command) => command.kind === 'flush');
  if (outdated === undefined || other === undefined) throw new Error('two groups are due');

  const after = folded(state, now, [{ ...outdated, tick: outdated.tick - 1 }, other, ...first]);

  const id = get(after.groups, other.group)?.owed[TEAM] ?? '';
  expect(get(after.notifications, id)?.status).toBe('trying');
  expect(first.map(({ notification }) => notification)).toContain(id);
});

test('whatever receivers have answered, the next entry would have begun the same attempts', async () => {
  const answer = fc.constantFrom<Answer>('ok', 'ok', 'ok', 400, 503, 'unreadable', 'hangs', {
    retryAfterMs: 30_000,
  });
  const step = fc.record({ group: fc.nat(3), answer, waitMs: fc.constantFrom(0, 1_500, 12_000) });
  const sending = fc.record({
    underWay: fc.array(fc.constantFrom(TEAM, 'other/webhook[0]'), { maxLength: 3 }),
    limits: fc.record({ perIntegration: fc.integer({ min: 1, max: 5 }), total: fc.nat(16) }),
  });
  let begun = 0;
  const law = fc.property(fc.array(step, { minLength: 1 }), sending, (steps, limited) => {
    const scenario = new Scenario({ config: BY_NAME });
    for (const [i, { answer: next, group, waitMs }] of steps.entries()) {
      scenario.until(scenario.now + waitMs).answers(TEAM, next);
      scenario.push({ alertname: `A${group}`, n: `${i}` });
      const { state } = scenario;
      const now = nextTimer(state.flushTimers);
      const { commands, first, options } = entryAt(state, now, limited);
      if (first.length === 0) continue;
      begun++;
      const others = commands.flatMap(({ kind }) => (kind === 'attempt' ? [TEAM] : []));
      const underWay = [...limited.underWay, ...others];
      const later = nextCommands(folded(state, now, commands), now, { ...options, underWay });
      expect(new Set(later.filter(({ kind }) => kind === 'attempt'))).toEqual(new Set(first));
    }
  });
  const numRuns = thorough(300, 60);
  await fc.assert(law, { numRuns });
  expect(begun).toBeGreaterThan(numRuns / 6);
});
