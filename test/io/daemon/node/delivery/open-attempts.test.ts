/** A new leader records an outcome for each attempt that the last one left open. */

import { expect, onTestFinished, test } from 'vitest';
import { LIMITS } from '../../../../../src/commands/limits.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { config, receiver } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

test('also if they are more than one entry can hold', async () => {
  // given
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const count = LIMITS.commandsPerBatch;
  const receivers = [receiver('team', true, true, true, true)];
  const world = await new World({ config: config({ receivers }), sendConcurrency: count }).start();
  // The second attempts begin at once, because their back-off has passed.
  const open = (): number =>
    [...entries(world.state.notifications)].filter(
      ([, row]) => row.status === 'trying' && row.tries === 1,
    ).length;
  world.receivers.trouble = 'never';
  await world.push(...Array.from({ length: count / 4 }, (_, i) => ({ alertname: `A${i}` })));
  await world.wait('31s');
  expect(open()).toBe(count);
  // when
  await world.kill().start();
  await world.wait('200ms');
  // then
  expect(world.process.failures).toEqual([]);
  expect(open()).toBe(0);
});
