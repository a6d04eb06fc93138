/** Unknown is not healthy: the queries show a host as ok only on current data that its definition finds healthy. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { DRIVERS, HOSTS, type Host } from './drivers.ts';
import { form, labels, SETTLE_TICKS, setups } from './histories.ts';
import { World, type Setup } from './world.ts';

/** Longer than `stale_after` with its margin, and than every lenient wait. */
const LONG_SILENCE_MS = 1_200_000;

type Step =
  | { readonly broken: readonly Host[] }
  | { readonly edit: Partial<Setup> }
  | 'silence'
  | 'restart';

const steps = fc.array(
  fc.oneof<fc.Arbitrary<Step>[]>(
    fc.record({ broken: fc.subarray([...HOSTS]) }),
    fc.record({ edit: fc.record({ isLenient: fc.boolean() }) }),
    fc.record({ edit: fc.record({ isLenient: fc.boolean(), form, labels }, { requiredKeys: [] }) }),
    fc.constantFrom('silence', 'restart'),
  ),
  { minLength: 3, maxLength: 8 },
);

const WITH_STATUS = DRIVERS.filter(([, { shownOk }]) => shownOk !== null);

describe.each(WITH_STATUS)('the status of "%s"', (_, driver) => {
  it('is never ok without data, or after an edit that the last data would breach', async () => {
    const property = fc.property(setups(driver), fc.boolean(), steps, (setup, isLenient, all) => {
      const world = new World(driver, { ...setup, isLenient });
      const shownOk = (): readonly Host[] => driver.shownOk?.(world.scenario, world.setup) ?? [];
      expect(shownOk()).toEqual([]);
      let hasData = false;
      // A documented limit: if a plain check becomes an expression check, its last reading in breach counts as new.
      let renewed: readonly Host[] = [];
      const hasPlainBreach = () =>
        driver.silenceMs === 0 && Object.keys(world.scenario.state.breaches).length > 0;
      for (const step of all) {
        world.scenario.wait('1ms');
        const hadPlainBreach = hasPlainBreach();
        if (step === 'silence') world.starve(LONG_SILENCE_MS);
        else if (step === 'restart') world.scenario.restarts();
        else if ('edit' in step) world.edit(step.edit);
        else world.run(1, []).run(SETTLE_TICKS, step.broken);
        hasData = step !== 'silence' && (hasData || (step !== 'restart' && 'broken' in step));
        if (step === 'silence') renewed = [];
        else if (hadPlainBreach && Object.keys(world.scenario.state.tracks).length > 0)
          renewed = world.broken;
        const mayBeOk = HOSTS.filter(
          (host) =>
            (hasData || renewed.includes(host)) &&
            (world.setup.isLenient || !world.broken.includes(host)),
        );
        expect(mayBeOk, `after ${JSON.stringify(step)}\n${world.story()}`).toEqual(
          expect.arrayContaining([...shownOk()]),
        );
      }
      world.run(SETTLE_TICKS, []);
      expect(shownOk(), `\n${world.story()}`).toEqual(HOSTS);
    });
    await fc.assert(property, { numRuns: thorough(60, 3) });
  });
});
