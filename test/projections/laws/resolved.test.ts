/** Resolved needs evidence: whatever happens to a source, no receiver is told of an end while the problem goes on. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { ALERT_SOURCES } from '../../../src/projections/views/sources/registry.ts';
import { thorough } from '../../support/thorough.ts';
import { concerns, DRIVERS, SOURCE_DRIVERS } from './drivers.ts';
import { histories, play, SETTLE_TICKS, setups, worldOf } from './histories.ts';
import { World } from './world.ts';

describe('the drivers', () => {
  it('cover every registered source', () => {
    expect(Object.keys(SOURCE_DRIVERS).toSorted()).toEqual(Object.keys(ALERT_SOURCES).toSorted());
  });

  it.each(Object.entries(SOURCE_DRIVERS))(
    'make the source "%s" fire, and no other',
    async (kind, driver) => {
      const property = fc.property(setups(driver), (setup) => {
        const { state } = new World(driver, setup).run(1).run(SETTLE_TICKS, ['alpha']).scenario;
        const firing = Object.entries(ALERT_SOURCES).filter(([, source]) =>
          [...source.firing(state)].some((labels) => labels !== undefined),
        );
        expect(firing.map(([name]) => name)).toEqual([kind]);
      });
      await fc.assert(property, { numRuns: thorough(20, 1) });
    },
  );
});

describe.each(DRIVERS)('a problem that "%s" reports', (kind, driver) => {
  it('is resolved only after its recovery, once for each receiver, and leaves nothing behind', async () => {
    const property = fc.property(histories(driver), (history) => {
      const aboutAlpha = (subject: string): boolean => concerns(subject, 'alpha');
      const [calm, world] = [{ ...history, steps: [] }, history].map((each) =>
        play(worldOf(driver, each), each).run(SETTLE_TICKS, ['alpha']),
      ) as [World, World];
      const ends = (): readonly string[] =>
        world
          .told()
          .filter(({ isResolved, subject }) => isResolved && aboutAlpha(subject))
          .map(({ subject }) => subject);
      const open = world.open().filter(aboutAlpha);
      expect(calm.open()).not.toEqual([]);
      expect(open, `\n${world.story()}`).toEqual(expect.arrayContaining([...calm.open()]));
      expect(ends(), `\n${world.story()}`).toEqual([]);
      expect(world.scenario.firing(), `\n${world.story()}`).not.toEqual([]);

      world.run(SETTLE_TICKS, []);
      // A successor that could not be evaluated at an edit is awaited for as long as its data may be stale.
      const rows = [...entries(world.scenario.state.alerts)];
      if (rows.some(([, alert]) => alert.undecidedUntil !== undefined)) world.run(70);
      // A receiver keeps one incident for each group, so an alert that was told in two groups ends in both.
      const inGroups = world
        .told()
        .filter(({ isResolved, subject }) => isResolved && aboutAlpha(subject))
        .map(
          ({ notification, subject }) => `${subject} in ${notification.group.replace(/^\d+ /, '')}`,
        );
      // Each regrouping may repeat a resolution once: a group that was kept for that resolution and a new group can
      // have the same labels.
      const tooOften = inGroups.filter(
        (end) => inGroups.filter((each) => each === end).length > 1 + world.regroupings,
      );
      expect(tooOften, `\n${world.story()}`).toEqual([]);
      expect(world.open(), `\n${world.story()}`).toEqual([]);
      world.failover(3_600_000);
      const { alerts, groups } = world.run(2).scenario.state;
      expect([alerts.size, groups.size], `\n${world.story()}`).toEqual([0, 0]);
    });
    // A fault that needs levels, two hosts and the right grouping can take 45 histories to show.
    const hasLevels = kind === 'plain' || kind === 'expression';
    await fc.assert(property, { numRuns: thorough(60, hasLevels ? 50 : 8) });
  });
});
