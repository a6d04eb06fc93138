/** Readings that a single node has taken while its disk needs seconds for a sync. */

import { expect, test } from 'vitest';
import { check, config, route } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

async function loggedValues(world: World): Promise<readonly number[]> {
  const commands = (await world.entries()).flatMap((entry) => entry.commands);
  return commands.flatMap((command) => (command.kind === 'observe' ? [...command.values] : []));
}

test('a reading is in the log once', async () => {
  const world = await new World().start();
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 2_500 : 0) });

  world.node.offer(world.observe({ a: 1 }), () => undefined);
  await world.wait('20s');

  expect(await loggedValues(world)).toEqual([1]);
});

test('a clean stop writes the readings that wait for their name', async () => {
  const world = await new World().start();
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 1_100 : 0) });
  for (const [value, name] of ['a', 'b', 'c', 'c'].entries()) {
    const others = Array.from({ length: 1_023 }, (_, i) => `${name}${i}`);
    const readings = { ...world.observe({ [name]: value }), names: [name, ...others] };
    world.node.offer(readings, () => undefined);
  }

  await world.stop();
  await world.start();

  expect(await loggedValues(world)).toEqual([0, 1, 2, 3]);
});

test('under steady input, the entry after a reading has its decision and its attempt', async () => {
  const checks = [check({ series: 'probe', above: 100 })];
  const world = await new World({
    config: config({ route: route({ wait: '0s' }), checks }),
  }).start();
  await world.propose(world.observe({ probe: 1, bulk: 1 }));
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 20 : 0) });
  for (let ms = 0; ms < 300; ms += 2) {
    const readings = world.observe(ms === 50 ? { probe: 200 } : { bulk: 1 });
    world.time.after(ms, () => void world.node.offer(readings, () => undefined));
  }

  await world.wait('1s');

  const entries = (await world.entries()).map(({ commands }) => commands);
  const fired = entries.findIndex((all) =>
    all.some((each) => each.kind === 'observe' && each.values[0] === 200),
  );
  const next = entries[fired + 1]?.map(({ kind }) => kind);
  expect([next?.at(0), next?.at(-1)]).toEqual(['flush', 'attempt']);
});
