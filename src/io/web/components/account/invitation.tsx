/** The page `#/invitation/SECRET`, on which a person chooses a password. It needs no credentials. */

import { useEffect, useState } from 'preact/hooks';
import type { AccountRow } from '#service/api/people/accounts.ts';
import { signedInName } from '../../core/access.ts';
import { signOut } from '../../core/credentials.ts';
import { messageOf } from '../../core/data.ts';
import { RequestError } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { Button } from '../button.tsx';
import { Loading, Problem } from '../notices.tsx';
import { interruptedSetup } from './interrupted-setup.ts';
import { accountRequest, PasswordField, PasswordForm } from './password-form.tsx';

/** Takes the secret out of the address bar and out of the tab's history. The next load of the page opens `link`. */
function replaceAddress(link: string): void {
  history.replaceState(null, '', location.pathname + link);
}

function nextLink({ person, role, status }: AccountRow, needsRestart: boolean): string {
  // An account that was active has only reset its password.
  if (status === 'active' || role === 'viewer') return linkTo(['alerts']);
  if (role === 'admin' && (needsRestart || interruptedSetup.value !== ''))
    return interruptedSetup.value || linkTo(['setup']);
  return linkTo(['on-call'], { show: 'me', welcome: person });
}

export function Invitation({ secret }: { readonly secret: string }) {
  const [account, setAccount] = useState<AccountRow | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const [outcome, setOutcome] = useState<'invalid' | 'needs restart' | null>(null);
  const fail = (error: unknown): void => {
    setProblem(messageOf(error));
    if (!(error instanceof RequestError && error.status === 410)) return;
    replaceAddress(linkTo(['alerts']));
    setOutcome('invalid');
  };
  const check = (): void =>
    void accountRequest('POST /invitations/check', { body: { secret } }).then(setAccount, fail);
  useEffect(check, []);
  if (outcome !== null) {
    return (
      <>
        {outcome === 'invalid' ? (
          <p role="alert">{problem}</p>
        ) : (
          <p role="status">
            Your password is saved. It works once you have restarted Tocsin with{' '}
            <code>--accounts</code>.
          </p>
        )}
        <Button kind="primary" onClick={() => location.reload()}>
          Continue
        </Button>
      </>
    );
  }
  if (account === null)
    return problem === null ? <Loading /> : <Problem message={problem} onRetry={check} />;
  const redeem = async (password: string): Promise<void> => {
    const { warnings } = await accountRequest('POST /invitations/redeem', {
      body: { secret, password },
    }).catch((error: unknown) => {
      fail(error);
      throw error;
    });
    // The only warning says that the member runs without `--accounts`.
    const needsRestart = warnings.length > 0;
    replaceAddress(nextLink(account, needsRestart));
    interruptedSetup.value = '';
    if (needsRestart) setOutcome('needs restart');
    // A token of this browser would outrank the new session, so forget the token, and load the page again.
    else signOut();
  };
  const { person, role, status } = account;
  const current = signedInName() ?? person;
  return (
    <>
      <p>
        {status === 'active'
          ? 'Choose a new password. Your other devices will be signed out.'
          : `Welcome. You are invited with the role ${role}. Choose a password.`}
      </p>
      {current !== person && (
        <p role="alert">
          <strong>
            You are signed in as <bdi>{current}</bdi>, but this link is for <bdi>{person}</bdi>.
          </strong>{' '}
          If you save a password, you use up the link. <a href={linkTo(['alerts'])}>Cancel</a>
        </p>
      )}
      <PasswordForm
        person={person}
        does="Save and sign in"
        onSubmit={({ password }) => redeem(password)}
      >
        <PasswordField isNew label="New password" />
      </PasswordForm>
    </>
  );
}
