/** Adds a note to alerts, by itself or as the comment of another action. */

import type { Command } from '../../commands/command.ts';
import { ACK_COMMENT_MAX } from '../../commands/on-call/acks.ts';
import { canGetNote } from '../../projections/on-call/work/note-commands.ts';
import { hasRule, ruleRefusal } from '../../projections/rules.ts';
import { get } from '../../projections/store/table.ts';
import { NOTED_PER_REQUEST } from '../api/acks.ts';
import type { Principal } from '../ports/principal.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';

/** An alert that has just resolved gets the note too. */
export function note(
  principal: Principal,
  target: SelectedAlerts,
  text: string,
): Planned<{ readonly alerts: readonly string[] }> {
  const denied = mayAct(principal, 'note', target);
  if (denied !== null) return denied;
  const tooEarly = ruleRefusal(target.state, 'notes', 'a note');
  if (tooEarly !== null) return refusal('conflict', tooEarly);
  if (target.alerts.length > NOTED_PER_REQUEST) {
    const message = `filter: ${target.alerts.length} alerts match, and the limit for a note is ${NOTED_PER_REQUEST}: add a matcher`;
    return refusal('too-many', message);
  }
  const alerts = [...new Set(target.alerts)].filter((each) =>
    canGetNote(get(target.state.alerts, each), target.before),
  );
  if (alerts.length === 0)
    return refusal('not-found', 'none of these alerts is firing or has just resolved');
  return { ok: true, alerts, commands: commentCommands(principal, { ...target, alerts }, text) };
}

/**
 * Returns the commands that keep the comment of an action as a note. An action never fails because of its comment: a long
 * comment is cut, only the first alerts get it, and it is dropped until the upgrade is finalized.
 */
export function commentCommands(
  { actor, author }: Pick<Principal, 'actor' | 'author'>,
  { alerts, before, state }: Pick<SelectedAlerts, 'alerts' | 'before' | 'state'>,
  comment = '',
): readonly Command[] {
  const text = comment.trim().slice(0, ACK_COMMENT_MAX).toWellFormed();
  if (text === '' || !hasRule(state, 'notes')) return [];
  const fields = { kind: 'note', before, text, author: author.toWellFormed(), actor } as const;
  return commandsFor(alerts.slice(0, NOTED_PER_REQUEST), (each) => ({ ...fields, alerts: each }));
}
