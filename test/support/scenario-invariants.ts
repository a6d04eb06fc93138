/** The invariants of a state, and of its index: each name of a series is stored under its id. */

import type { Projection } from '../../src/projections/fold/projection.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { rowsOf } from '../../src/projections/fold/state/store/paged-table.ts';
import { checkState } from './invariants/state.ts';

export function checkInvariants(state: State, projection: Projection): void {
  checkState(state);
  for (const [id, name] of rowsOf(state.series)) {
    if (projection.seriesId(name) !== id) throw new Error(`${name} is not found under ${id}`);
  }
}
