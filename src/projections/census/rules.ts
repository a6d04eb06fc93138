/** The Prometheus rules that fail. */

import { failingRules } from '../prometheus/views.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';

/** The names of the rules whose last evaluation had no result, each once. */
export function* failingRuleNames(state: State): Steps<readonly string[]> {
  const names = new Set<string>();
  for (const placed of failingRules(state)) {
    if (placed !== undefined) names.add(placed.rule.name);
    yield;
  }
  return [...names];
}
