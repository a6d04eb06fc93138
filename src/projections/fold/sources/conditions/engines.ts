/** Selects the engine of expression checks by the reducer version. */

import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import { LEGACY_ENGINE } from '../legacy/engine.ts';
import { LONG_WINDOW_ENGINE, STEP_ENGINE } from '../steps/engine.ts';
import type { Engine } from './engine.ts';

export function engineOf(state: Pick<State, 'reducers'>): Engine {
  if (hasRule(state, 'longWindows')) return LONG_WINDOW_ENGINE;
  return hasRule(state, 'steps') ? STEP_ENGINE : LEGACY_ENGINE;
}
