/**
 * Settings of a configuration that need a newer reducer version than the cluster has: the rules of
 * `rules.ts` with a `setting`.
 *
 * Promise: such a setting is never applied before the switch, and never dropped in silence. A file
 * with settings that the earlier release ignored keeps working without them.
 */

import type { ApplyConfig } from '../../../commands/config.ts';
import type { DefinitionChange } from '../../../commands/definitions.ts';
import { changedLists, withLists } from '../../../projections/definitions/lists.ts';
import { withoutRule } from '../../../projections/readable-commands.ts';
import { REDUCERS_MAX } from '../../../projections/reducers.ts';
import {
  FINALIZE_COMMAND,
  hasRule,
  ruleRefusal,
  RULES,
  type Rule,
  type RuleDefinition,
} from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';

interface Setting extends RuleDefinition {
  readonly rule: Rule;
  readonly setting: string;
}

const SETTINGS: readonly Setting[] = Object.entries<RuleDefinition>(RULES).flatMap(
  ([rule, { setting, ...definition }]) =>
    setting === undefined ? [] : [{ ...definition, rule: rule as Rule, setting }],
);

/** A configuration without the ignored settings of some versions. */
interface Form {
  readonly command: ApplyConfig;
  /** The rules whose fields are left out. */
  readonly ignored: readonly RuleDefinition[];
}

/** The node asks with every tick; its hashes are kept by object, so the forms must stay the same. */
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

/** A state without a configuration is that of a new cluster, which gets the newest version. */
function missingSettings(command: ApplyConfig, state: State): readonly Setting[] {
  if (state.config === null) return [];
  return knownOf(command).used.filter(({ rule }) => !hasRule(state, rule));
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

/** A configuration without the settings that the cluster still ignores. */
export function withoutIgnored(command: ApplyConfig, state: State): ApplyConfig {
  return state.config === null ? command : formAt(command, state.reducers.version).command;
}

/** What a configuration was to the cluster before each of its ignored settings took effect. */
export function earlierForms(command: ApplyConfig, state: State): readonly Form[] {
  return knownOf(command)
    .used.filter(({ rule, wasIgnored }) => wasIgnored && hasRule(state, rule))
    .map(({ since }) => formAt(command, since - 1));
}

function sentences(settings: readonly Setting[], state: State): readonly string[] {
  return settings.flatMap(({ rule, setting }) => ruleRefusal(state, rule, setting) ?? []);
}

/** Why a configuration cannot be applied at all before the switch; empty if it can. */
export function heldBackBy(command: ApplyConfig, state: State): readonly string[] {
  const settings = missingSettings(command, state).filter(({ wasIgnored }) => !wasIgnored);
  return sentences(settings, state);
}

/** Why a change of definitions is refused before the switch, or null. */
export function definitionRefusal(
  changes: readonly DefinitionChange[],
  state: State,
): string | null {
  if (state.config === null || state.reducers.version >= REDUCERS_MAX) return null;
  const { command } = state.config;
  const config = withLists(command.config, changedLists(command.config, changes));
  return heldBackBy({ ...command, kind: 'config', config }, state).join('\n') || null;
}

/** Why a reload is refused, or null. An ignored setting may stay if the file had it `before`. */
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

/** Warnings for a configuration that is applied without some of its settings. */
export function ignoredWarnings(command: ApplyConfig, state: State): readonly string[] {
  return missingSettings(command, state).map(
    ({ setting, since }) =>
      `${setting} are ignored until the upgrade to reducer version ${since} is finalized ` +
      `(hint: run \`${FINALIZE_COMMAND}\` once all members run this release)`,
  );
}
