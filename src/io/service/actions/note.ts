/** Adds a note to alerts or to past firings, by itself or as the comment of another action. It also withdraws notes. */

import { withRepetitions, type NotedFiring } from '#base/ports/noted-firings.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { Command } from '#commands/command.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import { canGetNote } from '#fold/alerting/on-call/work/note-commands.ts';
import { get } from '#state/store/table.ts';
import { NOTED_PER_REQUEST } from '../api/acks.ts';
import { commandsFor, refusal, type Planned, type SelectedAlerts } from './action.ts';
import { isAuthorOf, mayAct } from './may-act.ts';

const HINT =
  '`tocsin incidents` lists the incidents, and `tocsin report ID` shows the alerts, times and notes of one incident';

/** An alert that has just resolved gets the note too. `past` has the firings that have ended, and get a late note. */
export function note(
  principal: Principal,
  target: SelectedAlerts,
  text: string,
  past: readonly NotedFiring[],
): Planned<{ readonly alerts: readonly string[] }> {
  const denied = mayAct(principal, 'note', target);
  if (denied !== null) return denied;
  if (target.alerts.length > NOTED_PER_REQUEST) {
    const message = `filter: ${target.alerts.length} alerts match, and the limit for a note is ${NOTED_PER_REQUEST}: add a matcher`;
    return refusal('too-many', message);
  }
  const alerts = [...new Set(target.alerts)].filter((each) =>
    canGetNote(get(target.state.alerts, each), target.before),
  );
  if (alerts.length + past.length === 0)
    return refusal(
      'not-found',
      `none of these alerts is firing, or has fired at such a time: ${HINT}`,
    );
  // A request that is sent again adds no second note.
  const late = past
    .filter(({ notes }) => !notes.some(({ author }) => author === principal.author))
    .map(
      (each) =>
        ({
          kind: 'lateNote',
          ...amendmentOf(principal, each, target.now),
          text: text.trim(),
        }) as const,
    );
  const commands = [...commentCommands(principal, { ...target, alerts }, text), ...late];
  return { ok: true, alerts: [...alerts, ...past.map(({ fingerprint }) => fingerprint)], commands };
}

/** Withdraws the notes that `firings` list. If several people have written that text, the principal's own note goes first. */
export function withdrawNotes(
  principal: Principal,
  { now, state }: SelectedAlerts,
  firings: readonly NotedFiring[],
): Planned {
  if (firings.length === 0)
    return refusal('not-found', `none of these alerts has a note with exactly this text: ${HINT}`);
  const commands: Command[] = [];
  for (const firing of firings) {
    const own = withRepetitions(firing.notes, (each) => isAuthorOf(principal, each));
    for (const each of own.length > 0 ? own : firing.notes) {
      const denied = mayAct(principal, 'withdrawNote', { state, note: each });
      if (denied !== null) return denied;
      const written = {
        writtenAt: each.at,
        writtenBy: each.author,
        writtenOn: each.fingerprint,
        text: each.text,
      };
      commands.push({ kind: 'withdrawNote', ...amendmentOf(principal, firing, now), ...written });
    }
  }
  return { ok: true, commands };
}

/** If the principal has written the note on some firings of an incident, leaves out the firings on which only others have. */
export function preferOwnNotes(
  principal: Principal,
  firings: readonly NotedFiring[],
): readonly NotedFiring[] {
  const own = firings.filter(({ notes }) => notes.some((each) => isAuthorOf(principal, each)));
  return own.length > 0 ? own : firings;
}

function amendmentOf(
  { actor, author }: Principal,
  { endedAt, labels, startedAt }: NotedFiring,
  now: number,
) {
  return {
    labels,
    incidentStartedAt: startedAt,
    incidentEndedAt: endedAt ?? now,
    author: author.toWellFormed(),
    actor,
  };
}

/**
 * Returns the commands that keep the comment of an action as a note. An action never fails because of its comment: a long
 * comment is cut, and only the first alerts get it.
 */
export function commentCommands(
  { actor, author }: Pick<Principal, 'actor' | 'author'>,
  { alerts, before }: Pick<SelectedAlerts, 'alerts' | 'before'>,
  comment = '',
): readonly Command[] {
  const text = comment.trim().slice(0, ACK_COMMENT_MAX).toWellFormed();
  if (text === '') return [];
  const fields = { kind: 'note', before, text, author: author.toWellFormed(), actor } as const;
  return commandsFor(alerts.slice(0, NOTED_PER_REQUEST), (each) => ({ ...fields, alerts: each }));
}
