/** A memory budget outside a node. */

import { BreachCounter } from '../../../../../src/io/daemon/node/admission/breach-counter.ts';
import {
  MemoryBudget,
  type MemoryBudgetModules,
} from '../../../../../src/io/daemon/node/admission/memory-budget.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import {
  NO_BREACHES,
  type BreachBytes,
} from '../../../../../src/projections/views/memory/breach-bytes.ts';
import { HandClock } from '../../../../support/hand-clock.ts';

const ignore = (): void => undefined;

/** The budget of one of three voters, in whose state reloads find `breaches`. */
export function budgetWith(
  modules: Partial<MemoryBudgetModules>,
  breaches: BreachBytes = NO_BREACHES,
): MemoryBudget {
  const state = () => INITIAL_STATE;
  const counter = new BreachCounter({ clock: new HandClock(0), state, watchers: () => [] });
  counter.current = () => Promise.resolve(breaches);
  return new MemoryBudget({
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    vitals: { heapPercent: () => null },
    state,
    breaches: counter,
    peers: () => [],
    voters: () => 3,
    onPressureChange: ignore,
    onOverdrawn: ignore,
    ...modules,
  });
}
