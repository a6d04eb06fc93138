/**
 * Decides whether a principal may take an action. Every action and every change of a definition asks here first,
 * whether it comes from an API or from the answer to a notification. So a rule about who may do what belongs here.
 */

import type { WantedChange } from '#base/ports/definitions.ts';
import type { NotedFiring } from '#base/ports/noted-firings.ts';
import { hasScope, type Principal } from '#base/ports/principal.ts';
import type { Scope } from '#base/ports/sign-in.ts';
import { actorText, type AnswerChannel } from '#commands/actor.ts';
import type { State } from '#state/state.ts';
import { refusal, type Refusal } from './action.ts';
import { whyNotOwner } from './ownership.ts';

/** All actions, each with the scope that it needs. The route of an action may need more, such as `admin` for a receiver. */
const SCOPE_OF_ACTION = {
  acknowledge: 'silence',
  take: 'silence',
  unacknowledge: 'silence',
  escalate: 'silence',
  note: 'silence',
  withdrawNote: 'silence',
  reassign: 'silence',
  close: 'silence',
  page: 'silence',
  silence: 'silence',
  expireSilence: 'silence',
  override: 'silence',
  cancelOverride: 'silence',
  createCalendarLink: 'silence',
  revokeCalendarLink: 'silence',
  forgetSeries: 'silence',
  changeOwnChannels: 'silence',
  testOwnChannels: 'silence',
  /** Also covers the mutes that Hosted Graphite's API moves or ends when it changes an alert. */
  define: 'define',
  import: 'admin',
} as const satisfies Record<string, Scope>;

export type Action = keyof typeof SCOPE_OF_ACTION;

/** What an action would change. Each action sets the fields that apply to it. */
export interface Target {
  readonly state: State;
  /** The fingerprints of alerts. */
  readonly alerts?: readonly string[];
  /** The name of a schedule. */
  readonly schedule?: string;
  readonly definitions?: readonly WantedChange[];
  /** The note that is to be withdrawn. */
  readonly note?: WrittenNote;
  /** Present if the action is the answer to a notification. */
  readonly answered?: AnsweredNotification;
}

type WrittenNote = Pick<NotedFiring['notes'][number], 'actor' | 'author'>;

interface AnsweredNotification {
  readonly channel: AnswerChannel;
  /** Whether the notification went to a person who is no longer in the configuration. */
  readonly hasLeft: boolean;
  /** Whether the integration that sent the notification has `known_people_only`. */
  readonly isForKnownPeopleOnly: boolean;
}

export const RECIPIENT_HAS_LEFT = 'the recipient of this message is no longer in the configuration';

/** Returns the refusal for a client that has no person, and so has no channels of its own. */
export function noPersonText(actor: Principal['actor']): string {
  const fix =
    actor?.kind === 'user'
      ? 'ask an administrator to add your verified address as email, or your user name as login, to your person'
      : 'sign in, or give the password of your own user';
  return `${actorText(actor ?? null)} is none of the people of the configuration: ${fix}`;
}

/** Returns null if the principal may take the action, or else the refusal. */
export function mayAct(principal: Principal, action: Action, target: Target): Refusal | null {
  const reason = whyNot(principal, action, target);
  if (reason !== null) return refusal('forbidden', reason);
  const problem = whyNotOwner(target.state, principal, target.definitions ?? []);
  return problem && { ...refusal('forbidden', problem.detail), problems: [problem] };
}

/**
 * Whether the principal has written a note. A person owns each note under the person's name, also from a link or a chat.
 * Any other client needs the credentials and the name with which the note was written, because a name proves nothing.
 */
export function isAuthorOf({ actor, author, person }: Principal, note: WrittenNote): boolean {
  const isSameActor = actor !== undefined && actorText(actor) === actorText(note.actor);
  return person === null
    ? isSameActor && author === note.author
    : isSameActor || person === note.author;
}

function whyNot(principal: Principal, action: Action, { answered, note }: Target): string | null {
  const { actor, matchedPerson, person, scopes } = principal;
  const scope = SCOPE_OF_ACTION[action];
  if (!hasScope(scopes, scope))
    return `${actorText(actor ?? null)} is not authorized: scope ${scope} is required`;
  if (action === 'createCalendarLink' && !hasScope(scopes, 'read'))
    return 'not authorized: a link reads a calendar, so scope read is required too';
  if (
    (action === 'changeOwnChannels' || action === 'testOwnChannels') &&
    (matchedPerson ?? person) === null
  )
    return noPersonText(actor);
  if (note !== undefined && !isAuthorOf(principal, note) && !hasScope(scopes, 'admin'))
    return `${note.author} wrote this note, and only its author or an administrator can withdraw it`;
  if (answered?.hasLeft === true) return RECIPIENT_HAS_LEFT;
  if (answered?.isForKnownPeopleOnly === true && person === null) {
    const { channel } = answered;
    const fix =
      channel === 'slack' || channel === 'telegram'
        ? `Ask an administrator to add your ${channel}_id, or use the web interface`
        : 'Use the web interface';
    return `only people in the configuration can answer here. ${fix}`;
  }
  return null;
}
