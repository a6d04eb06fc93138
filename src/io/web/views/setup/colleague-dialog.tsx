/** The dialog of the step Team that adds a colleague, and then shows the colleague's invitation and phone. */

import { useState } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Loading } from '../../components/notices.tsx';
import { AccountPanel } from '../definitions/accounts/account-panel.tsx';
import { managesAccounts } from '../definitions/accounts/logins.ts';
import { hasChannels, type Cluster } from './cluster.ts';
import { named } from './names.ts';
import { PersonForm, PersonPhone } from './person.tsx';
import { PhoneTest } from './test-step.tsx';

interface ColleagueDialogProps {
  readonly cluster: Cluster;
  /** The person whose code is shown, or null for the form of a new person. */
  readonly name: string | null;
  readonly onAdded: (name: string) => void;
  readonly onRenamed: (name: string) => void;
  readonly onClose: () => void;
}

export function ColleagueDialog({
  cluster,
  name,
  onAdded,
  onClose,
  onRenamed,
}: ColleagueDialogProps) {
  const person = named(cluster.people, name);
  const [added, setAdded] = useState<string | null>(null);
  if (name === null || (person !== undefined && !hasChannels(person))) {
    return (
      <Dialog
        title={name === null ? 'Add a colleague' : `${name} needs a channel`}
        onClose={onClose}
      >
        {person?.owner === 'file' ? (
          <p>Give this person a channel in the configuration file.</p>
        ) : (
          <PersonForm
            cluster={cluster}
            step="team"
            words={{ name: 'Name', save: 'Add' }}
            {...(person && { existing: person })}
            onAdded={(saved) => {
              if (name === null) setAdded(saved);
              onAdded(saved);
            }}
          />
        )}
      </Dialog>
    );
  }
  const phone =
    person === undefined ? (
      <Loading />
    ) : (
      <>
        <PersonPhone isForColleague cluster={cluster} person={person} onRenamed={onRenamed} />
        <PhoneTest cluster={cluster} person={person} />
      </>
    );
  return (
    <Dialog
      title={managesAccounts() ? `The account and phone of ${name}` : `The phone of ${name}`}
      onClose={onClose}
    >
      {managesAccounts() ? (
        <div class="flow">
          <AccountPanel person={name} isNew={added === name} />
          <p class="soft">
            After signing in, <bdi>{name}</bdi> finds the ntfy topic and a test page under On call →
            Me. A viewer needs the topic from you.
          </p>
          <details>
            <summary>Connect or test the phone here</summary>
            {phone}
          </details>
        </div>
      ) : (
        phone
      )}
      <div class="actions">
        <Button kind="primary" onClick={onClose}>
          Done
        </Button>
      </div>
    </Dialog>
  );
}
