/** Proposes the `login` for the person whom the user adds as themself in the guided setup. */

import { access } from '../../../core/access.ts';

/** Returns the user name of the user's password, unless a person already has that `login`. */
export function ownLogin(): string | undefined {
  const { actor, signedIn } = access.peek() ?? {};
  const isUnclaimed = actor?.kind === 'user' && signedIn === undefined;
  return isUnclaimed ? actor.name : undefined;
}
