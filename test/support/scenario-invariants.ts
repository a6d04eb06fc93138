/** The invariants of a state, and of its index: each name of a series is stored under its id. */

import type { Projection } from '../../src/projections/fold/projection.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { rowsOf } from '../../src/projections/fold/state/store/paged-table.ts';
import { checkSources, INVARIANTS, type Invariant } from './invariants/state.ts';

/** Returns the function that one scenario calls after each entry. `hasSharedAlerts` adds invariant 20. */
export function invariantChecker(hasSharedAlerts: boolean): (projection: Projection) => void {
  const invariants = [...INVARIANTS, ...(hasSharedAlerts ? [checkSources] : [])].map(memoized);
  return (projection) => {
    const { state } = projection;
    for (const invariant of invariants) invariant(state);
    for (const [id, name] of rowsOf(state.series)) {
      if (projection.seriesId(name) !== id) throw new Error(`${name} is not found under ${id}`);
    }
  };
}

/**
 * Records which tables an invariant reads, and checks the invariant again only after one of these tables has changed.
 * Tables are immutable, so a changed table is a new object.
 */
function memoized(invariant: Invariant): Invariant {
  const namesRead: (keyof State)[] = [];
  const recorder: ProxyHandler<State> = {
    get(state, name: keyof State) {
      if (!namesRead.includes(name)) namesRead.push(name);
      return state[name];
    },
  };
  let lastValid: State | undefined;
  return (state) => {
    if (lastValid === undefined || namesRead.some((name) => state[name] !== lastValid?.[name]))
      invariant(new Proxy(state, recorder));
    lastValid = state;
  };
}
