/** The buttons that write a note on the open alert or a selection, or reassign these alerts, and their dialog. */

import { useState } from 'preact/hooks';
import type { ReassignAnswer } from '../../../../../api/acks.ts';
import type { PageList } from '../../../../../api/pages.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { submitWith } from '../../../components/submit.ts';
import { signedInName } from '../../../core/access.ts';
import { counted } from '../../../core/counted.ts';
import { messageOf, useData } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { send } from '../../../core/request.ts';
import { author } from '../../../core/settings.ts';
import type { Row } from '../list/rows.ts';

/** The longest note that the server accepts. */
const NOTE_MAX = 1_024;

export function NoteButtons({ rows }: { readonly rows: readonly Row[] }) {
  const [asked, setAsked] = useState<'note' | 'reassign' | null>(null);
  const pages = useData<PageList>('tocsin/v1/pages', ['config']);
  const alerts = rows.flatMap(({ alert, pending }) => (pending ? [] : alert.fingerprint));
  if (pastPoint !== null || alerts.length === 0) return null;
  const policies = (pages.value?.targets ?? []).flatMap(({ kind, name }) =>
    kind === 'escalation' ? name : [],
  );
  return (
    <>
      <Button icon="edit" needs="silence" onClick={() => setAsked('note')}>
        Add note
      </Button>
      {policies.length > 0 && (
        <Button icon="routing" needs="silence" onClick={() => setAsked('reassign')}>
          Reassign
        </Button>
      )}
      {asked !== null && (
        <NoteForm
          alerts={alerts}
          policies={asked === 'reassign' ? policies : null}
          onClose={() => setAsked(null)}
        />
      )}
    </>
  );
}

interface NoteFormProps {
  readonly alerts: readonly string[];
  /** The policies to choose from, or null if the form only writes a note. */
  readonly policies: readonly string[] | null;
  readonly onClose: () => void;
}

function NoteForm(props: NoteFormProps) {
  // Keep the alerts that the user saw when the form opened.
  const [{ alerts, policies }] = useState(props);
  const [problem, setProblem] = useState<string | null>(null);
  const [text, setText] = useState('');
  const [to, setTo] = useState('');
  const [name, setName] = useState(knownAuthor());
  const what = alerts.length === 1 ? 'this alert' : counted(alerts.length, 'alert');
  const submit = async (): Promise<void> => {
    const given = { alerts, author: name.trim() };
    try {
      if (policies === null) {
        await send('POST', 'tocsin/v1/alerts/notes', { ...given, text });
        showMessage('The note is saved.');
      } else {
        const body = { ...given, to, comment: text };
        const answer = await send<ReassignAnswer>('POST', 'tocsin/v1/alerts/reassign', body);
        showMessage(`Reassigned to ${to}. Its first step notifies ${answer?.notifies.join(', ')}.`);
      }
      if (given.author !== knownAuthor()) author.value = given.author;
      props.onClose();
    } catch (error) {
      setProblem(messageOf(error));
    }
  };
  return (
    <Dialog title={policies ? `Reassign ${what}` : `Note on ${what}`} onClose={props.onClose}>
      <form class="travel" onSubmit={submitWith(submit)}>
        {policies && (
          <label class="field">
            <span>To the policy</span>
            <select
              class="input"
              required
              autofocus
              value={to}
              onChange={(event) => setTo(event.currentTarget.value)}
            >
              <option value="">Choose…</option>
              {policies.map((each) => (
                <option key={each}>{each}</option>
              ))}
            </select>
          </label>
        )}
        <label class="field">
          <span>{policies ? 'Note for whoever is paged' : 'Note'}</span>
          <textarea
            class="input"
            rows={3}
            maxLength={NOTE_MAX}
            required={!policies}
            autofocus={!policies}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        {signedInName() === null && (
          <label class="field">
            <span>Author</span>
            <input
              class="input"
              required
              value={name}
              onInput={(event) => setName(event.currentTarget.value)}
            />
          </label>
        )}
        <p class="soft">
          {policies
            ? 'The policy takes its first step at once. Any acknowledgement ends, and the present policy stops.'
            : 'A note pages nobody. The next page shows the newest note.'}
        </p>
        <Problem message={problem} />
        <div class="actions">
          <Button kind="primary" type="submit">
            {policies ? 'Reassign' : 'Save note'}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
