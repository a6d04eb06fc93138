/** A wrong clock deletes no history: a leap has a grace period, and a corrected leap never counts towards the age. */

import { describe, expect, test } from 'vitest';
import { clockDetail } from '../../../../../src/commands/cluster/clock-records.ts';
import { expiredAtOf } from '../../../../../src/io/daemon/node/storage/age-limit.ts';
import { config, span } from '../../../../support/scenario-config.ts';
import { Scenario } from '../../../../support/scenario.ts';
import { NEWEST_BUILD } from '../../../../support/simulator/builds.ts';
import { snapshotIndexes } from '../../../../support/simulator/stored-snapshots.ts';
import { alert, threeMembers } from '../../../../system/sim/cluster-by-hand.ts';
import { World } from '../world.ts';

const YEAR_MS = span('365d');

/** A node with closed segments, and with snapshots that thinning would drop if they were old. */
async function withHistory(): Promise<World> {
  const world = await new World({ segmentBytesMax: 1_000, snapshotEntries: 5 }).start();
  for (let i = 0; i < 30; i++) await world.time.until(world.reading('servers.a.cpu', i));
  await world.wait('1s');
  return world;
}

/** Restarts the node with its wall clock moved by `stepMs`, and lets retention run. */
async function restart(world: World, stepMs: number): Promise<void> {
  await world.stop();
  world.clock.stepWall(stepMs);
  await world.start();
  await world.wait('15s');
}

describe('a single node', () => {
  test('that starts a year ahead keeps its log and its snapshots, also through restarts and after the correction', async () => {
    const world = await withHistory();
    const snapshots = snapshotIndexes(world.snapshots);
    expect(snapshots.length).toBeGreaterThan(4);

    for (const stepMs of [YEAR_MS, span('9h'), span('9h'), -YEAR_MS]) {
      await restart(world, stepMs);
      expect(world.process.log.firstIndex).toBe(1);
      expect(snapshotIndexes(world.snapshots)).toEqual(expect.arrayContaining([...snapshots]));
    }
  });

  test('deletes its old log one day after a real downtime', async () => {
    const world = await withHistory();
    for (const text of ['30d', '23h']) await restart(world, span(text));
    expect(world.process.log.firstIndex).toBe(1);
    await restart(world, span('1h'));
    expect(world.process.log.firstIndex).toBeGreaterThan(1);
  });

  test('keeps its log if its clock leaps while it runs', async () => {
    const world = await withHistory();
    world.clock.stepWall(YEAR_MS);
    await world.wait('70s');
    expect(world.state.facts.gaps?.at(-1)?.stepMs).toBeGreaterThan(span('364d'));
    expect(world.process.log.firstIndex).toBe(1);
  });
});

test('a member that starts a year ahead keeps its log while it has no leader', async () => {
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    config: config({}),
    founder: NEWEST_BUILD,
    snapshotEntries: 5,
    segmentBytesMax: 1_000,
  });
  const [first] = hosts;
  for (let i = 0; i < 20; i++)
    await cluster.time.until(first.process.node.propose([alert(`A${i}`)]));
  await cluster.time.run(1_000);
  for (const host of hosts) cluster.kill(host);
  first.clock.stepWall(YEAR_MS);
  await cluster.time.until(cluster.boot(first));
  await cluster.time.run(10_000);

  expect(first.process?.node.time().at).toBeGreaterThan(
    first.process.node.view().at + span('364d'),
  );
  expect(first.process?.log.firstIndex).toBe(1);
});

/** Each step is a downtime, or a clock record that says how far log time is ahead. */
test.each([
  ['a downtime counts', ['down 365d'], '0s'],
  ['a corrected leap does not count', ['down 365d', 'ahead 365d'], '365d'],
  ['a downtime within a corrected leap counts', ['down 368d', 'ahead 365d'], '365d'],
  ['a downtime before a corrected leap counts', ['down 3d', 'down 365d', 'ahead 365d'], '365d'],
  ['two corrected leaps do not count', ['down 100d', 'down 200d', 'ahead 300d'], '300d'],
  ['the same wrong clock again changes nothing', ['down 365d', 'ahead 365d', 'ahead 0s'], '365d'],
  ['a clock that is set back without a leap changes nothing', ['ahead 365d'], '0s'],
  ['a leap before the age limit changes nothing', ['down 365d', 'ahead 365d', 'up 15d'], '0s'],
])('in the age of the history, %s', (_, steps, skipped) => {
  const scenario = new Scenario({});
  for (const [what, text = ''] of steps.map((step) => step.split(' '))) {
    const detail = clockDetail('n1', -span(text));
    if (what === 'down') scenario.dies().wait(text).leads('node-1');
    else if (what === 'up') scenario.wait(text);
    else scenario.append({ kind: 'admin', action: 'acceptClock', subject: 'node-1', detail });
  }
  const { now, state } = scenario;
  expect(now - expiredAtOf(state, now, span('14d'))).toBe(span('14d') + span(skipped));
});
