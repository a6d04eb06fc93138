/** The line of the setup's summary that says whether Tocsin asks for a login, and who has no login yet. */

import { NameList, Sign } from '../../components/signs.tsx';
import { watchedLink } from '../../core/attention.ts';
import { useData } from '../../core/data.ts';
import { isPortOpen, useLogins } from '../definitions/accounts/logins.ts';
import type { Cluster } from './cluster.ts';
import { RequireLogin } from './restart.tsx';

export function SignInSign({ cluster: { people, progress } }: { readonly cluster: Cluster }) {
  const loginOf = useLogins(progress);
  const [mixed] = useData('/status').value?.warnings ?? [];
  if (isPortOpen()) {
    return (
      <>
        <Sign state={progress.reach?.isHttpLocal === false ? 'failing' : 'waiting'}>
          Whoever reaches Tocsin can change everything.
        </Sign>
        <RequireLogin progress={progress} title="Require a login" />
      </>
    );
  }
  if (mixed !== undefined) return <Sign state="failing">Warning: {mixed}.</Sign>;
  if (loginOf === null || people.length === 0) return null;
  const names = people.filter((each) => loginOf(each).obstacle !== null).map(({ name }) => name);
  if (names.length === 0)
    return (
      <Sign state="done">
        Everybody has a way to sign in.
        {people.some((each) => loginOf(each).needsGrant) &&
          ' Single sign-on also needs a matching grant.'}
      </Sign>
    );
  return (
    <Sign state="waiting">
      Signing in is not set up yet for <NameList names={names} />.{' '}
      <a href={watchedLink('people')}>Show the people</a>
    </Sign>
  );
}
