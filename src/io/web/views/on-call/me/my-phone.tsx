/** The card to which an invitation leads: the user of an account subscribes to their ntfy topic, and answers a test page. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { access } from '../../../core/access.ts';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { hasChannels, isPhoneTested } from '../../setup/cluster.ts';
import { PhoneCode } from '../../setup/person.tsx';
import '../../setup/setup.css';
import { PhoneTest } from '../../setup/test-step.tsx';

interface MyPhoneProps {
  readonly name: string;
  /** Whether the user has just redeemed an invitation. Otherwise the secret topic stays hidden until the user asks. */
  readonly isWelcome: boolean;
}

export function MyPhone({ isWelcome, name }: MyPhoneProps) {
  const [isOpen, setOpen] = useState(isWelcome);
  const { refresh, value: progress } = useData('/setup', ['config', 'acks']);
  const person = useData(resource('/definitions/people/{name}', { name }), ['config']).value;
  const overview = useData(isOpen ? resource('/me/overview', { query: { topics: true } }) : null, [
    'config',
  ]);
  if (progress === null || person === null || !hasChannels(person)) return null;
  const topics = overview.value?.topics;
  return (
    <div class="setup">
      <section class="card flow">
        <h2>{isOpen ? 'Connect your phone' : 'My phone'}</h2>
        <Problem message={overview.problem} />
        {isOpen ? (
          <>
            {topics?.map((topic) => (
              <PhoneCode key={topic.name} topic={topic} name={name} reader="account" />
            ))}
            {topics?.length === 0 && 'ntfy_configs' in person.definition && (
              <p>
                Tocsin cannot show your ntfy topic. Ask an administrator for it, and subscribe to it
                in the app ntfy.
              </p>
            )}
            <PhoneTest isOwn cluster={{ progress, refresh }} person={person} />
          </>
        ) : (
          <div class="bar">
            <Button
              kind={isPhoneTested({ progress }, person) ? 'plain' : 'primary'}
              onClick={() => setOpen(true)}
            >
              Connect and test my phone
            </Button>
          </div>
        )}
        {access.value?.role === 'admin' && !progress.canNotify && (
          <a href={linkTo(['setup'])}>Continue the setup</a>
        )}
      </section>
    </div>
  );
}
