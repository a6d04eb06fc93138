/** Proposes the `login` for the person whom the user adds as themself in the guided setup. */

import { access } from '../../../core/access.ts';
import type { Surroundings } from './safe-defaults.ts';

/** Returns the user name of the user's password, unless a person already has that `login` or the cluster would refuse it. */
export function ownLogin({ omittedKeys }: Surroundings): string | undefined {
  const { actor, signedIn } = access.peek() ?? {};
  const isUnclaimed = actor?.kind === 'user' && signedIn === undefined;
  return isUnclaimed && !omittedKeys.includes('login') ? actor.name : undefined;
}
