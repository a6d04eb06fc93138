/**
 * Asks the user for their name, and notices when the name that this browser remembers is no longer the name of a
 * person. Otherwise the page would stop saying "paging you" after a rename, and sign with the old name.
 */

import { useEffect } from 'preact/hooks';
import type { DirectoryAnswer } from '#service/api/definitions.ts';
import { access, loadAccess } from '../../core/access.ts';
import { useData } from '../../core/data.ts';
import { directory } from '../../core/integrations.ts';
import { pastPoint } from '../../core/past.ts';
import { author, persistedSignal } from '../../core/settings.ts';
import type { BannerLine } from '../banner-lines.tsx';
import { Button } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { waitingForAuthor, withAuthor } from './author.tsx';

/** The most people who are offered as buttons. The field suggests all of them. */
const OFFERED_MAX = 12;

/** The remembered name when it last was the name of a person. A name that never was a person is left alone. */
const lastPerson = persistedSignal<string>('person', '');

// Follow a name that another tab of this browser has chosen.
addEventListener('storage', ({ key, newValue }) => {
  if (key === 'tocsin.author' && newValue) author.value = newValue;
});

export function Identity() {
  const { value } = useData(pastPoint === null ? '/directory' : null, ['config']);
  const name = author.value;
  const isSignedIn = access.value?.signedIn !== undefined;
  useEffect(() => {
    // The server decides which person a signed-in user is, and a change of the people can alter that.
    if (isSignedIn && directory.peek() !== null) void loadAccess();
    directory.value = value;
  }, [JSON.stringify(value)]);
  useEffect(() => {
    if (value === null || name === '') return;
    if (value.people.some((each) => each.toLowerCase() === name.toLowerCase()))
      lastPerson.value = name;
    else if (lastPerson.peek() === name) author.value = '';
    else lastPerson.value = '';
  }, [value, name]);
  return <AuthorDialog people={value?.people ?? []} />;
}

/** Returns the banner's line that says that the remembered name is no longer the name of a person. */
export function formerNameLines(): readonly BannerLine[] {
  if (author.value !== '' || access.value?.signedIn !== undefined || lastPerson.value === '')
    return [];
  const text = (
    <>
      This browser knew you as <bdi>{lastPerson.value}</bdi>, who has been renamed or deleted.{' '}
      <Button onClick={() => (waitingForAuthor.value = () => undefined)}>Choose your name</Button>
    </>
  );
  return [{ key: 'former name', tone: 'warn', text }];
}

function AuthorDialog({ people }: Pick<DirectoryAnswer, 'people'>) {
  const action = waitingForAuthor.value;
  if (action === null) return null;
  const choose = (name: string): void => {
    author.value = name;
    waitingForAuthor.value = null;
    withAuthor(action);
  };
  return (
    <Dialog title="Who are you?" onClose={() => (waitingForAuthor.value = null)}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          choose((new FormData(event.currentTarget).get('author') as string).trim());
        }}
      >
        {people.length > 0 && people.length <= OFFERED_MAX && (
          <div class="bar people-offered" role="group" aria-label="People">
            {people.map((name) => (
              <Button key={name} icon="person" onClick={() => choose(name)}>
                <bdi>{name}</bdi>
              </Button>
            ))}
          </div>
        )}
        <label class="field">
          <span>Your name</span>
          <input class="input" name="author" list="people" required pattern=".*\S.*" autofocus />
        </label>
        <datalist id="people">
          {people.map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
        <p class="soft small">Others see it beside what you do. This browser remembers it.</p>
        <div class="actions">
          <Button kind="primary" type="submit">
            Continue
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
