/** Lists the Prometheus rules that fail. */

import { failingRules } from '../prometheus/views.ts';
import type { State } from '../../state/state.ts';
import type { Steps } from '../../state/store/steps.ts';

/** Returns the distinct names of the rules whose last evaluation failed. */
export function* failingRuleNames(state: State): Steps<readonly string[]> {
  const names = new Set<string>();
  for (const configured of failingRules(state)) {
    if (configured !== undefined) names.add(configured.rule.name);
    yield;
  }
  return [...names];
}
