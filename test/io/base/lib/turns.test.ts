/**
 * Work that grows with the state yields to the event loop. The simulated clock counts the rows that
 * a walk reads, and a task that reads more than 20,000 of them fails the run.
 */

import { expect, test } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { Turns } from '../../../../src/io/base/lib/turns.ts';
import { decide } from '../../../../src/projections/decisions/decide.ts';
import { deliveriesInterruptibly } from '../../../../src/projections/fold/alerting/notifications/deliveries.ts';
import { Projection } from '../../../../src/projections/fold/projection.ts';
import {
  runToCompletion,
  type Interruptible,
} from '../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { rowsVisited } from '../../../../src/projections/fold/state/store/visited.ts';
import { freezeStates } from '../../../../src/projections/fold/state/transaction.ts';
import { check, config, inhibit, route } from '../../../support/scenario-config.ts';
import { NEW_CLUSTER } from '../../../support/scenario-fold.ts';
import { thorough } from '../../../support/thorough.ts';
import { configCommand, START, World } from '../../daemon/node/world.ts';

/** More rows than may be read between two yields, or in one task of the simulated clock. */
const ALERTS = thorough(25_000, 12_000);
const ALERTS_OF_NODE = thorough(25_000, 21_000);
const PER_COMMAND = thorough(5_000, 3_000);

function alerts(from: number): Command {
  return {
    kind: 'alerts',
    source: 'Prometheus',
    alerts: Array.from({ length: PER_COMMAND }, (_, i) => ({
      labels: labelsFrom([
        ['alertname', `A${(from + i) % 100}`],
        ['instance', `web-${from + i}`],
        ['service', `s${(from + i) % 7}`],
      ]),
      annotations: [],
      startsAt: 0,
      endsAt: 0,
      generatorUrl: '',
    })),
  };
}

test('thousands of alerts fire, are decided, regrouped and resolved, and no turn reads all of them', async () => {
  // given
  freezeStates(false);
  const rules = { inhibitRules: [inhibit('alertname=A1', 'alertname=A2', 'service')] };
  const world = await new World({
    config: config({ ...rules, route: route({ by: ['alertname'] }) }),
  }).start();
  for (let from = 0; from < ALERTS_OF_NODE; from += PER_COMMAND) {
    await world.time.until(world.node.propose([alerts(from)]));
  }
  // when
  await world.time.run(60_000);
  const before = world.state.groups.size;
  const command = world.state.config?.command;
  if (command === undefined) throw new Error('there is a configuration');
  const next = config({ ...rules, route: route({ by: ['service'] }) });
  await world.time.until(world.node.propose([{ kind: 'config', ...command, config: next }]));
  const after = world.state.groups.size;
  await world.time.run(10 * 60_000);
  // then
  expect([before, after]).toEqual([100, 7]);
  expect(world.process.failures).toEqual([]);
  freezeStates(true);
});

test('thousands of groups of one alert each become 7, and no step of it reads all of them', () => {
  // given
  freezeStates(false);
  const projection = new Projection(NEW_CLUSTER);
  const grouped = (by: string) => configCommand(config({ route: route({ by: [by] }) }));
  let index = 0;
  const batchOf = (command: Command) => ({ at: START + ++index, commands: [command] });
  projection.apply(index, batchOf(grouped('instance')));
  for (let from = 0; from < ALERTS; from += PER_COMMAND) {
    projection.apply(index, batchOf(alerts(from)));
  }
  expect(projection.state.groups.size).toBe(ALERTS);
  // when
  const most = mostRowsOf(projection.foldInterruptibly(index, batchOf(grouped('service'))));
  // then
  expect(projection.state.groups.size).toBe(7);
  expect(most).toBeLessThan(10_000);
  freezeStates(true);
});

test('one entry with thousands of alerts, and all that is folded about their one group, is done in steps', () => {
  // given
  freezeStates(false);
  const projection = new Projection(NEW_CLUSTER);
  let index = 0;
  let at = START;
  const most: Record<string, number> = {};
  const fold = (what: string, commands: readonly Command[]): void => {
    most[what] = mostRowsOf(projection.foldInterruptibly(++index, { at: ++at, commands }));
  };
  const decided = (): readonly Command[] => {
    const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: 1 };
    return runToCompletion(decide(projection.state, (at += 60_000), options));
  };
  const delivered = (): readonly Command[] =>
    Array.from(entries(projection.state.notifications))
      .filter(([, { status }]) => status === 'owed')
      .flatMap(([notification]): readonly Command[] => [
        { kind: 'attempt', notification, try: 1, node: 'n1' },
        {
          kind: 'outcome',
          notification,
          try: 1,
          result: 'delivered',
          status: 200,
          detail: '',
          tookMs: 1,
        },
      ]);
  fold('configuration', [configCommand(config({ route: route({ by: [] }) }))]);
  // when
  const froms = Array.from({ length: ALERTS / PER_COMMAND }, (_, i) => i * PER_COMMAND);
  fold('alerts', froms.map(alerts));
  fold('decision', decided());
  fold('delivery', delivered());
  const firing = projection.state.alerts.size;
  at += 3_600_000;
  fold('end', [{ kind: 'clock' }]);
  fold('decision about the end', decided());
  fold('delivery of the end', delivered());
  // then
  expect([firing, projection.state.groups.size]).toEqual([ALERTS, 0]);
  expect(Object.entries(most).filter(([, rows]) => rows > 10_000)).toEqual([]);
  freezeStates(true);
});

test('thousands of series get a `missing` check, keep it, all fall silent and lose it, in steps', () => {
  // given
  freezeStates(false);
  const projection = new Projection(NEW_CLUSTER);
  let index = 0;
  let at = START;
  const most: Record<string, number> = {};
  const fold = (what: string, ...commands: readonly Command[]): void => {
    most[what] = mostRowsOf(projection.foldInterruptibly(++index, { at: ++at, commands }));
  };
  const watching = configCommand(config({ checks: [check({ series: '*', missing: '5m' })] }));
  const names = Array.from({ length: ALERTS }, (_, i) => `web-${i}`);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  fold('names', { kind: 'observe', source: '', names, ids, values: new Float64Array(ALERTS) });
  // when
  fold('first reload', watching);
  const { seen } = projection.state;
  fold('second reload', watching);
  const isSeenKept = projection.state.seen === seen;
  at += 3_600_000;
  fold('silence, and a reload in the same entry', watching);
  const firing = projection.state.alerts.size;
  fold('reload without the check', configCommand(config()));
  // then
  expect([isSeenKept, firing, projection.state.seen]).toEqual([true, ALERTS, {}]);
  expect(Object.entries(most).filter(([, rows]) => rows > 10_000)).toEqual([]);
  freezeStates(true);
});

test('thousands of owed notifications are summed in steps', () => {
  // given
  freezeStates(false);
  const projection = new Projection(NEW_CLUSTER);
  const grouped = configCommand(config({ route: route({ by: ['instance'] }) }));
  const froms = Array.from({ length: ALERTS / PER_COMMAND }, (_, i) => i * PER_COMMAND);
  projection.apply(1, { at: START, commands: [grouped, ...froms.map(alerts)] });
  const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: ALERTS };
  const at = START + 60_000;
  projection.apply(2, { at, commands: runToCompletion(decide(projection.state, at, options)) });
  // when
  const most = mostRowsOf(deliveriesInterruptibly(projection.state));
  // then
  expect(runToCompletion(deliveriesInterruptibly(projection.state))).toMatchObject([
    { owed: ALERTS },
  ]);
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThan(1_000);
  freezeStates(true);
});

/** Returns the most rows that `task` reads between two yields. */
function mostRowsOf(task: Interruptible<unknown>): number {
  let most = 0;
  for (let isDone = false; !isDone;) {
    const before = rowsVisited();
    isDone = task.next().done === true;
    most = Math.max(most, rowsVisited() - before);
  }
  return most;
}

test('concurrent works share one turn, and each makes progress', () => {
  // given
  let nowMs = 0;
  const later: (() => void)[] = [];
  const clock = {
    monotonicMs: () => nowMs,
    after: (_: number, task: () => void) => {
      later.push(task);
      return () => undefined;
    },
  };
  const done = new Map<string, number>();
  function* work(name: string): Generator<void> {
    for (let step = 1; step <= 100; step++) {
      nowMs++;
      done.set(name, step);
      yield;
    }
  }
  const all = ['fold', 'decide', 'list'].map((name) => ({ name, turns: new Turns(clock) }));
  // when
  const spentMs: number[] = [];
  const turn = (work: () => void): void => {
    const before = nowMs;
    work();
    spentMs.push(nowMs - before);
  };
  turn(() => {
    for (const { name, turns } of all) turns.start(work(name));
  });
  const first = [...done.values()];
  while (later.length > 0) {
    const tasks = later.splice(0);
    turn(() => {
      for (const task of tasks) task();
    });
  }
  // then
  expect(first).toEqual([20, 4, 4]);
  expect([...done.values()]).toEqual([100, 100, 100]);
  expect(Math.max(...spentMs)).toBe(28);
});
