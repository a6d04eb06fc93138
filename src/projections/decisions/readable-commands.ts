/**
 * Strips the commands and fields that members of the previous release cannot decode. Until an upgrade is finalized, the
 * leader appends only what every member can read.
 */

import type { Command, CommandKind } from '#commands/command.ts';
import type { FoldRuleDefinition } from '#state/fold-rule-definition.ts';
import { NEW_RULES, pendingRules } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';

/** The kinds of command that the previous release can read. A new kind does not belong here: it needs a fold rule. */
type ReleasedKind =
  | 'observe'
  | 'alerts'
  | 'refresh'
  | 'config'
  | 'silence'
  | 'expireSilence'
  | 'flush'
  | 'digest'
  | 'attempt'
  | 'outcome'
  | 'clock'
  | 'lead'
  | 'member'
  | 'forgetMember'
  | 'request'
  | 'reducers'
  | 'admin'
  | 'signIn'
  | 'signOut'
  | 'invite'
  | 'password'
  | 'role'
  | 'token'
  | 'revokeToken'
  | 'imported'
  | 'forgetSeries'
  | 'lost'
  | 'room'
  | 'evaluation'
  | 'ping'
  | 'pollers'
  | 'schedule'
  | 'polls'
  | 'ack'
  | 'unack'
  | 'answer'
  | 'edited'
  | 'connections'
  | 'obstacle'
  | 'issueCode'
  | 'tryCode'
  | 'linkKey'
  | 'override'
  | 'sender'
  | 'cancelOverride'
  | 'takeOver'
  | 'define'
  | 'calendarLink'
  | 'revokeCalendarLink'
  | 'escalate'
  | 'note'
  | 'lateNote'
  | 'withdrawNote'
  | 'reassign'
  | 'scheduleReview'
  | 'page'
  | 'intake'
  | 'closePage';

type NewKind = Exclude<CommandKind, ReleasedKind>;
type KindWithRule = Extract<
  (typeof NEW_RULES)[keyof typeof NEW_RULES],
  { readonly kind: string }
>['kind'];

/**
 * Fails the build if a new kind of command has no fold rule, and names that kind in the error. Without the rule, a leader
 * could append the command while a member runs the previous release, and that member would exit.
 */
type RuleForEveryKind = Record<
  `a rule with kind '${Exclude<NewKind, KindWithRule>}'`,
  FoldRuleDefinition
>;
NEW_RULES satisfies RuleForEveryKind;

/** Returns the commands without the kinds and fields that need a newer reducer version than the cluster has. */
export function readableCommands(
  state: Pick<State, 'reducers'>,
  commands: readonly Command[],
): readonly Command[] {
  return pendingRules(state).reduce(
    (readable, rule) =>
      readable.filter(({ kind }) => kind !== rule.kind).map((each) => withoutRule(each, rule)),
    commands,
  );
}

/** Returns the command without the fields that a fold rule introduced, or the same object if it has none of them. */
function withoutRule(command: Command, { fields = [], strip }: FoldRuleDefinition): Command {
  const stripped = strip?.(command) ?? command;
  if (!fields.some((field) => field in stripped)) return stripped;
  const kept = Object.entries(stripped).filter(([field]) => !fields.includes(field));
  return Object.fromEntries(kept) as Command;
}
