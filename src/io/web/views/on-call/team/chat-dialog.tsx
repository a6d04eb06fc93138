/** The dialog that adds, tests, completes, replaces or removes a team's chat. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { TestPanel } from '../../../components/notifications/test-panel.tsx';
import { OptionGroup } from '../../../components/options.tsx';
import { submitWith } from '../../../components/submit.ts';
import { messageOf } from '../../../core/data.ts';
import { recipientsOf } from '../../../core/recipients.ts';
import { writeItem } from '../../definitions/editor/requests.ts';
import { chatDefaults } from '../../definitions/forms/safe-defaults.ts';
import { editLink } from '../../definitions/kinds.ts';
import { maySave } from '../../definitions/ownership.ts';
import {
  addMissingKeys,
  firstNames,
  isQuiet,
  missingKeys,
  pagesTeam,
  replaceChat,
  type ChatData,
} from './chat-definitions.ts';
import './chat.css';

/** The services that need only a URL, each with the key of its channels and the key of that URL. */
const SERVICES: Readonly<Record<string, readonly [string, string]>> = {
  Slack: ['slack_configs', 'api_url'],
  'Microsoft Teams': ['msteamsv2_configs', 'webhook_url'],
  Discord: ['discord_configs', 'webhook_url'],
  Mattermost: ['mattermost_configs', 'webhook_url'],
};

interface ChatDialogProps {
  readonly data: ChatData;
  /** The name of the present chat. Undefined if the dialog adds a chat. */
  readonly from: string | undefined;
  readonly onClose: () => void;
}

export function ChatDialog({ data, from, onClose }: ChatDialogProps) {
  const { policies, receivers, routing, team } = data;
  const isAdmin = maySave('receivers', undefined);
  const withChat = policies.filter((each) => firstNames(each).includes(from ?? ''));
  // The choice is a key of SERVICES, or a slash and the name of a receiver.
  const [choice, setChoice] = useState(from === undefined ? (isAdmin ? 'Slack' : '') : `/${from}`);
  const [url, setUrl] = useState('');
  const [hearsWarnings, setHearsWarnings] = useState(
    withChat.length === 0 || withChat.some(isQuiet),
  );
  const [problem, setProblem] = useState<string | null>(null);
  const [isBusy, setBusy] = useState(false);
  const [key, urlKey = ''] = SERVICES[choice] ?? [];
  const draft = key ? { [key]: [{ [urlKey]: url.trim(), ...chatDefaults(key) }] } : null;
  const name = draft ? unusedChatName(data) : choice.slice(1);
  const chosen = receivers.find((each) => each.name === name);
  const missing = chosen ? missingKeys(chosen) : [];
  const mayEdit = isAdmin && chosen?.owner === 'api';
  const inFile = policies.filter(({ owner }) => owner === 'file').map((each) => each.name);
  const isReadOnly = inFile.length === policies.length;
  const other = routing.routes.find((each) => each.receiver === name && !pagesTeam(each, data));
  const warnings = [
    missing.length > 0 &&
      !mayEdit &&
      `To hear who takes an alert and its end, ${name} needs ${missing.join(' and ')}. Only ${chosen?.owner === 'api' ? 'an admin' : 'the configuration file'} can turn that on.`,
    other &&
      `${other.subscription ? `The subscription ${other.subscription}` : 'A route'} also sends alerts to ${name}. If such an alert pages this team, the chat gets it twice.`,
    inFile.length > 0 &&
      `Only the configuration file can change the policy ${inFile.join(', ')}. Name the chat in its step 1 there.`,
  ].filter(Boolean);
  const run = (change: Promise<void>, confirmation: string): void => {
    setBusy(true);
    change
      .then(() => showMessage(confirmation))
      .then(onClose, (error: unknown) => setProblem(messageOf(error)))
      .finally(() => setBusy(false));
  };
  const save = async (): Promise<void> => {
    if (draft) await writeItem('receivers', name, draft, null);
    else if (mayEdit && missing.length > 0) await addMissingKeys(name);
    // If a later write fails, the next attempt must not create another receiver.
    setChoice(`/${name}`);
    await replaceChat(data, from, { name, hearsWarnings });
  };
  const remove = (): void =>
    run(replaceChat(data, from), `The chat is removed. The receiver ${from} remains.`);
  return (
    <Dialog title={`Chat of ${team}`} onClose={onClose}>
      <form
        class="chat-form"
        onSubmit={submitWith(() => run(save(), `The chat ${name} is saved.`))}
      >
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
            <OptionGroup label="Receivers" names={receivers.map((each) => each.name)} prefix="/" />
          </select>
        </label>
        {!isAdmin && <p class="soft">Only an admin can connect a new chat, or send a test.</p>}
        {mayEdit && (
          <a href={editLink('receivers', { name, back: 'team', team })}>Edit its URL and texts</a>
        )}
        {draft && (
          <label class="field">
            <span>Webhook URL of the channel in {choice}</span>
            <input
              class="input"
              type="url"
              required
              value={url}
              onInput={({ currentTarget }) => setUrl(currentTarget.value)}
            />
          </label>
        )}
        {policies.some(isQuiet) && (
          <label>
            <input
              type="checkbox"
              checked={hearsWarnings}
              onChange={() => setHearsWarnings(!hearsWarnings)}
            />{' '}
            Also post the warnings that wake nobody
          </label>
        )}
        {warnings.map((text, i) => (
          <p key={i} class="tone-warn">
            {text}
          </p>
        ))}
        {isAdmin && (chosen || url !== '') && (
          <TestPanel
            key={choice}
            kind="receivers"
            name={name}
            version={chosen?.version}
            draft={draft}
          />
        )}
        <Problem message={problem} />
        <div class="actions">
          {withChat.some(({ owner }) => owner === 'api') && (
            <Button disabled={isBusy} onClick={remove}>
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

function unusedChatName({ routing, team }: ChatData): string {
  let name = `${team}-chat`;
  for (let n = 2; recipientsOf(routing).has(name); n++) name = `${team}-chat-${n}`;
  return name;
}
