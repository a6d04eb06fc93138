/**
 * Strips the commands and fields that members on the previous build cannot decode. Until an upgrade is finalized, the
 * leader appends only what every member can read.
 */

import type { Command, CommandKind } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';
import type { FoldRuleDefinition } from '#state/fold-rule-definition.ts';
import { hasRule, FOLD_RULES, type FoldRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';

/** The kinds of command that every build can read. Never add a kind here: a new kind needs a fold rule. */
type KindOfVersion1 =
  | 'observe'
  | 'alerts'
  | 'config'
  | 'silence'
  | 'expireSilence'
  | 'flush'
  | 'attempt'
  | 'outcome'
  | 'clock'
  | 'lead'
  | 'member'
  | 'forgetMember'
  | 'request'
  | 'reducers';

type KindWithRule = Extract<(typeof FOLD_RULES)[FoldRule], { readonly kind: string }>['kind'];

/**
 * Fails the build if a newer kind of command has no fold rule, and names that kind in the error. Without the rule, a
 * leader could append the command while a member runs an older build, and that member would exit.
 */
type RuleForEveryKind = Record<
  `a rule with kind '${Exclude<CommandKind, KindOfVersion1 | KindWithRule>}'`,
  FoldRuleDefinition
>;

const DEFINITIONS: readonly FoldRuleDefinition[] = Object.values(
  FOLD_RULES satisfies RuleForEveryKind,
);

/** Returns the commands without the kinds and fields that need a newer reducer version than the cluster has. */
export function readableCommands(
  { reducers }: Pick<State, 'reducers'>,
  commands: readonly Command[],
): readonly Command[] {
  return DEFINITIONS.reduce((readable, rule) => {
    const { kind, since } = rule;
    const isIn = (command: Command): boolean =>
      command.kind === kind || withoutRule(command, rule) !== command;
    if (reducers.version >= since || !readable.some(isIn)) return readable;
    return readable.flatMap((command) =>
      command.kind === kind ? [] : [withoutRule(command, rule)],
    );
  }, commands);
}

/** Returns the readings without their timestamps if the cluster's reducer version does not support timestamps yet. */
export function readableReadings(state: Pick<State, 'reducers'>, readings: Observe): Observe {
  return hasRule(state, 'pointTimes') ? readings : withoutRule(readings, FOLD_RULES.pointTimes);
}

/** Returns the command without the fields that a fold rule introduced, or the same object if it has none of them. */
export function withoutRule<T extends Command>(
  command: T,
  { fields = [], strip }: FoldRuleDefinition,
): T {
  const stripped = (strip?.(command) ?? command) as T;
  return fields.some((field) => field in stripped) ? without(stripped, fields) : stripped;
}

/** Returns a shallow copy of the command without the given fields. */
export function without<T extends object>(command: T, fields: readonly string[]): T {
  const kept = Object.entries(command).filter(([field]) => !fields.includes(field));
  return Object.fromEntries(kept) as T;
}
