/** Sends an action on alerts. An action on a group or an incident names it, so that the server finds its present alerts. */

import { ownerKey } from '#base/lib/text/listed-alerts.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { AlertSelection } from '#service/api/selection.ts';
import type { Filter } from '../../core/filters.ts';
import { RequestError } from '../../core/request.ts';
import { showMessage } from '../messages.tsx';

/** A group or an incident, with the conditions that narrow it. */
export type Scope = Pick<AlertSelection, 'group' | 'incident' | 'where'>;

/** What an action is about. */
export interface Target {
  /** The fingerprints of the alerts that the user sees. */
  readonly alerts: readonly string[];
  /** The group or the incident that these alerts stand for. Without a scope, the action covers exactly `alerts`. */
  readonly scope?: Scope | undefined;
}

/** The maximum number of fingerprints that the server accepts in one request. */
const NAMED_MAX = 10_000;

/** Returns the scope of the alerts that have the name `value`, and the same owner as `member`. */
export function namesakesOf(member: AlertAnswer, value: string): Scope {
  return { group: { by: 'alertname', value, owner: ownerKey(member) } };
}

export function narrowed(
  scope: Scope | undefined,
  ...conditions: readonly Filter[]
): Scope | undefined {
  return scope && { ...scope, where: [...(scope.where ?? []), ...conditions] };
}

/**
 * Sends the requests of an action, and returns their answers. A request has no answer if none of its alerts fires any
 * more. Rejects with a `RequestError`.
 */
export async function sendFor<Answer>(
  { alerts, scope }: Target,
  send: (selection: AlertSelection) => Promise<Answer>,
): Promise<readonly Answer[]> {
  const answersTo = (selection: AlertSelection): Promise<Answer[]> =>
    send(selection).then(
      (answer) => [answer],
      (error: unknown) => (codeOf(error) === 'not-firing' ? [] : Promise.reject(error)),
    );
  try {
    if (scope !== undefined) return await answersTo(scope);
  } catch (error) {
    // Only the history knows the alerts of an incident, but people must be able to answer without the history.
    if (!codeOf(error)?.startsWith('incident-')) throw error;
    showMessage('The history has not answered, so this covers only the alerts on this page.', {
      isProblem: true,
    });
  }
  const answers: Answer[] = [];
  for (let at = 0; at < alerts.length; at += NAMED_MAX)
    answers.push(...(await answersTo({ alerts: alerts.slice(at, at + NAMED_MAX) })));
  return answers;
}

function codeOf(error: unknown): string | undefined {
  return error instanceof RequestError ? error.parts.code : undefined;
}
