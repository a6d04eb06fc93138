/** The card with the user's own channels, in the order in which a page uses them. Each can be tested, and most changed. */

import { useState } from 'preact/hooks';
import type { ChangedChannels, OwnOverview, PendingCode } from '#service/api/people/me.ts';
import type { Warning } from '#service/api/problems.ts';
import type { ReceiverTestAnswer } from '#service/api/receivers.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Help } from '../../../components/help.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { TEST_TIMEOUT_MS, TestResult } from '../../../components/notifications/test-panel.tsx';
import { Note } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { Time } from '../../../components/time/time.tsx';
import { useAction } from '../../../components/use-action.ts';
import { access } from '../../../core/access.ts';
import { useData } from '../../../core/data.ts';
import { call } from '../../../core/request.ts';
import { linkTo } from '../../../core/router.ts';
import { now } from '../../../core/time.ts';
import { editLink } from '../../definitions/kinds.ts';
import { ServerWarnings } from '../../definitions/warnings/warnings.tsx';
import { warningsIn } from '../../definitions/warnings/words.ts';
import { ChannelDialog } from './channel-dialog.tsx';
import { isMask, TYPES, URGENCY_TEXTS } from './own-channels.ts';

type Row = OwnOverview['integrations'][number];

export function MyChannels() {
  const { problem, refresh, value } = useData('/me/overview', ['config']);
  /** The row whose dialog is open, or `new` for the dialog that adds a channel. */
  const [edited, setEdited] = useState<Row | 'new' | null>(null);
  const [warnings, setWarnings] = useState<readonly Warning[]>([]);
  const onSaved = (answer: ChangedChannels): void => {
    if (answer.pending === undefined) showMessage('Your channels are saved.');
    setWarnings(warningsIn(answer));
    setEdited(null);
    refresh();
  };
  if (value === null) return problem === null ? <Loading /> : <Problem message={problem} />;
  const { integrations, pending, types } = value;
  return (
    <section class="card parts">
      <div class="bar">
        <h2>My channels</h2>
        <span class="end">
          <Help page="your-channels" />
        </span>
      </div>
      <Problem message={problem} />
      {pending && <CodeForm key={pending.endsAt} pending={pending} onSaved={onSaved} />}
      <ServerWarnings warnings={warnings} />
      {integrations.length === 0 && (
        <Note tone="info">You have no channel, so Tocsin cannot page you.</Note>
      )}
      <ol class="my-channels">
        {integrations.map((row) => (
          <ChannelRow key={JSON.stringify(row)} row={row} onEdit={() => setEdited(row)} />
        ))}
      </ol>
      {types.length > 0 && (
        <div class="bar">
          <Button icon="plus" needs="silence" onClick={() => setEdited('new')}>
            Add a channel
          </Button>
        </div>
      )}
      <WhoCanChange {...value} />
      {edited !== null && (
        <ChannelDialog
          overview={value}
          integration={edited === 'new' ? null : edited.integration}
          onSaved={onSaved}
          onClose={() => setEdited(null)}
        />
      )}
    </section>
  );
}

function ChannelRow({ onEdit, row }: { readonly row: Row; readonly onEdit: () => void }) {
  const { after, channel, integration, title, urgency } = row;
  const { isBusy, problem, run } = useAction();
  const [tested, setTested] = useState<(ReceiverTestAnswer & { at: number }) | null>(null);
  const test = async (): Promise<void> => {
    setTested(null);
    const answer = await call('POST /me/channels/test', {
      body: { integration },
      signal: AbortSignal.timeout(TEST_TIMEOUT_MS),
    });
    setTested({ ...answer, at: now.peek() });
  };
  return (
    <li>
      <p>
        <strong>{title}</strong> {channel && !isMask(channel.to) && <bdi>{channel.to}</bdi>}
        <span class="soft small">
          {after === undefined ? 'At once' : `After ${after}`}
          {urgency !== undefined && ` · ${URGENCY_TEXTS[urgency]}`}
        </span>
      </p>
      <Button needs="silence" name={`Test ${title}`} onClick={() => run(test)}>
        {isBusy ? 'Sending…' : 'Test'}
      </Button>
      {channel && (
        <Button needs="silence" name={`Change ${title}`} onClick={onEdit}>
          Change
        </Button>
      )}
      <div class="test-panel" aria-live="polite">
        <Problem message={problem} />
        {tested && <TestResult at={tested.at} sent={tested.sent} draft={null} />}
      </div>
    </li>
  );
}

interface CodeFormProps {
  readonly pending: PendingCode;
  readonly onSaved: (answer: ChangedChannels) => void;
}

/** Asks for the code. The server remembers that a code waits, so the form is still there after a visit to the SMS app. */
function CodeForm({ onSaved, pending: { endsAt, to, type } }: CodeFormProps) {
  const [code, setCode] = useState('');
  const { isBusy, problem, run } = useAction();
  const verify = async (): Promise<void> =>
    onSaved(await call('POST /me/channels/verify', { body: { code } }));
  return (
    <form class="parts my-code" onSubmit={submitWith(() => run(verify))}>
      <p role="status">
        <strong>Nothing has changed yet.</strong> {TYPES[type].codeComes}{' '}
        {!isMask(to) && <bdi>{to}</bdi>}
      </p>
      <div class="bar">
        <label class="field">
          <span>Code</span>
          <input
            class="input"
            required
            inputMode="numeric"
            autocomplete="one-time-code"
            pattern="\s*(\d\s*){6}"
            title="The code has six digits."
            value={code}
            onInput={(event) => setCode(event.currentTarget.value)}
          />
        </label>
        <Button kind="primary" type="submit" disabled={isBusy}>
          Confirm
        </Button>
      </div>
      <Problem message={problem} />
      <p class="soft small">
        The code is valid until <Time at={endsAt} as="minute" />. If none arrives, save the change
        again.
      </p>
    </form>
  );
}

/** Says whom to ask for the changes that the user cannot make on this page. */
function WhoCanChange({ integrations, isOfFile, person, types }: OwnOverview) {
  const isAdmin = access.value?.scopes.includes('admin') === true;
  if (isOfFile) {
    return (
      <p class="soft small">
        Your channels are in the configuration file.{' '}
        {isAdmin ? 'Change them there.' : 'Ask an administrator to change them there.'}
      </p>
    );
  }
  if (integrations.length === 0 && isAdmin)
    return (
      <div class="bar">
        <ButtonLink kind="primary" href={linkTo(['setup', 'phone'])}>
          Connect my phone
        </ButtonLink>
      </div>
    );
  if (integrations.length + types.length === 0)
    return <p class="soft small">If you will be on call, ask an administrator to add a channel.</p>;
  const fixed = [...new Set(integrations.flatMap(({ channel, title }) => (channel ? [] : title)))];
  if (fixed.length === 0) return null;
  if (isAdmin) {
    return (
      <div class="bar">
        <ButtonLink kind="quiet" icon="edit" href={editLink('people', { name: person })}>
          Edit all my channels
        </ButtonLink>
      </div>
    );
  }
  return (
    <p class="soft small">
      Ask an administrator to change your {fixed.join(' or ')} channel.
      {types.length === 0 && ' You can add channels once a provider, such as Twilio, is set up.'}
    </p>
  );
}
