/** Lets a test add a fold rule to the newest reducer version, so that the test does not depend on the real new rules. */

import { onTestFinished } from 'vitest';
import type { FoldRuleDefinition } from '../../src/projections/fold/state/fold-rule-definition.ts';
import { NEW_RULES } from '../../src/projections/fold/state/fold-rules.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';

/** The reducer version of a cluster whose upgrade is not finalized. */
export const NOT_FINALIZED = REDUCERS_MAX - 1;

/** Adds the rule until the test ends. */
export function addNewRule(rule: Omit<FoldRuleDefinition, 'since'>): void {
  Object.assign(NEW_RULES, { ofTest: { since: REDUCERS_MAX, ...rule } });
  onTestFinished(() => void Reflect.deleteProperty(NEW_RULES, 'ofTest'));
}
