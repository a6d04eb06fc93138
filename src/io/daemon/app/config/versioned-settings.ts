/**
 * Handles configuration settings that need a newer reducer version than the cluster runs. They belong to the fold rules
 * in `fold-rules.ts` that have a `setting`.
 *
 * Such a setting is never applied before the cluster switches to that version, and is never dropped silently. If the
 * earlier release ignored the setting, a file that has it keeps working without it.
 */

import type { ApplyConfig } from '#commands/config/config.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { withoutRule } from '#decisions/readable-commands.ts';
import { changedLists, withLists } from '#state/config/lists.ts';
import type { FoldRuleDefinition } from '#state/fold-rule-definition.ts';
import {
  FINALIZE_COMMAND,
  hasRule,
  ruleRefusal,
  FOLD_RULES,
  type FoldRule,
} from '#state/fold-rules.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { hasFileSetting } from './file-settings.ts';

interface Setting extends FoldRuleDefinition {
  readonly rule: FoldRule;
  readonly setting: string;
}

const SETTINGS: readonly Setting[] = Object.entries<FoldRuleDefinition>(FOLD_RULES).flatMap(
  ([rule, { setting, ...definition }]) =>
    setting === undefined ? [] : [{ ...definition, rule: rule as FoldRule, setting }],
);

/** A configuration with the settings removed that a given reducer version ignores. */
interface Form {
  readonly command: ApplyConfig;
  /** The fold rules whose fields are left out. */
  readonly ignored: readonly FoldRuleDefinition[];
}

/**
 * Caches the forms of each configuration. The node asks on every tick, and hashes are cached by object identity, so
 * each call must return the same objects.
 */
const known = new WeakMap<
  ApplyConfig,
  { readonly used: readonly Setting[]; readonly forms: Map<number, Form> }
>();

function knownOf(command: ApplyConfig): NonNullable<ReturnType<typeof known.get>> {
  const isUsed = ({ fields = [], usedBy }: Setting): boolean =>
    usedBy?.(command) ?? fields.some((field) => Reflect.get(command, field) !== undefined);
  const found = known.get(command) ?? { used: SETTINGS.filter(isUsed), forms: new Map() };
  known.set(command, found);
  return found;
}

/**
 * Returns the settings of `command` that the cluster does not support yet. A state without a configuration belongs to a
 * new cluster, which starts at the newest version and supports them all.
 */
function missingSettings(command: ApplyConfig, state: State): readonly Setting[] {
  if (state.config === null) return [];
  const { used } = knownOf(command);
  return SETTINGS.filter(
    (each) =>
      !hasRule(state, each.rule) && (used.includes(each) || hasFileSetting(command, each.rule)),
  );
}

function formAt(command: ApplyConfig, version: number): Form {
  const { forms, used } = knownOf(command);
  const kept = forms.get(version);
  if (kept !== undefined) return kept;
  const ignored = used.filter(({ since, wasIgnored }) => wasIgnored && since > version);
  const form = { command: ignored.reduce(withoutRule<ApplyConfig>, command), ignored };
  forms.set(version, form);
  return form;
}

/** Returns `command` without the settings that the cluster still ignores. */
export function withoutIgnored(command: ApplyConfig, state: State): ApplyConfig {
  return state.config === null ? command : formAt(command, state.reducers.version).command;
}

/** Returns the forms in which the cluster saw `command` before each of its formerly ignored settings took effect. */
export function earlierForms(command: ApplyConfig, state: State): readonly Form[] {
  return knownOf(command)
    .used.filter(({ rule, wasIgnored }) => wasIgnored && hasRule(state, rule))
    .map(({ since }) => formAt(command, since - 1));
}

function sentences(settings: readonly Setting[], state: State): readonly string[] {
  return settings.flatMap(({ rule, setting }) => ruleRefusal(state, rule, setting) ?? []);
}

/**
 * Returns the reasons why `command` cannot be applied at all until the reducer version switches. Empty if it can be
 * applied.
 */
export function heldBackBy(command: ApplyConfig, state: State): readonly string[] {
  const settings = missingSettings(command, state).filter(({ wasIgnored }) => !wasIgnored);
  return sentences(settings, state);
}

/** Returns why `changes` are refused until the reducer version switches, or null if they are allowed. */
export function definitionRefusal(
  changes: readonly DefinitionChange[],
  state: State,
): string | null {
  if (state.config === null || state.reducers.version >= REDUCERS_MAX) return null;
  const { command } = state.config;
  const config = withLists(command.config, changedLists(command.config, changes));
  return heldBackBy({ ...command, kind: 'config', config }, state).join('\n') || null;
}

/**
 * Returns why a reload is refused at the current reducer version, or null if it is allowed. A setting that is merely
 * ignored may stay if the previous file, `before`, had it too.
 */
export function versionRefusal(
  command: ApplyConfig,
  before: ApplyConfig,
  state: State,
): string | null {
  const refused = missingSettings(command, state).filter(
    (setting) =>
      setting.onlyAffectsViews !== true &&
      (!setting.wasIgnored || !knownOf(before).used.includes(setting)),
  );
  return refused.length === 0 ? null : sentences(refused, state).join('\n');
}

/** Returns a warning for each setting of `command` that is ignored until the upgrade is finalized. */
export function ignoredWarnings(command: ApplyConfig, state: State): readonly string[] {
  return missingSettings(command, state).map(
    ({ setting, since }) =>
      `${setting} are ignored until the upgrade to reducer version ${since} is finalized ` +
      `(hint: run \`${FINALIZE_COMMAND}\` once all members run this release)`,
  );
}
