/**
 * What a page shows while it is signed out. The ways to sign in are loaded on demand. The notice about a proxy's session
 * is not, because the proxy then refuses the page's further files too.
 */

import { credentials } from '../../core/credentials.ts';
import { StaleBanner } from '../banner-lines.tsx';
import { Button } from '../button.tsx';
import { lazy } from '../lazy.tsx';

const SignInAgain = lazy(async () => (await import('./sign-in.tsx')).SignInAgain);
const SignInPage = lazy(async () => (await import('./sign-in.tsx')).SignInPage);

/** Fills a page that has shown no data yet, or whose address is an invitation. */
export function SignedOutPage() {
  if (credentials.value !== 'ended') return <SignInPage />;
  return (
    <main class="sign-in card token-form">
      <h1>Your sign-in has ended</h1>
      <ReloadButton />
    </main>
  );
}

/** Stands above the data that the page has read before. */
export function SignedOutBanner() {
  if (credentials.value !== 'ended') return <SignInAgain />;
  return (
    <StaleBanner>
      Your sign-in has ended. This page shows what was last read. <ReloadButton />
    </StaleBanner>
  );
}

/** A reload sends the browser through the login of the proxy. */
function ReloadButton() {
  return <Button onClick={() => location.reload()}>Reload and sign in</Button>;
}
