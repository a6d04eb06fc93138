/** Lists the users who are signed in, and lets an admin end the sessions of one user. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { showError } from '../../../components/show-error.ts';
import { Time } from '../../../components/time/time.tsx';
import { useData, usePolling } from '../../../core/data.ts';
import { call } from '../../../core/request.ts';
import { showLateWarnings } from '../../definitions/warnings/warnings.tsx';
import { warningsIn } from '../../definitions/warnings/words.ts';
import { PeopleLinks } from '../names.tsx';
import { useShowMore } from '../show-more.tsx';

/** Shows nothing while nobody is signed in, as in an installation without logins. Only an admin may load it. */
export function Sessions() {
  const { refresh, value } = useData('/sessions', ['config']);
  // A sign-in causes no event.
  usePolling(refresh, true);
  const [chosen, setChosen] = useState<string | null>(null);
  const [shown, more] = useShowMore(value ?? [], 10, 'user');
  const end = (user: string): void => {
    call('DELETE /sessions/{user}', { user }).then((answer) => {
      showMessage(`${user} is signed out.`);
      void showLateWarnings('Signed out, with a warning', { warnings: warningsIn(answer) });
      refresh();
    }, showError);
  };
  if (shown.length === 0) return null;
  return (
    <section class="card parts sessions">
      <h2>Signed in</h2>
      <ul>
        {shown.map(({ person, sessions, signedInAt, user }) => (
          <li key={user}>
            <p>
              <strong>
                <bdi>{user}</bdi>
              </strong>{' '}
              {person !== null && person !== user && <PeopleLinks people={[person]} />}
              <br />
              <span class="soft small">
                {sessions} {sessions === 1 ? 'session' : 'sessions'}, last sign-in{' '}
                <Time at={signedInAt} />
              </span>
            </p>
            <Button onClick={() => setChosen(user)}>End sessions</Button>
          </li>
        ))}
      </ul>
      {more}
      {chosen !== null && (
        <Confirm
          title={`End the sessions of ${chosen}?`}
          does="End sessions"
          onConfirm={() => end(chosen)}
          onClose={() => setChosen(null)}
        >
          <p>
            The user is signed out on every device and every member. They can sign in again, unless
            you also end their account, or disable it at the provider of single sign-on.
          </p>
        </Confirm>
      )}
    </section>
  );
}
