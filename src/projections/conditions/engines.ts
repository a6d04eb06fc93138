/** Selects the engine of expression checks by the reducer version. */

import { LEGACY_ENGINE } from '../legacy/engine.ts';
import type { State } from '../state.ts';
import type { Engine } from './engine.ts';

export function engineOf(_state: Pick<State, 'reducers'>): Engine {
  return LEGACY_ENGINE;
}
