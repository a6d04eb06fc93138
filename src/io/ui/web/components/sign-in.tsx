/**
 * Asks the user for a token. The form fills the page if no data has been shown yet, and is otherwise a dialog above the
 * data.
 */

import { useState } from 'preact/hooks';
import { credentials, refusal, signIn } from '../core/credentials.ts';
import { Button } from './button.tsx';
import { Dialog } from './dialog.tsx';
import { Icon } from './icon.tsx';

const WORDS = {
  missing: 'This server asks who you are.',
  refused: 'The server does not know this token: it is wrong, or it was revoked.',
} as const;

export function SignInPage() {
  return (
    <main class="sign-in card">
      <h1>
        <Icon name="alerts" /> Tocsin
      </h1>
      <TokenForm />
    </main>
  );
}

/** Shown when the credentials stop working. The data on the page stays readable, but is no longer updated. */
export function SignInAgain() {
  const [isOpen, setOpen] = useState(true);
  return (
    <>
      <p class="stale" role="alert">
        This page is signed out, and shows what was last read.{' '}
        <Button onClick={() => setOpen(true)}>Sign in</Button>
      </p>
      {isOpen && (
        <Dialog title="Sign in again" onClose={() => setOpen(false)}>
          <TokenForm />
        </Dialog>
      )}
    </>
  );
}

function TokenForm() {
  const [token, setToken] = useState('');
  const [isKept, setKept] = useState(false);
  const { value } = credentials;
  if (value === 'good') return null;
  return (
    <form
      class="token-form"
      onSubmit={(event) => {
        event.preventDefault();
        if (token.trim() !== '') signIn(token.trim(), isKept);
      }}
    >
      <p role={value === 'refused' ? 'alert' : undefined}>{refusal.value ?? WORDS[value]}</p>
      <label class="field">
        <span>Token</span>
        <input
          class="input"
          type="password"
          name="token"
          autocomplete="current-password"
          required
          pattern="\s*[!-~]+\s*"
          title="A token is one word of letters, digits and signs."
          value={token}
          onInput={({ currentTarget }) => setToken(currentTarget.value)}
        />
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={isKept}
          onChange={({ currentTarget }) => setKept(currentTarget.checked)}
        />
        Keep me signed in on this device
      </label>
      <div class="bar">
        <Button type="submit" kind="primary">
          Sign in
        </Button>
      </div>
      <p class="soft small">
        If you have a name and a password instead, reload the page: the browser asks for them.
      </p>
    </form>
  );
}
