/** The parts of every form that takes the password of an account. Password managers can fill and save such a form. */

import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';
import { PASSWORD_CHARACTERS_MIN } from '#base/lib/text/password-length.ts';
import { serverUrl } from '../../core/address.ts';
import {
  foreignError,
  ownErrorIn,
  RequestError,
  requestFor,
  type call,
} from '../../core/request.ts';
import { Button } from '../button.tsx';
import { Problem } from '../notices.tsx';
import { useAction } from '../use-action.ts';

const TIMEOUT_MS = 30_000;

/** Calls an operation without the page's token. Unlike `call`, it works while the page is signed out or shows the past. */
export const accountRequest: typeof call = async (route, input) => {
  const [path, init] = requestFor(route, input);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(serverUrl(path), {
    ...init,
    headers: { ...init.headers, 'X-Requested-With': 'tocsin' },
    signal,
  }).catch(() => {
    throw new RequestError(0, 'The server does not answer.');
  });
  if (response.ok) return response.json();
  throw (await ownErrorIn(response)) ?? foreignError(response.status);
};

type Fields = Readonly<Record<'username' | 'oldPassword' | 'password', string>>;

interface PasswordFormProps {
  /** The name of the account. Without it, the user types the name. */
  readonly person?: string;
  /** The text of the button. */
  readonly does: string;
  /** Gets the values of the fields by their names. If it rejects, the form shows the error. */
  readonly onSubmit: (fields: Fields) => Promise<void>;
  readonly children: ComponentChildren;
}

export function PasswordForm({ children, does, onSubmit, person }: PasswordFormProps) {
  const { isBusy, problem, run } = useAction();
  return (
    <form
      class="token-form"
      method="post"
      onSubmit={(event) => {
        event.preventDefault();
        // A password manager may fill a field without an input event, so the values are read from the form.
        run(() => onSubmit(Object.fromEntries(new FormData(event.currentTarget)) as Fields));
      }}
    >
      <label class="field">
        <span>{person === undefined ? 'Name or e-mail address' : 'Name'}</span>
        <input
          class="input"
          name="username"
          autocomplete="username"
          autocapitalize="none"
          spellcheck={false}
          required
          {...(person !== undefined && { readOnly: true, value: person })}
        />
      </label>
      {children}
      <Problem message={problem} />
      <Button kind="primary" type="submit" disabled={isBusy}>
        {does}
      </Button>
    </form>
  );
}

interface PasswordFieldProps {
  readonly label: string;
  readonly name?: string;
  readonly isNew?: boolean;
}

export function PasswordField({ isNew = false, label, name = 'password' }: PasswordFieldProps) {
  const [isShown, setShown] = useState(false);
  const rule = useId();
  // Preact's types accept only a literal as the type of an input.
  const kind: object = { type: isShown ? 'text' : 'password' };
  return (
    <>
      <label class="field">
        <span>{label}</span>
        <input
          class="input"
          {...kind}
          name={name}
          autocomplete={isNew ? 'new-password' : 'current-password'}
          autocapitalize="none"
          spellcheck={false}
          required
          {...(isNew && { minLength: PASSWORD_CHARACTERS_MIN, 'aria-describedby': rule })}
        />
      </label>
      {isNew && (
        <p id={rule} class="soft small">
          At least {PASSWORD_CHARACTERS_MIN} characters. A few words work well.
        </p>
      )}
      <label class="check">
        <input type="checkbox" checked={isShown} onChange={() => setShown(!isShown)} />
        Show {label.toLowerCase()}
      </label>
    </>
  );
}
