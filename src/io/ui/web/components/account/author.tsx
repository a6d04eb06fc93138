/**
 * Provides the author's name for changes that the user makes. If the server does not know the user's name, a dialog
 * asks for it once.
 */

import { signal } from '@preact/signals';
import { access, signedInName } from '../../core/access.ts';
import { author } from '../../core/settings.ts';
import { Button } from '../button.tsx';
import { Dialog } from '../dialog.tsx';

type Action = (author: string) => unknown;

const waiting = signal<Action | null>(null);

/**
 * Returns the name of the signed-in user, or else the name that this browser remembers, or else the user name of basic
 * authentication, or else ''.
 */
export function knownAuthor(): string {
  const actor = access.value?.actor;
  return signedInName() ?? (author.value.trim() || (actor?.kind === 'user' ? actor.name : ''));
}

/** Calls `action` with the author's name. If no name is known yet, asks the user first. */
export function withAuthor(action: Action): void {
  const name = knownAuthor();
  if (name === '') waiting.value = action;
  else action(name);
}

export function AuthorDialog() {
  const action = waiting.value;
  if (action === null) return null;
  return (
    <Dialog title="Who are you?" onClose={() => (waiting.value = null)}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          author.value = (new FormData(event.currentTarget).get('author') as string).trim();
          waiting.value = null;
          withAuthor(action);
        }}
      >
        <label class="field">
          <span>Your name</span>
          <input class="input" name="author" required pattern=".*\S.*" autofocus />
        </label>
        <p class="soft small">Others see it beside what you do. This browser remembers it.</p>
        <div class="actions">
          <Button kind="primary" type="submit">
            Continue
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
