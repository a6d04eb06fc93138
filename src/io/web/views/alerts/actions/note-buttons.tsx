/** The form that writes a note on alerts or reassigns them, and the button that opens it for a past firing. */

import { useState } from 'preact/hooks';
import type { PageList } from '#service/api/pages.ts';
import type { AlertSelection } from '#service/api/selection.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { sendFor, type Scope } from '../../../components/notifications/selection.ts';
import { submitWith } from '../../../components/submit.ts';
import { TeamOptions } from '../../../components/teams/by-team.tsx';
import { InputError, useAction } from '../../../components/use-action.ts';
import { signedInName } from '../../../core/access.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { namesText } from '../../../core/names.ts';
import { pastPoint } from '../../../core/past.ts';
import { call } from '../../../core/request.ts';
import { author } from '../../../core/settings.ts';

/** The longest note that the server accepts. */
const NOTE_MAX = 1_024;

type Policy = PageList['targets'][number];

interface ReassignFormProps extends Required<Pick<NoteFormProps, 'alerts' | 'onClose'>> {
  readonly scope?: Scope | undefined;
  /** The present policies of the alerts. The form offers neither their only policy nor a policy of lower urgency. */
  readonly present: readonly string[];
}

export function ReassignForm({ present, ...props }: ReassignFormProps) {
  const pages = useData('/pages', ['config']);
  if (pages.value === null && pages.problem === null) return null;
  const all = (pages.value?.targets ?? []).filter(({ kind }) => kind === 'escalation');
  const isUrgent = all.some(({ name, urgency }) => present.includes(name) && urgency !== 'low');
  const policies = all.filter(
    ({ name, urgency }) =>
      !(present.length === 1 && present[0] === name) && !(isUrgent && urgency === 'low'),
  );
  if (policies.length > 0) return <NoteForm {...props} policies={policies} />;
  return (
    <Dialog title="Reassign" onClose={props.onClose}>
      <Problem message={pages.problem} />
      {pages.problem === null && (
        <p>
          There is no other policy of the same or a higher urgency. To page the next person of this
          policy, choose <strong>Escalate</strong>. To page anybody else, choose{' '}
          <strong>Add a responder</strong> on the incident's page.
        </p>
      )}
    </Dialog>
  );
}

export function NoteButton(props: Pick<NoteFormProps, 'alerts' | 'incident' | 'onSaved'>) {
  const [isAsking, setAsking] = useState(false);
  if (pastPoint !== null) return null;
  return (
    <>
      <Button icon="edit" needs="silence" onClick={() => setAsking(true)}>
        Add note
      </Button>
      {isAsking && <NoteForm {...props} policies={null} onClose={() => setAsking(false)} />}
    </>
  );
}

interface NoteFormProps {
  /** Absent if `incident` is an address, which selects the alerts itself. */
  readonly alerts?: readonly string[];
  /** The group or the incident that `alerts` stand for. */
  readonly scope?: Scope | undefined;
  /** The address of an incident. With `alerts`, it is a time at which they fired, and the note is about that past firing. */
  readonly incident?: string | undefined;
  /** The policies to choose from, or null if the form only writes a note. */
  readonly policies: readonly Policy[] | null;
  readonly onSaved?: () => void;
  readonly onClose: () => void;
}

export function NoteForm(props: NoteFormProps) {
  // Keep what the user saw when the form opened.
  const [{ alerts, incident, policies, scope }] = useState(props);
  const { problem, run } = useAction();
  const [text, setText] = useState('');
  const [to, setTo] = useState('');
  const [name, setName] = useState(knownAuthor());
  const what =
    alerts === undefined || alerts.length === 1
      ? `this ${incident ? 'incident' : 'alert'}`
      : counted(alerts.length, 'alert');
  /** Writes the note, and returns the message for the user. */
  const note = async (body: {
    readonly author: string;
    readonly text: string;
  }): Promise<string> => {
    const send = (selection: AlertSelection) =>
      call('POST /alerts/notes', { body: { incident, ...selection, ...body } });
    const answers =
      alerts === undefined ? [await send({})] : await sendFor({ alerts, scope }, send);
    const { length } = answers.flatMap(({ noted }) => noted);
    if (length === 0)
      throw new InputError('The note is not saved, because these alerts have ended.');
    return length === 1 || incident
      ? 'The note is saved.'
      : `The note is saved on ${counted(length, 'alert')}.`;
  };
  const reassign = async (body: {
    readonly author: string;
    readonly comment: string;
  }): Promise<string> => {
    const answers = await sendFor({ alerts: alerts ?? [], scope }, (selection) =>
      call('POST /alerts/reassign', { body: { ...selection, ...body, to } }),
    );
    const { length } = answers.flatMap(({ reassigned }) => reassigned);
    if (answers[0] === undefined) return 'Nothing to reassign: these alerts have ended.';
    const count = length > 1 ? ` ${counted(length, 'alert')}` : '';
    return `Reassigned${count} to ${to}. It now notifies ${namesText(answers[0].notifies)}.`;
  };
  const submit = async (): Promise<void> => {
    const given = name.trim();
    showMessage(
      await (policies ? reassign({ author: given, comment: text }) : note({ author: given, text })),
    );
    if (given !== knownAuthor()) author.value = given;
    props.onSaved?.();
    props.onClose();
  };
  return (
    <Dialog title={policies ? `Reassign ${what}` : `Note on ${what}`} onClose={props.onClose}>
      <form class="travel" onSubmit={submitWith(() => run(submit))}>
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
              <TeamOptions title="Policies" items={policies} />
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
            : `A note pages nobody. ${incident ? 'It stays with the incident, where the next person finds it.' : 'The next page shows the newest note.'}`}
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
