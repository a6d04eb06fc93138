/** Lists the Prometheus rules that fail. */

import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { failingRules } from '../prometheus/views.ts';

/** Returns the distinct names of the rules whose last evaluation failed. */
export function* failingRuleNames(state: State): Interruptible<readonly string[]> {
  const names = new Set<string>();
  for (const configured of failingRules(state)) {
    if (configured !== undefined) names.add(configured.rule.name);
    yield;
  }
  return [...names];
}
