/** The dialog that shows who is signed in. In it, the user can sign out, or change the password. */

import { useState } from 'preact/hooks';
import { access, LOWEST_ROLES } from '../../core/access.ts';
import { credentials, signOut } from '../../core/credentials.ts';
import { messageOf } from '../../core/data.ts';
import { fetchResponse } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { Button } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { showMessage } from '../messages.tsx';
import { Problem } from '../notices.tsx';
import { accountRequest, PasswordField, PasswordForm } from './password-form.tsx';

/** How long a sign-out waits for the server. */
const TIMEOUT_MS = 15_000;

const HOW_TO_SIGN_OUT = {
  proxy: 'A proxy has signed you in, so sign out at that proxy.',
  password: 'Your browser keeps your password. To sign out, close the browser.',
} as const;

export function Account({ onClose }: { readonly onClose: () => void }) {
  const [isChanging, setChanging] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  if (access.value?.signedIn === undefined || credentials.value !== 'good') return null;
  const { actor, role, scopes, signedIn } = access.value;
  const name = signedIn.person ?? actor.name;
  // This does not use `send`, which refuses all changes while the page shows the past.
  const endSession = (): void => {
    fetchResponse('logout', { method: 'POST', headers: {} }, AbortSignal.timeout(TIMEOUT_MS)).then(
      () => {
        onClose();
        signOut();
      },
      (error) => setProblem(`You are still signed in. ${messageOf(error)}`),
    );
  };
  const shownRole = role ?? [...LOWEST_ROLES].find(([scope]) => scopes.includes(scope))?.[1];
  return (
    <>
      {isChanging && (
        <Dialog title="Change your password" onClose={() => setChanging(false)}>
          <PasswordForm
            person={name}
            does="Save the password"
            onSubmit={async ({ oldPassword, password }) => {
              await accountRequest('PUT /me/password', { body: { oldPassword, password } });
              // The old session has ended, and a request with its cookie may have signed this page out.
              credentials.value = 'good';
              showMessage('Your password is changed, and your other devices are signed out.');
              onClose();
            }}
          >
            <PasswordField label="Old password" name="oldPassword" />
            <PasswordField isNew label="New password" />
          </PasswordForm>
        </Dialog>
      )}
      {!isChanging && (
        <Dialog title="Your account" onClose={onClose}>
          <div class="token-form">
            <p>
              You are signed in as <bdi>{actor.name}</bdi>, with{' '}
              {shownRole === undefined
                ? `the scopes ${scopes.join(', ')}`
                : `the role ${shownRole}`}
              .
            </p>
            {signedIn.person === null ? (
              <p>
                Your sign-in is not linked to a profile, so you see no shifts or channels of your
                own. {scopes.includes('admin') ? 'Enter' : 'Ask an administrator to enter'} your
                verified e-mail address in your profile, under On call, People.
              </p>
            ) : (
              role === undefined && (
                <p>
                  In schedules and acknowledgements, you are <bdi>{signedIn.person}</bdi>.
                </p>
              )
            )}
            {signedIn.person !== null && (
              <a
                class="button primary"
                href={linkTo(['on-call'], { show: 'me' })}
                onClick={onClose}
              >
                My channels and shifts
              </a>
            )}
            <Problem message={problem} />
            {signedIn.by === 'proxy' || signedIn.by === 'password' ? (
              <p class="soft small">{HOW_TO_SIGN_OUT[signedIn.by]}</p>
            ) : (
              <div class="actions">
                {role !== undefined && (
                  <Button onClick={() => setChanging(true)}>Change password</Button>
                )}
                <Button onClick={endSession}>Sign out</Button>
              </div>
            )}
          </div>
        </Dialog>
      )}
    </>
  );
}
