/** How far the first poll of a series goes back. */

import { expect, it } from 'vitest';
import { neededHistoryMs } from '../../../../src/io/connectors/monitors/graphite/graphite-monitor.ts';
import { config, expressionCheck } from '../../../support/scenario-config.ts';
import { Scenario } from '../../../support/scenario.ts';

it('covers the longest window, and a minute more for a series that waits for another input', () => {
  const expressionChecks = [
    expressionCheck({ name: 'Window', series: 'w', value: 'avg(series, 5m)', above: 1 }),
    expressionCheck({ name: 'Lag', series: { a: 'a', b: 'b' }, value: 'a - b', above: 1 }),
  ];
  const { state } = new Scenario({ config: config({ expressionChecks }) });

  expect(['w', 'a', 'other'].map((series) => neededHistoryMs(state, series))).toEqual([
    300_000, 60_000, 0,
  ]);
});
