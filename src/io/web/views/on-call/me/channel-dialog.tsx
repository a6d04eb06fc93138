/** The dialog that adds, changes or removes one of the user's own channels. */

import { useState } from 'preact/hooks';
import type { ChangedChannels, OwnChannel, OwnOverview } from '#service/api/people/me.ts';
import { Button } from '../../../components/button.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { SelectField } from '../../../components/fields.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { InputError, useAction } from '../../../components/use-action.ts';
import { call, RequestError } from '../../../core/request.ts';
import { takesQuietMessages } from '../../definitions/forms/safe-defaults.ts';
import { randomKey } from '../../definitions/forms/values.ts';
import { isMask, TYPES, URGENCY_TEXTS } from './own-channels.ts';

/** The server waits up to 30 seconds for the provider that sends the code. */
const TIMEOUT_MS = 40_000;

const DELAYS = ['1m', '2m', '3m', '5m', '10m', '15m'];

interface ChannelDialogProps {
  readonly overview: OwnOverview;
  /** The key of the channel to change, or null to add a channel. */
  readonly integration: string | null;
  readonly onSaved: (answer: ChangedChannels) => void;
  readonly onClose: () => void;
}

function isPhone({ type }: Pick<OwnChannel, 'type'>): boolean {
  return type === 'sms' || type === 'call';
}

function newTopic(): string {
  return `tocsin-${randomKey().slice(0, 24)}`;
}

/** Returns the values with which a new channel starts. They are the same as in the guided setup. */
function proposalOf(type: OwnChannel['type'], { integrations }: OwnOverview): OwnChannel {
  const number = integrations.find(({ channel }) => channel && isPhone(channel))?.channel?.to ?? '';
  const hasQuietChannel = integrations.some(
    (each) => !each.integration.includes('/twilio[') && takesQuietMessages(each),
  );
  if (type === 'call') return { type, to: number, after: '5m' };
  if (type === 'sms') return { type, to: number, urgency: hasQuietChannel ? 'high' : null };
  return { type, to: type === 'ntfy' ? newTopic() : '' };
}

export function ChannelDialog({ integration, onClose, onSaved, overview }: ChannelDialogProps) {
  const { integrations, ntfyServer, types } = overview;
  const stored = integrations.find((each) => each.integration === integration)?.channel;
  const others = integrations.flatMap(({ channel }) => (channel === stored ? [] : (channel ?? [])));
  const [draft, setDraft] = useState(() => stored ?? proposalOf(types[0] ?? 'sms', overview));
  const [isRemoving, setRemoving] = useState(false);
  const { isBusy, problem, run } = useAction();
  const change = (part: Partial<OwnChannel>): void => setDraft({ ...draft, ...part });
  const save = (channels: readonly OwnChannel[]): void =>
    run(async () => {
      // Without null, an SMS to a new number would get the default urgency, and not the urgency that the user sees.
      const body = { channels: channels.map((each) => ({ urgency: null, ...each })) };
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      onSaved(await call('PUT /me/channels', { body, signal }).catch(inOwnWords));
    });
  const sharing = others.filter(
    (each) => isPhone(each) && isPhone(draft) && each.to === stored?.to,
  );
  const moved = others.map((each) => (sharing.includes(each) ? { ...each, to: draft.to } : each));
  const { field, help, title } = TYPES[draft.type];
  const quiet = integrations.filter(
    (each) => each.title !== TYPES.call.title && takesQuietMessages(each),
  );
  const lastQuietNote = quiet.length === 1 && quiet[0]?.integration === integration && (
    <Note tone="warn">
      Quiet messages will no longer reach you: no other channel of yours takes them.
    </Note>
  );
  const isKnown = [stored, ...others].some((each) => each?.to === draft.to);
  return (
    <Dialog title={stored ? `Change ${title}` : 'Add a channel'} onClose={onClose}>
      <form class="travel my-channel" onSubmit={submitWith(() => save([...moved, draft]))}>
        {stored === undefined && (
          <SelectField
            label="Channel"
            value={draft.type}
            options={types.map((type) => [type, TYPES[type].title])}
            onInput={(type) => setDraft(proposalOf(type, overview))}
          />
        )}
        {isMask(draft.to) ? (
          <div class="bar">
            <span class="soft">Your {field.toLowerCase()} is secret, and stays as it is.</span>
            <Button onClick={() => change({ to: draft.type === 'ntfy' ? newTopic() : '' })}>
              Replace it
            </Button>
          </div>
        ) : (
          <div class="my-destination">
            <label class="field">
              <span>{field}</span>
              <input
                class="input"
                required
                inputMode={isPhone(draft) ? 'tel' : 'text'}
                autocomplete="off"
                autocapitalize="none"
                spellcheck={false}
                value={draft.to}
                onInput={(event) => change({ to: event.currentTarget.value })}
              />
            </label>
            <p class="soft small">
              {help} {draft.type === 'ntfy' && `The server is ${ntfyServer}`}
              {sharing.length > 0 && 'Your SMS and your calls both change to a new number.'}
            </p>
          </div>
        )}
        <SelectField
          label="When a page reaches me"
          value={draft.after ?? ''}
          options={[...new Set(['', ...DELAYS, stored?.after ?? ''])].map((delay) => [
            delay,
            delay === '' ? 'At once' : `After ${delay}, if nobody has answered`,
          ])}
          onInput={(after) => change({ after: after || null })}
        />
        <SelectField
          label="Use it for"
          value={draft.urgency ?? ''}
          options={[
            ['', 'Urgent pages and quiet messages'],
            ['high', URGENCY_TEXTS.high],
            ['low', URGENCY_TEXTS.low],
          ]}
          onInput={(urgency) => change({ urgency: urgency || null })}
        />
        {!takesQuietMessages(draft) && lastQuietNote}
        <Problem message={problem} />
        <div class="actions">
          {stored && (
            <Button kind="danger" disabled={isBusy} onClick={() => setRemoving(true)}>
              Remove
            </Button>
          )}
          <Button kind="primary" type="submit" disabled={isBusy}>
            {isKnown ? 'Save' : 'Send me a code'}
          </Button>
        </div>
      </form>
      {isRemoving && (
        <Confirm
          title={`Remove ${title}?`}
          does="Remove channel"
          onConfirm={() => save(others)}
          onClose={() => setRemoving(false)}
        >
          <p>Pages no longer reach you through this channel.</p>
          {lastQuietNote}
        </Confirm>
      )}
    </Dialog>
  );
}

/** The sentence of an error begins with an index in the request, which means nothing to the user. Its parts do not. */
function inOwnWords(error: unknown): never {
  const [parts] = (error instanceof RequestError && error.parts.problems) || [];
  throw parts ? new InputError(`${parts.message}; ${parts.hint}.`) : error;
}
