/**
 * Offers the ways to sign in: with an account, the provider, a token or a password of the file. They fill the page if no
 * data has been shown yet, and are otherwise in a dialog above the data.
 */

import { useEffect, useState } from 'preact/hooks';
import { withQuery } from '#base/lib/text/request-path.ts';
import type { SignInMethods } from '#service/api/administration.ts';
import { access } from '../../core/access.ts';
import { serverUrl } from '../../core/address.ts';
import { credentials, refusal, signIn } from '../../core/credentials.ts';
import { hash, route } from '../../core/router.ts';
import { StaleBanner } from '../banner-lines.tsx';
import { Button, ButtonLink } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { Icon } from '../icon.tsx';
import { submitWith } from '../submit.ts';
import { AccountSignIn } from './account-sign-in.tsx';
import { Invitation } from './invitation.tsx';

const WORDS = {
  missing: 'This server asks who you are.',
  refused: 'The server does not know this token: it is wrong, or it was revoked.',
} as const;

/** What the page offers if the request for the server's methods fails. */
const WITHOUT_PROVIDER: SignInMethods = { oidc: false, password: true, token: true };

export function SignInPage() {
  const [view, secret = ''] = route.value.path;
  return (
    <main class="sign-in card">
      <h1>
        <Icon name="alerts" /> Tocsin
      </h1>
      {view === 'invitation' ? (
        <div class="token-form">
          <Invitation key={secret} secret={secret} />
        </div>
      ) : (
        <Methods />
      )}
    </main>
  );
}

/** Shown when the credentials stop working. The data on the page stays readable, but is no longer updated. */
export function SignInAgain() {
  const [isOpen, setOpen] = useState(true);
  return (
    <>
      <StaleBanner>
        This page is signed out, and shows what was last read.{' '}
        <Button onClick={() => setOpen(true)}>Sign in</Button>
      </StaleBanner>
      {isOpen && (
        <Dialog title="Sign in again" onClose={() => setOpen(false)}>
          <Methods />
        </Dialog>
      )}
    </>
  );
}

async function readMethods(): Promise<SignInMethods> {
  const response = await fetch(serverUrl('login/methods'));
  return response.ok ? ((await response.json()) as SignInMethods) : WITHOUT_PROVIDER;
}

function Methods() {
  const [methods, setMethods] = useState<SignInMethods | null>(null);
  useEffect(() => {
    readMethods().then(setMethods, () => setMethods(WITHOUT_PROVIDER));
  }, []);
  const { value } = credentials;
  if (value === 'good' || value === 'ended' || methods === null) return null;
  const { accounts, oidc, password, proxy, token } = methods;
  const hadSession = value === 'missing' && access.value?.signedIn !== undefined;
  const words = hadSession ? 'Your session has ended.' : WORDS[value];
  const next = `${location.search}${hash.value}`;
  return (
    <div class="token-form">
      <p role={value === 'refused' || refusal.value !== null ? 'alert' : undefined}>
        {refusal.value ?? words}
      </p>
      {value === 'missing' && refusal.value !== null && (
        <p class="soft small">If an administrator gives you access, reload this page.</p>
      )}
      {typeof proxy?.problem === 'string' && (
        <p role="alert">You are not signed in through the proxy: {proxy.problem}.</p>
      )}
      {oidc && (
        <ButtonLink kind="primary" href={serverUrl(withQuery('login', { next }))}>
          Sign in with single sign-on
        </ButtonLink>
      )}
      {accounts && <AccountSignIn {...accounts} />}
      {accounts ? (
        <details open={value === 'refused'}>
          <summary>Use a token</summary>
          <TokenForm label="Token" isPrimary={false} />
        </details>
      ) : (
        token && <TokenForm label={oidc ? 'Or use a token' : 'Token'} isPrimary={!oidc} />
      )}
      {password && (oidc || accounts) && (
        <a href={serverUrl(`?password${hash.value}`)}>
          {accounts
            ? 'Never had an invitation? Use the password that an admin gave you'
            : 'Sign in with a name and a password'}
        </a>
      )}
      {password && !oidc && !accounts && (
        <p class="soft small">
          If you have a name and a password, reload the page: the browser asks for them.
        </p>
      )}
      {proxy?.problem === null && !oidc && refusal.value === null && (
        <p class="soft small">
          Open this page through the proxy that signs you in. If you did, reload the page, or check
          that the proxy sends the header in <code>proxy_auth.user_header</code>.
        </p>
      )}
    </div>
  );
}

function TokenForm({ isPrimary, label }: { readonly isPrimary: boolean; readonly label: string }) {
  const [token, setToken] = useState('');
  const [isKept, setKept] = useState(false);
  return (
    <form
      class="token-form"
      onSubmit={submitWith(() => token.trim() !== '' && signIn(token.trim(), isKept))}
    >
      <label class="field">
        <span>{label}</span>
        <input
          class="input"
          type="password"
          name="token"
          autocomplete={isPrimary ? 'current-password' : 'off'}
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
      <Button type="submit" kind={isPrimary ? 'primary' : 'plain'}>
        {isPrimary ? 'Sign in' : 'Sign in with the token'}
      </Button>
    </form>
  );
}
