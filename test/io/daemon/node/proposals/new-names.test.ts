/**
 * New names of series arrive faster than they are learnt, and known series fire meanwhile. Work takes time in this
 * world: the simulated clock charges for each row that is looked at or written, and a sync of the disk takes some.
 */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { check, config, route } from '../../../../support/scenario-config.ts';
import { observed, World } from '../world.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const SYNC_MS = 5;
/** A new name counts as two rows, and so takes 25 µs, as it does on a real node. */
const SLOWNESS = 2.5;
const FIRING = 40;
const FIRES_EVERY_MS = 30;
const NAMES_EVERY_MS = 20;
const NAMES_AT_ONCE = 1_000;

test('what fires is notified within three folds of new names, and names are learnt all the time', async () => {
  // given
  const world = await new World({
    slowness: SLOWNESS,
    config: config({
      route: route({ by: ['series'], wait: '0s' }),
      checks: [check({ name: 'Probe', series: 'probe.*', above: 100 })],
    }),
  }).start();
  const offer = (values: readonly (readonly [name: string, value: number])[]): void =>
    void world.node.offer(observed(world.node, Object.fromEntries(values)), () => undefined);
  const calm = Array.from({ length: FIRING }, (_, n): [string, number] => [`probe.n${n}`, 1]);
  await world.propose(world.observe(Object.fromEntries(calm)));
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? SYNC_MS : 0) });
  const beganMs = world.time.nowMs;
  const before = world.state.facts.seriesCount;
  // when
  const endMs = FIRING * FIRES_EVERY_MS;
  for (let ms = 0; ms < endMs; ms += NAMES_EVERY_MS) {
    world.time.after(ms, () =>
      offer(Array.from({ length: NAMES_AT_ONCE }, (_, i) => [`dc.t${ms}.host${i}.cpu`, 1])),
    );
  }
  for (let n = 0; n < FIRING; n++) {
    world.time.after(n * FIRES_EVERY_MS, () => offer([[`probe.n${n}`, 200]]));
  }
  await world.time.run(endMs);
  const learnt = world.state.facts.seriesCount - before;
  await world.time.run(1_000);
  // then
  const tookMs = world.receivers.notifications.map(({ atMs, firing }) => {
    const n = Number(/probe\.n(\d+)/.exec(firing.join())?.[1]);
    return atMs - beganMs - n * FIRES_EVERY_MS;
  });
  expect(tookMs).toHaveLength(FIRING);
  expect(Math.max(...tookMs)).toBeLessThan(140);
  expect(learnt).toBeGreaterThan(10 * endMs);
}, 120_000);

test('a new series is good twice behind thousands of names, and bad once it is known: it stays in breach', async () => {
  // given
  const world = await new World({
    config: config({ checks: [check({ series: 'probe', above: 100, for: '1h' })] }),
  }).start();
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? SYNC_MS : 0) });
  const offer = (values: Readonly<Record<string, number>>): void =>
    void world.node.offer(observed(world.node, values), () => undefined);
  offer({ probe: 1 });
  offer(Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`dc.host${i}`, 1])));
  offer({ probe: 2 });
  // when
  while (world.node.seriesId('probe') < 0) await world.time.run(1);
  offer({ probe: 200 });
  await world.time.run(2_000);
  // then
  expect(world.state.facts.seriesCount).toBe(5_001);
  expect(world.state.breaches).not.toEqual({});
});
