/** Runs one seed. The first seeds play the situations, and each further seed is a run with random faults. */

import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { Host } from '../../../support/simulator/host.ts';
import { SITUATIONS } from './situations.ts';
import { nodeOf, World, type Sender } from './world.ts';

export const SITUATION_NAMES = Object.keys(SITUATIONS);

const FAULTY_MS = 150_000;
/** The time between two repeats, and the time for which a push is valid. The last sender never has the margin. */
const RHYTHMS_MS = [
  [5_000, 60_000],
  [12_000, 60_000],
  [20_000, 80_000],
  [25_000, 70_000],
] as const;

/** Returns the first broken law, or null. */
export async function problemOfRefreshes(seed: number): Promise<string | null> {
  const situation = SITUATIONS[SITUATION_NAMES[seed - 1] ?? ''];
  const world = await World.open(seed, situation !== undefined);
  await (situation?.(world) ?? randomRun(world, new SeededRandom(seed)));
  return world.problems[0] ?? null;
}

async function randomRun(world: World, random: SeededRandom): Promise<void> {
  const endAt = world.now() + FAULTY_MS;
  const anyHost = (): Host => world.hosts[Math.floor(3 * random.next())] as Host;
  const sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => world.cluster.time.after(ms, () => resolve()));
  /** Pushes to all members or to one, and tries again until a member accepts. */
  const deliver = async (push: (to: readonly Host[]) => Promise<boolean>): Promise<void> => {
    while (!(await push(random.next() < 0.4 ? world.hosts : [anyHost()]))) await sleep(200);
  };
  const keepSending = async (sender: Sender, periodMs: number): Promise<void> => {
    while (world.now() < endAt + 20_000) {
      await deliver((to) => world.fire(sender, to));
      if (random.next() < 0.8) {
        await sleep(periodMs);
        continue;
      }
      await sleep(1_000 + 8_000 * random.next());
      await deliver((to) => world.resolve(sender, to));
      await sleep(random.next() < 0.5 ? 600 : 20_000);
      // Some senders keep the start of an alert that fires again.
      if (random.next() < 0.5) sender.alert = { ...sender.alert, startsAt: world.now() };
    }
    await deliver((to) => world.resolve(sender, to));
  };
  const sending = [...RHYTHMS_MS, ...RHYTHMS_MS].map(([periodMs, validMs], i) =>
    keepSending(world.sender(`Alert${i}`, validMs), periodMs),
  );

  while (world.now() < endAt) {
    await world.run(4_000 + 12_000 * random.next());
    const host = anyHost();
    const chance = random.next();
    if (chance < 0.4) {
      world.isolate(host);
      await world.run(chance < 0.25 ? 900 : 8_000);
      world.cluster.network.heal();
    } else {
      if (chance < 0.5) await world.until(nodeOf(host).stop());
      await world.restart(chance < 0.85 ? [host] : world.hosts);
    }
  }
  await world.until(Promise.all(sending));
  await world.run(20_000);
  world.require(world.remembered > 0, 'some refreshes are answered from memory');
}
