/** Windows equal Graphite's moving functions, although their points arrive swapped, after stalls and from a spool. */

import { expect, it } from 'vitest';
import { deliver, scenarioWith, valuesOf } from './fold.ts';
import { DELIVERIES } from './points.ts';
import { renderedByGraphite } from './real-graphite.ts';
import { differences, WINDOW_CHECKS, WINDOWS } from './windows.ts';

it('avg, min, max, sum and median of up to 64 points have the values of Graphite', async () => {
  const graphite = await renderedByGraphite(WINDOWS.map(({ target }) => target));
  const scenario = scenarioWith(WINDOW_CHECKS);

  const found = DELIVERIES.flatMap(({ points, step }) => {
    deliver(scenario, { points: points.filter(({ series }) => series.startsWith('app.')), step });
    return WINDOWS.flatMap(({ name }, i) =>
      differences(name, step, valuesOf(scenario, name), graphite[i]),
    );
  });

  expect(found).toEqual([]);
});
