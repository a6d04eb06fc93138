/** The decider makes progress while deadlines pass, the state changes and its own work takes time. */

import { expect, test } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { nextCronTime } from '../../../../../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { Decider } from '../../../../../src/io/daemon/node/delivery/decider.ts';
import { Dispatcher } from '../../../../../src/io/daemon/node/delivery/dispatcher.ts';
import { sendLimits } from '../../../../../src/projections/decisions/next-commands.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { nextTimer } from '../../../../../src/projections/fold/state/store/timers.ts';
import { config, inhibit, route } from '../../../../support/scenario-config.ts';
import { VirtualClock } from '../../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../../support/simulator/virtual-time.ts';
import { pushed, START, World } from '../world.ts';

test('an alert is notified while other alerts expire faster than entries are committed', async () => {
  // given
  const world = await new World({ config: config({ route: route({ wait: '0s' }) }) }).start();
  const now = world.clock.now();
  const old = pushed(now, ...Array.from({ length: 200 }, (_, i) => ({ n: `${i}` })));
  const alerts = old.alerts.map((alert, i) => ({ ...alert, endsAt: now + 1_000 + 5 * i }));
  await world.propose({ ...old, alerts });
  await world.trouble({ takesMs: () => 10 }).wait('1100ms');
  // when
  await world.push({ alertname: 'New' });
  await world.wait('300ms');
  // then
  expect(world.notified().at(-1)).toContain('firing New');
});

test('an attempt that falls due while the decider looks for work is started', async () => {
  // given
  const world = await new World().start();
  world.receivers.trouble = { status: 503 };
  await world.push({ alertname: 'A' });
  await world.wait('31s');
  const dueAt = nextTimer(world.state.attemptTimers);
  for (const earlyMs of [1, 2, 3, 4]) {
    // when: each look at the clock takes a millisecond
    let now = dueAt - earlyMs;
    const commands = await firstProposals(world.state, () => now++);
    // then
    expect(commands).toMatchObject([{ kind: 'attempt' }]);
  }
});

test('many groups are decided together although the preparation took more than a turn', async () => {
  // given
  const inhibitRules = [inhibit('alertname=Source', 'alertname=Target', 'n')];
  const routes = [route({ when: ['alertname=Source'], wait: '1h' })];
  const world = new World({ config: config({ inhibitRules, route: route({ routes }) }) });
  await world.start();
  await world.push(
    ...Array.from({ length: 500 }, (_, i) => ({ alertname: 'Source', n: `${i}` })),
    ...Array.from({ length: 50 }, (_, i) => ({ alertname: `A${i}` })),
  );
  // when
  const commands = await firstProposals(world.state, () => START + 40_000, 20);
  // then
  expect(commands).toHaveLength(50);
});

test('a leader that waits for a core still decides 256 small groups for one entry', async () => {
  // given
  const world = await new World().start();
  await world.push(...Array.from({ length: 300 }, (_, i) => ({ alertname: `A${i}` })));
  // when: the decisions take several turns
  const commands = await firstProposals(world.state, () => START + 40_000, 0, 0.2);
  // then
  expect(commands).toHaveLength(256);
});

test('slow decisions are proposed after a limited time, although their groups are small', async () => {
  // given
  const world = await new World().start();
  await world.push(...Array.from({ length: 300 }, (_, i) => ({ alertname: `A${i}` })));
  // when
  const commands = await firstProposals(world.state, () => START + 40_000, 0, 5);
  // then
  expect(commands.length).toBeGreaterThan(0);
  expect(commands.length).toBeLessThanOrEqual(50);
});

test('the decisions of large groups are proposed before all due groups have been decided', async () => {
  // given
  const world = await new World().start();
  for (const alertname of ['A', 'B', 'C', 'D'])
    await world.push(...Array.from({ length: 2_100 }, (_, i) => ({ alertname, n: `${i}` })));
  // when
  const commands = await firstProposals(world.state, () => START + 40_000, 0, 0.01);
  // then
  expect(commands.map(({ kind }) => kind)).toEqual(['flush', 'flush']);
});

/** What a decider proposes within a second, if nothing is committed. Each look at the clock takes `lookMs` of work. */
async function firstProposals(
  state: State,
  now: () => number,
  slowness = 0,
  lookMs = 0,
): Promise<readonly Command[]> {
  const time = new VirtualTime();
  const ignore = (): void => undefined;
  const never = (): Promise<never> => new Promise(ignore);
  const proposed: Command[] = [];
  const clock = new VirtualClock({ epochMs: START, slowness }, { time });
  let workedMs = 0;
  if (lookMs > 0) clock.computedMs = () => (workedMs += lookMs);
  const modules = {
    clock,
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    random: { next: () => 0, uuid: () => 'id' },
    state: () => state,
  };
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'cluster-1', externalUrl: () => '' },
    {
      ...modules,
      notifiers: new Map(),
      confirmLeadership: never,
      report: ignore,
      onConnect: ignore,
    },
  );
  const propose = (commands: readonly Command[]): Promise<never> => {
    proposed.push(...commands);
    return never();
  };
  new Decider(
    { node: 'n1', integrationTypes: new Set(['webhook']), limits: sendLimits() },
    { ...modules, localTimeIn, nextCronTime, dispatcher, appliedAt: () => START, now, propose },
  ).start(0);
  await time.run(1_000);
  return proposed;
}
