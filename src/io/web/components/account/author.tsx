/**
 * Provides the author's name for changes that the user makes. If the server does not know the user's name, a dialog
 * asks for it once.
 */

import { signal } from '@preact/signals';
import { access, signedInName } from '../../core/access.ts';
import { author } from '../../core/settings.ts';

type Action = (author: string) => unknown;

/** The action that runs once the user has given a name. While it is set, `identity.tsx` shows its dialog. */
export const waitingForAuthor = signal<Action | null>(null);

/**
 * Returns the name of the signed-in user, or else the name that this browser remembers, or else the user name of basic
 * authentication, or else ''.
 */
export function knownAuthor(): string {
  const actor = access.value?.actor;
  return (
    signedInName() ??
    (author.value.trim() ||
      (actor?.kind === 'user' ? (access.value?.matchedPerson ?? actor.name) : ''))
  );
}

/** Calls `action` with the author's name. If no name is known yet, asks the user first. */
export function withAuthor(action: Action): void {
  const name = knownAuthor();
  if (name === '') waitingForAuthor.value = action;
  else action(name);
}
