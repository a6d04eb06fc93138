/** The first step: the user becomes a person, and their phone subscribes to their pages. */

import { useState } from 'preact/hooks';
import { knownAuthor } from '../../components/account/author.tsx';
import { Button, ButtonLink } from '../../components/button.tsx';
import { SelectField } from '../../components/fields.tsx';
import { Loading } from '../../components/notices.tsx';
import { Sign } from '../../components/signs.tsx';
import { access } from '../../core/access.ts';
import { namesText } from '../../core/names.ts';
import { route } from '../../core/router.ts';
import { author } from '../../core/settings.ts';
import { ownLogin } from '../definitions/forms/own-login.ts';
import { channelKindsOf, hasChannels, type Cluster } from './cluster.ts';
import { named } from './names.ts';
import { formLink, Onward, stepLink } from './parts.tsx';
import { hasPhoneCode, PersonForm, PersonPhone } from './person.tsx';

/** Returns what the sign-in or the browser knows of the user. An address links the new person to the user's account. */
function knownOfUser(cluster: Cluster): { name: string; email?: string } {
  const known = knownAuthor();
  if (named(cluster.people, known) !== undefined) return { name: '' };
  const [, local] = /^([^@\s]+)@[^@\s]+$/.exec(known) ?? [];
  const isAddress = local !== undefined && access.value?.signedIn !== undefined;
  return isAddress ? { name: local, email: known } : { name: known };
}

export function PhoneStep({ cluster }: { readonly cluster: Cluster }) {
  const [isAdding, setAdding] = useState(false);
  // `since` has the people at the time of the choice. Until they have been read again, a new name is not among them.
  const [chosen, setChosen] = useState<{ name: string; since: string } | null>(null);
  const since = cluster.people
    .map(({ name }) => name)
    .toSorted()
    .join();
  const choose = (name: string): void => setChosen({ name, since });
  const isAwaited = chosen?.since === since;
  const me =
    named(cluster.people, chosen?.name ?? route.value.query.get('person')) ??
    (isAwaited ? undefined : cluster.me);
  if (isAdding || (me === undefined && !isAwaited)) {
    return (
      <>
        <p>Pages arrive in ntfy, a free app.</p>
        <PersonForm
          cluster={cluster}
          step="phone"
          words={{ name: 'Your name', save: 'Connect my phone' }}
          known={{ ...knownOfUser(cluster), login: ownLogin() }}
          onAdded={(name) => {
            author.value = name;
            choose(name);
            setAdding(false);
          }}
        >
          <ButtonLink kind="quiet" href={stepLink('test')}>
            Skip
          </ButtonLink>
        </PersonForm>
      </>
    );
  }
  if (me === undefined) return <Loading />;
  const types = channelKindsOf(me);
  return (
    <>
      {cluster.people.length > 1 && (
        <div class="abreast">
          <SelectField
            label="Whose phone"
            value={me.name}
            options={cluster.people
              .map(({ name }) => name)
              .toSorted()
              .map((name) => [name, name])}
            onInput={choose}
          />
        </div>
      )}
      <Sign state={types.length === 0 ? 'waiting' : 'done'}>
        Pages for <bdi>{me.name}</bdi>{' '}
        {types.length === 0 ? 'go nowhere yet' : `go to ${namesText(types)}`}.{' '}
        {me.owner === 'api' && (
          <a href={formLink('people', 'phone', { name: me.name })}>Change the channels</a>
        )}
      </Sign>
      {me.owner === 'api' && !hasChannels(me) && (
        <PersonForm
          key={me.name}
          cluster={cluster}
          step="phone"
          existing={me}
          words={{
            name: 'Name',
            save: me === cluster.me ? 'Connect my phone' : 'Connect the phone',
          }}
          onAdded={choose}
        />
      )}
      {hasPhoneCode(me) && (
        <PersonPhone
          key={me.name}
          cluster={cluster}
          person={me}
          onRenamed={(name) => {
            if (author.value === me.name) author.value = name;
            choose(name);
          }}
        />
      )}
      <Onward isDone={hasChannels(me)} to="test">
        {chosen === null && access.value?.role === undefined && (
          <Button kind="quiet" onClick={() => setAdding(true)}>
            I am somebody else
          </Button>
        )}
      </Onward>
    </>
  );
}
