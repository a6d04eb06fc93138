/** Who polls each monitor and whether that fails, and which checks, monitors and rules need attention. */

import { unmatchedChecks } from '../../../projections/census/checks.ts';
import { failingRuleNames } from '../../../projections/census/rules.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import type { DefinitionItem } from '../../api/definitions.ts';
import type { NodeStatusAnswer } from '../../api/status.ts';
import type { HttpModules } from '../modules.ts';

export function monitorStatuses(
  _: State,
  { monitors, node }: HttpModules,
): (name: string) => DefinitionItem<'monitors'>['status'] {
  const { leader } = node.status();
  const problems = new Map(monitors().map(({ name, problem }) => [name, problem]));
  return (name) => ({
    members: leader === null ? [] : [leader],
    problem: problems.get(name) ?? null,
  });
}

const NAMES_MAX = 10;

export function* attention(
  state: State,
  modules: HttpModules,
): Steps<NonNullable<NodeStatusAnswer['attention']>> {
  const unmatched = yield* unmatchedChecks(state);
  const statusOf = monitorStatuses(state, modules);
  const failing: string[] = [];
  for (const { name } of state.config?.command.config.monitors ?? []) {
    if (statusOf(name).problem !== null) failing.push(name);
    yield;
  }
  const rules = yield* failingRuleNames(state);
  const first = (all: readonly string[]) => ({ count: all.length, names: all.slice(0, NAMES_MAX) });
  return {
    unmatchedChecks: first(unmatched),
    failingMonitors: first(failing),
    failingRules: first(rules),
  };
}
