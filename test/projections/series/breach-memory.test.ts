/** What a breach takes of the heap does not depend on the place of its check in the configuration. */

import { expect, it } from 'vitest';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { collectGarbage } from '../../support/garbage.ts';
import { check, config } from '../../support/scenario-config.ts';
import { reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const SERIES = 5_000;
/** With the name and the timer. It was over 11,000. */
const BYTES_MAX = 2_000;

it('all series of the 900th check breach: each takes little memory, also after a restart', async () => {
  const checks = Array.from({ length: 900 }, (_, i) =>
    check({ name: `C${i}`, series: `team${i}.*`, above: 90, for: '1h' }),
  );
  const scenario = new Scenario({ config: config({ checks }) });
  const projection = new Projection(scenario.state);
  const names = Array.from({ length: SERIES }, (_, i) => `team899.host${i}`);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  const values = new Float64Array(SERIES).fill(99);

  const before = await collectGarbage();
  projection.fold(9, {
    at: scenario.now,
    commands: [{ kind: 'observe', source: 'carbon', names, ids, values }],
  });
  const folded = await collectGarbage();
  const restored = reloaded(projection.state);
  const started = await collectGarbage();

  expect((folded - before) / SERIES).toBeLessThan(BYTES_MAX);
  expect((started - folded) / SERIES).toBeLessThan(BYTES_MAX);
  expect([...rowsOf(restored.breaches)]).toHaveLength(SERIES);
  expect(restored.breaches).toEqual(projection.state.breaches);
});
