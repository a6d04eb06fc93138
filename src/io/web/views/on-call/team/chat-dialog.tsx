/** The dialog that adds, tests, completes, replaces or removes a team's chat. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { TextField } from '../../../components/fields.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { TestPanel } from '../../../components/notifications/test-panel.tsx';
import { OptionGroup } from '../../../components/options.tsx';
import { Note } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { InputError, useAction } from '../../../components/use-action.ts';
import { messageOf } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { sentencesOf } from '../../definitions/editor/problems.ts';
import { problemsOfRefusal, writeItem } from '../../definitions/editor/requests.ts';
import { CHAT_RECEIVER_DEFAULTS, chatDefaults } from '../../definitions/forms/safe-defaults.ts';
import { named, unusedName } from '../../setup/names.ts';
import { isQuietPolicy } from '../../setup/own.ts';
import { joined } from '../names.tsx';
import {
  addMissingKeys,
  isChat,
  isChatPolicy,
  missingKeys,
  policiesWith,
  replaceChat,
} from './chat-definitions.ts';
import { editorLink, type TeamProps } from './parts.tsx';

/**
 * The digest of a team's new chat. A few alerts and their ends are posted at once, and the rest of a storm follows in one message.
 * The form for receivers sets no digest, because such a receiver may be all that a critical alert notifies.
 */
const CHAT_DIGEST = { limit: 5, per: '5m' } as const;

/** The services that need only a URL, each with the key of its channels and the key of that URL. */
const SERVICES: Readonly<Record<string, readonly [string, string]>> = {
  Slack: ['slack_configs', 'api_url'],
  'Microsoft Teams': ['msteamsv2_configs', 'webhook_url'],
  Discord: ['discord_configs', 'webhook_url'],
  Mattermost: ['mattermost_configs', 'webhook_url'],
};

interface ChatDialogProps extends TeamProps {
  /** The name of the present chat. Undefined if the dialog adds a chat. */
  readonly from: string | undefined;
  readonly onClose: () => void;
}

export function ChatDialog({ from, onClose, ...props }: ChatDialogProps) {
  const { cluster, policies, team } = props;
  const { isAdmin, people, receivers, schedules } = cluster;
  const chats = receivers.filter(isChat).map((each) => each.name);
  const withChat = policiesWith(from ?? '', policies);
  // The choice is a key of SERVICES, or a slash and the name of a receiver.
  const firstService = isAdmin ? 'Slack' : '';
  const [choice, setChoice] = useState(from === undefined ? firstService : `/${from}`);
  const [url, setUrl] = useState('');
  const [hearsWarnings, setHearsWarnings] = useState(
    withChat.length === 0 || withChat.some(isQuietPolicy),
  );
  const { fail, isBusy, problem, run } = useAction();
  const [key, urlKey = ''] = SERVICES[choice] ?? [];
  const draft = key
    ? {
        [key]: [{ [urlKey]: url.trim(), ...chatDefaults(key) }],
        ...CHAT_RECEIVER_DEFAULTS,
        digest: CHAT_DIGEST,
      }
    : null;
  const newName = unusedName(`${team.name}-chat`, [...people, ...receivers, ...schedules]);
  const name = draft ? newName : choice.slice(1);
  const chosen = named(receivers, name);
  const missing = chosen ? missingKeys(chosen) : [];
  const mayEdit = isAdmin && chosen?.owner === 'api';
  const inFile = policies.filter(({ owner }) => owner === 'file').map((each) => each.name);
  const isReadOnly = inFile.length === policies.length;
  const changeUrl = (text: string): void => {
    setUrl(text);
    fail(null);
  };
  const saveReceiver = async (): Promise<void> => {
    if (draft)
      await writeItem('receivers', name, draft, null).catch((error: unknown) => {
        throw new InputError(problemText(error));
      });
    else if (mayEdit && missing.length > 0) await addMissingKeys(name);
    // If a later write fails, the next attempt must not create another receiver.
    setChoice(`/${name}`);
  };
  const save = async (): Promise<void> => {
    await replaceChat(props, from, { name, hearsWarnings, saveReceiver });
    showMessage(`The chat ${name} is saved.`);
    onClose();
  };
  const remove = async (): Promise<void> => {
    await replaceChat(props, from);
    showMessage(`The chat is removed. The receiver ${from} remains.`);
    onClose();
  };
  return (
    <Dialog title={`Chat of ${team.name}`} onClose={onClose}>
      <form class="parts" onSubmit={submitWith(() => run(save))}>
        <label class="field">
          <span>Chat</span>
          <select
            class="input"
            required
            value={choice}
            onChange={({ currentTarget }) => setChoice(currentTarget.value)}
          >
            {choice === '' && <option value="">Choose a receiver</option>}
            <OptionGroup label="A new chat" names={isAdmin ? Object.keys(SERVICES) : []} />
            <OptionGroup label="Receivers" names={chats} prefix="/" />
          </select>
        </label>
        {!isAdmin && <p class="soft">Only an admin can connect a new chat, or send a test.</p>}
        {mayEdit && <a href={editorLink(team, 'receivers', { name })}>Edit its URL and texts</a>}
        {draft && (
          <TextField label={`Webhook URL from ${choice}`} value={url} onInput={changeUrl} />
        )}
        {policies.some(isQuietPolicy) && (
          <label>
            <input
              type="checkbox"
              checked={hearsWarnings}
              onChange={() => setHearsWarnings(!hearsWarnings)}
            />{' '}
            Also post the warnings that wake nobody
          </label>
        )}
        {withChat.some((each) => isChatPolicy(each, receivers)) && (
          <p class="soft">
            Warnings go only to this chat. Without the chat, they go to whoever is on call again.
          </p>
        )}
        {missing.length > 0 && !mayEdit && (
          <Note tone="warn">
            To hear who takes an alert and its end, {name} needs {missing.join(' and ')}. Only{' '}
            {chosen?.owner === 'api' ? 'an admin' : 'the configuration file'} can turn that on.
          </Note>
        )}
        {chosen && <DoubleMessages {...props} chat={name} />}
        {inFile.length > 0 && (
          <Note tone="warn">
            Only the configuration file can change the policy {inFile.join(', ')}. Name the chat in
            its step 1 there.
          </Note>
        )}
        {isAdmin && (chosen || url !== '') && (
          <TestPanel
            key={choice}
            kind="receivers"
            name={name}
            version={chosen?.version}
            draft={draft}
            onInvalid={(error) => fail(problemText(error))}
          />
        )}
        <Problem message={problem} />
        <div class="actions">
          {withChat.some(({ owner }) => owner === 'api') && (
            <Button disabled={isBusy} onClick={() => run(remove)}>
              Remove the chat
            </Button>
          )}
          <Button type="submit" kind="primary" disabled={isBusy || isReadOnly}>
            Save
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Words an error about a new chat. The server names the key of the URL, which the dialog does not show. */
function problemText(error: unknown): string {
  const parts = problemsOfRefusal(error)[0]?.parts;
  return parts?.path.includes('_configs') ? `Webhook URL: ${sentencesOf(parts)}` : messageOf(error);
}

/** Warns of the subscriptions and routes that send alerts to a chat without a policy of the team. */
export function DoubleMessages({ chat, policies, routing, team }: TeamProps & { chat: string }) {
  const subscriptions = routing.routes
    .filter(({ escalation, receiver }) => receiver === chat && !named(policies, escalation))
    .map(({ subscription }) => subscription);
  if (subscriptions.length === 0) return null;
  const links = [...new Set(subscriptions)].map((name) => (
    <a key={name} href={name ? editorLink(team, 'subscriptions', { name }) : linkTo(['routing'])}>
      {name ? `the subscription ${name}` : 'a route'}
    </a>
  ));
  return (
    <Note tone="warn">
      <bdi>{chat}</bdi> also gets alerts through {joined(links)}. If such an alert pages this team,
      the chat gets the alert twice.
    </Note>
  );
}
