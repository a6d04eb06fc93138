/** What the switch to steps does with the checks that the API owns. */

import { expect, it } from 'vitest';
import { config, expressionCheck } from '../../support/scenario-config.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';

it.for([
  { written: { stale_after: '10m' }, firing: 1 },
  { written: {}, firing: 0 },
])('a definition with $written keeps the meaning of its text', ({ firing, written }) => {
  // Given a definition of version 9, whose parsed form does not say whether `stale_after: 10m` was written.
  const scenario = new Scenario({ config: config(), reducers: 9 });
  const series = { used: 'used', limit: 'limit' };
  const change = put(expressionCheck({ name: 'Quota', series, value: 'used / limit', above: 0.9 }));
  const text = JSON.stringify({ name: 'Quota', ...written });
  scenario.append(
    define({ ...change, definition: change.definition && { ...change.definition, text } }),
  );
  const run = (used: number): void => {
    for (let i = 0; i < 18; i++) scenario.wait('10s').reading('used', used, scenario.now);
  };
  scenario.at('1:00').reading('limit', 100, scenario.now);
  run(10);

  // When the cluster switches, and only `used` has further points.
  scenario.append({ kind: 'reducers', version: 10 }).restarts();
  run(95);

  // Then only a written `stale_after` keeps the value of `limit`.
  expect(scenario.firing()).toHaveLength(firing);
});
