/** A change that means the same changes nothing: one history runs twice, once with such changes. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { DRIVERS, HOSTS, type Host } from './drivers.ts';
import { setups } from './histories.ts';
import { TICK_MS, World } from './world.ts';

const CHANGES = {
  reformatting: (world) => world.edit({ isJson: !world.setup.isJson }),
  reordering: (world) => world.edit({ isReversed: !world.setup.isReversed }),
  'a route in front that matches nothing': (world) => world.edit({ hasIdleRoute: true }),
  'a reload': (world) => world.reload(),
  'saving the same definition': (world) => world.edit({}),
  'a move to the file': (world) => world.edit({ isInFile: true }),
  'a short failover': (world) => world.failover(3_000),
  'a long failover': (world) => world.failover(600_000),
  'a restart from a snapshot': (world) => void world.scenario.restarts(),
  'an upgrade': (world) => world.upgrade(),
} satisfies Record<string, (world: World) => void>;

type Change = keyof typeof CHANGES;

/** Long enough for every form to fire or end, also if a gap begins its wait again. */
const PHASE_TICKS = 12;

interface Phase {
  readonly broken: readonly Host[];
  readonly change: Change;
  /** The number of moments with data before the change. */
  readonly after: number;
  readonly isDuringDecision: boolean;
}

const phases = fc.array(
  fc.record({
    broken: fc.subarray([...HOSTS]),
    change: fc.constantFrom(...(Object.keys(CHANGES) as Change[])),
    after: fc.nat(6),
    isDuringDecision: fc.boolean(),
  }),
  { minLength: 2, maxLength: 4 },
);

/** For each phase, what the receivers have learnt, and when. The time of a change does not count. */
function play(world: World, all: readonly Phase[], hasChanges: boolean) {
  const { scenario } = world.run(1);
  return all.map(({ after, broken, change, isDuringDecision }) => {
    const start = scenario.now;
    const known = world.news().length;
    const changedAt = world.run(after, broken).scenario.now;
    const act = (): void => (hasChanges ? CHANGES[change](world) : undefined);
    if (isDuringDecision && !change.includes('failover')) scenario.decidesWhile(act);
    else act();
    const gapMs = change.includes('failover') ? scenario.now - changedAt : 0;
    const news = world
      .run(PHASE_TICKS - after)
      .news()
      .slice(known);
    const times = news.map(({ at, isResolved, subject }) => {
      const afterMs = at - start - (at > changedAt ? gapMs : 0);
      return [`${subject} ${isResolved ? 'resolved' : 'firing'}`, afterMs] as const;
    });
    return new Map(times);
  });
}

/** The notifications that have no news for their receiver, and are not marked as possible duplicates. */
function repetitions(world: World): number {
  const withNews = new Set(world.news().map(({ notification }) => notification));
  return world.scenario.notifications.filter((each) => !each.uncertain && !withNews.has(each))
    .length;
}

describe.each(DRIVERS)('the pages of "%s"', (_, driver) => {
  it('are the same after changes that mean the same, later by at most the gap', async () => {
    const property = fc.property(setups(driver), phases, (setup, all) => {
      const hasUpgrade = all.some(({ change }) => change === 'an upgrade');
      const calm = new World(driver, setup);
      const changed = new World(driver, setup, hasUpgrade ? 8 : undefined);
      const expected = play(calm, all, false);
      const got = play(changed, all, true);
      const story = `${calm.story()}\nwith the changes:\n${changed.story()}`;
      for (const [i, times] of expected.entries()) {
        const own = got[i] as typeof times;
        expect([...own.keys()].toSorted(), `\n${story}`).toEqual([...times.keys()].toSorted());
        // A change may move the ticks of a group, and after a long gap silent hosts get time to return.
        const slackMs = TICK_MS + (all[i]?.change === 'a long failover' ? driver.silenceMs : 0);
        for (const [page, afterMs] of times) {
          expect(own.get(page), `${page}\n${story}`).toBeLessThanOrEqual(afterMs + slackMs);
        }
      }
      expect(changed.news().length, `\n${story}`).toBe(calm.news().length);
      expect(repetitions(changed), `\n${story}`).toBe(repetitions(calm));
    });
    await fc.assert(property, { numRuns: thorough(60, 3) });
  });
});
