/** Declares the principal: the user, client or node that asks for an action, or for a change of a definition. */

import type { Actor } from '#commands/actor.ts';
import type { Scope } from './sign-in.ts';

export interface Principal {
  /** What the audit trail records. It is undefined if the actor is unknown, as in a pipeline test. */
  readonly actor: Actor | undefined;
  /** The name that other people see, as in "Acknowledged by ana". It is empty if the action needs no author. */
  readonly author: string;
  /** The person of the configuration whom the principal is known to be, or null. A name in a request proves nothing. */
  readonly person: string | null;
  /**
   * For a user of `basic_auth_users` who is nobody's `login`: the person with the user's name or address. The user may manage
   * that person's channels. The user gains no team, and still names the author, because a script may share the password.
   */
  readonly matchedPerson?: string | undefined;
  readonly scopes: readonly Scope[];
  /** The groups of a user who has signed in with the provider or through a proxy. */
  readonly groups?: readonly string[] | undefined;
  /** The teams of the principal's token. */
  readonly tokenTeams?: readonly string[] | undefined;
}

export function hasScope(scopes: readonly Scope[], needed: Scope): boolean {
  if (needed === 'read' && scopes.includes('what-if')) return true;
  return scopes.includes(needed) || scopes.includes('admin');
}
