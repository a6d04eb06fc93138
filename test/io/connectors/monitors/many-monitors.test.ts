/** The runner of monitors with many tasks, on a clock that stands still. */

import { Subject, VirtualTimeScheduler } from 'rxjs';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Monitor } from '../../../../src/commands/config/config.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { Monitors } from '../../../../src/io/connectors/monitors/monitors.ts';
import type { PollResult } from '../../../../src/io/connectors/monitors/polling.ts';
import { MONITOR_TYPES } from '../../../../src/io/connectors/monitors/registry.ts';
import { KeepingIngest, KeepingLogger, StandingClock, unconfiguredNode } from './world.ts';

/** The test gives the results of the polls: `started` has one entry for each start of a task. */
function runner(member = 'a') {
  const clock = new StandingClock();
  const ingest = new KeepingIngest();
  const logger = new KeepingLogger();
  const started: Subject<PollResult>[] = [];
  const run = vi.spyOn(MONITOR_TYPES.tcp, 'run').mockImplementation(() => {
    const results = new Subject<PollResult>();
    started.push(results);
    return results;
  });
  onTestFinished(() => run.mockRestore());
  const monitors = new Monitors(
    { member, version: '', carbon: null },
    {
      clock,
      conditionsOf: () => [],
      ingest,
      ingestCounters: new IngestCounters({ clock, logger }),
      logger,
      node: unconfiguredNode,
      random: { next: () => 0, uuid: () => '' },
      scheduler: new VirtualTimeScheduler(),
    },
  );
  return { clock, ingest, monitors, started };
}

const DB: Monitor = { name: 'db', type: 'tcp', intervalMs: 15_000, timeoutMs: 1, settings: '{}' };
const UP: PollResult = { readings: [['db.up', 1]], problem: null };

const many = (count: number): readonly Monitor[] =>
  Array.from({ length: count }, (_, i) => ({ ...DB, name: `db${i}` }));

it('thousands of monitors start over ten seconds, and none after a stop', () => {
  const { clock, monitors, started } = runner();
  monitors.apply(many(3_000));
  clock.pass(1_000);
  expect(started.length).toBeLessThan(400);
  clock.pass(9_000);
  expect(started).toHaveLength(3_000);
  monitors.apply(many(4_000));
  monitors.stop();
  clock.pass(10_000);
  expect(started.filter(({ observed }) => observed)).toEqual([]);
});

it('the readings of many monitors are offered together, and before a stop', () => {
  const { clock, ingest, monitors, started } = runner();
  monitors.apply(many(20));
  for (const results of started) {
    results.next(UP);
    clock.pass(9);
  }
  expect(ingest.offered).toHaveLength(0);
  clock.pass(20);
  expect(ingest.offered.map(({ source }) => source)).toEqual(many(20).map(({ name }) => name));
  started[0]?.next(UP);
  monitors.stop();
  expect(ingest.offered).toHaveLength(21);
});

it('a rule group runs on while others of its monitor come and go', () => {
  const { monitors, started } = runner();
  const withGroups = (...ids: readonly string[]): Monitor => ({
    ...DB,
    ruleGroups: ids.map((id) => {
      return { id, name: id, file: '', intervalMs: 1, queryOffsetMs: 0, limit: 0, rules: [] };
    }),
  });
  monitors.apply([withGroups('one', 'two')]);
  started[0]?.next({ ...UP, problem: 'one fails' });
  started[1]?.next(UP);
  expect(monitors.reports()).toMatchObject([{ name: 'db', polls: 2, problem: 'one fails' }]);
  monitors.apply([withGroups('two', 'three')]);
  expect(started.map(({ observed }) => observed)).toEqual([false, true, true]);
  expect(monitors.reports()).toMatchObject([{ name: 'db', polls: 2, problem: null }]);
});

it('the series of a monitor on all members have the name of the member as a valid tag', () => {
  const { ingest, monitors, started } = runner('~web 1;eu');
  monitors.apply([{ ...DB, pollFrom: 'all' }]);
  started[0]?.next(UP);
  expect(ingest.readings()).toEqual([['db.up;member=_web_1_eu', 1]]);
});
