/** A receiver that takes fewer notifications than its groups decide. */

import { expect, test } from 'vitest';
import { config, route } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

test('is notified of each group, although the first ones change at each tick', async () => {
  // given: 4 of 12 notifications fit into a group_interval
  const often = config({ route: route({ wait: '1s', interval: '4s' }) });
  const world = await new World({ config: often, sendConcurrency: 1 }).start();
  world.receivers.trouble = { status: 200, afterMs: 1_000 };
  // when
  for (const tick of ['a', 'b', 'c', 'd']) {
    await world.push(...Array.from({ length: 12 }, (_, i) => ({ alertname: `A${i}`, tick })));
    await world.wait('4s');
  }
  // then
  expect(new Set(world.receivers.notifications.map(({ firing }) => firing[0])).size).toBe(12);
});
