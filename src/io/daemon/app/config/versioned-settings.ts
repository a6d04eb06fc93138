/**
 * Finds the settings of a configuration that need a newer reducer version than the cluster runs. They belong to the new
 * fold rules that have a `setting`.
 *
 * Such a setting is never applied before the upgrade is finalized, and is never dropped silently.
 */

import type { ApplyConfig } from '#commands/config/config.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { changedLists, withLists } from '#state/config/lists.ts';
import type { FoldRuleDefinition } from '#state/fold-rule-definition.ts';
import { NEW_RULES, pendingRules, ruleRefusal } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';

/** Caches the fold rules that each configuration needs, because the node asks on every tick. */
const neededRules = new WeakMap<ApplyConfig, readonly FoldRuleDefinition[]>();

function rulesNeededBy(command: ApplyConfig): readonly FoldRuleDefinition[] {
  const isUsed = ({ fields = [], usedBy }: FoldRuleDefinition): boolean =>
    usedBy?.(command) ?? fields.some((field) => Reflect.get(command, field) !== undefined);
  const rules =
    neededRules.get(command) ?? Object.values<FoldRuleDefinition>(NEW_RULES).filter(isUsed);
  neededRules.set(command, rules);
  return rules;
}

/**
 * Returns why `command` cannot be applied until the upgrade is finalized, with one line for each setting. Returns null if it
 * can be applied. A state without a configuration belongs to a new cluster, which starts at the newest version.
 */
export function versionRefusal(command: ApplyConfig, state: State): string | null {
  if (state.config === null) return null;
  const lines = rulesNeededBy(command).flatMap((rule) =>
    rule.setting === undefined ? [] : (ruleRefusal(state, rule, rule.setting) ?? []),
  );
  return lines.length === 0 ? null : lines.join('\n');
}

/** Returns why `changes` are refused until the upgrade is finalized, or null if they are allowed. */
export function definitionRefusal(
  changes: readonly DefinitionChange[],
  state: State,
): string | null {
  if (state.config === null || pendingRules(state).length === 0) return null;
  const { command } = state.config;
  const config = withLists(command.config, changedLists(command.config, changes));
  return versionRefusal({ ...command, kind: 'config', config }, state);
}
