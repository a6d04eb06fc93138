/** The form with which the user of an account signs in. The page keeps its address, and so opens the link that was asked for. */

import { useEffect, useState } from 'preact/hooks';
import { access } from '../../core/access.ts';
import { serverUrl } from '../../core/address.ts';
import { credentials, refusal } from '../../core/credentials.ts';
import { hasStatus, RequestError } from '../../core/request.ts';
import { hash } from '../../core/router.ts';
import { accountRequest, PasswordField, PasswordForm } from './password-form.tsx';

/** Lets the page continue with the session that the browser has now. Rejects if the browser has no session. */
async function resume(): Promise<void> {
  const { actor } = await accountRequest('GET /access', {});
  // The same user keeps what they have typed. Another user must not see the data on the page.
  if ((access.peek()?.actor ?? actor).name !== actor.name) return location.reload();
  refusal.value = null;
  credentials.value = 'good';
}

export function AccountSignIn({ needsAdmin }: { readonly needsAdmin: boolean }) {
  const [isUnavailable, setUnavailable] = useState(false);
  useEffect(() => {
    // The user may have signed in, or redeemed an invitation, in another tab.
    const retry = (): void => void resume().catch(() => undefined);
    // A request with the old cookie can fail just after a change of the password has brought a new cookie.
    if (access.peek()?.signedIn?.by === 'account' && refusal.peek() === null) retry();
    addEventListener('focus', retry);
    return () => removeEventListener('focus', retry);
  }, []);
  const signIn = async (name: string, password: string): Promise<void> => {
    await accountRequest('POST /sign-in', { body: { name, password } }).catch((error: unknown) => {
      setUnavailable(hasStatus(error, 503));
      throw error;
    });
    await resume().catch((error: unknown) => {
      if (!(error instanceof RequestError && error.status === 401)) throw error;
      throw new RequestError(
        401,
        'The password is right, but this browser did not use the session. Allow cookies, or restart the browser.',
      );
    });
  };
  const command = <code style={{ display: 'inline-block' }}>tocsin invite NAME --role admin</code>;
  return (
    <>
      {needsAdmin && (
        <p>
          No admin has an account yet. On the machine of Tocsin, run {command} with your name, and
          open the link that it prints.
        </p>
      )}
      <PasswordForm
        does="Sign in"
        onSubmit={({ password, username }) => signIn(username, password)}
      >
        <PasswordField label="Password" />
      </PasswordForm>
      {isUnavailable && (
        <p>
          Tocsin cannot start a session now. You can still{' '}
          <a href={serverUrl(`?password${hash.value}`)}>sign in with the browser's prompt</a>, with
          the same name and password.
        </p>
      )}
      {!needsAdmin && (
        <details>
          <summary>Forgot your password?</summary>
          <p class="soft">
            Ask an admin for a new link. If you are the only admin, run {command} on the machine of
            Tocsin.
          </p>
        </details>
      )}
    </>
  );
}
