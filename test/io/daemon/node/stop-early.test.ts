/** A stop at any moment of a start, of a restart and of an election is quiet. */

import { describe, expect, test } from 'vitest';
import { check, config } from '../../../support/scenario-config.ts';
import { sampled } from '../../../support/thorough.ts';
import { World } from './world.ts';

/** Longer than all syncs of a start: three of the election, one of the entry. */
const MOMENTS_MS = sampled(Array(130).keys(), 3);

describe('a node that is stopped', () => {
  test.each([
    ['at each millisecond of its first start', false],
    ['at each millisecond of a restart with a changed configuration', true],
  ])('%s reports no error, although its log is closed at once', async (_, isRestart) => {
    for (const moment of MOMENTS_MS) {
      const world = new World();
      if (isRestart) {
        await world.start();
        world.kill();
        world.config = config({ checks: [check()] });
      }
      world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 30 : 0) });
      await world.boot();
      const { failures } = world.process;
      await world.time.run(moment);
      await world.stopWithoutKill();
      // Operations in progress end after the stop.
      await world.time.run(500);

      expect(failures, `stopped after ${moment} ms`).toEqual([]);
    }
  });

  test('twice is stopped once', async () => {
    const world = await new World().start();

    await world.time.until(Promise.all([world.node.stop(), world.node.stop()]));
    expect(world.process.failures).toEqual([]);
  });

  test('while it writes completes its write, and still reports an error of the disk', async () => {
    const world = await new World().start();
    world.trouble({
      fault: ({ kind }) => (kind === 'sync' ? { kind: 'error', code: 'EIO' } : undefined),
    });
    void world.node.propose([world.observe({ 'servers.a.cpu': 1 })]);

    await world.time.until(world.node.stop());
    expect(world.process.failures).toHaveLength(1);
  });
});
