/** Selects the engine of expression checks by the reducer version. */

import { LEGACY_ENGINE } from '../legacy/engine.ts';
import { hasRule } from '../rules.ts';
import type { State } from '../state.ts';
import { STEP_ENGINE } from '../steps/engine.ts';
import type { Engine } from './engine.ts';

export function engineOf(state: Pick<State, 'reducers'>): Engine {
  return hasRule(state, 'steps') ? STEP_ENGINE : LEGACY_ENGINE;
}
