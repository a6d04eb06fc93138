/** Says which chat hears what about a team, with the buttons that add, complete or change a chat. */

import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button } from '../../../components/button.tsx';
import { Note } from '../../../components/signs.tsx';
import { namesText } from '../../../core/names.ts';
import { failureText, recipientsOf } from '../../../core/recipients.ts';
import { maySave } from '../../definitions/ownership.ts';
import { isQuietPolicy } from '../../setup/own.ts';
import {
  isChat,
  MISSED_WITHOUT,
  missingKeys,
  policiesWith,
  receiversOf,
} from './chat-definitions.ts';
import { ChatDialog, DoubleMessages } from './chat-dialog.tsx';
import type { TeamProps } from './parts.tsx';

export function TeamChat(props: TeamProps) {
  const { policies, routing, team } = props;
  const [dialog, setDialog] = useState<{ readonly chat?: string } | null>(null);
  const receivers = receiversOf(props);
  const chats = receivers.filter(isChat);
  const webhook = receivers.find(({ definition }) => 'webhook_configs' in definition);
  const noChat = webhook
    ? `${webhook.name} gets alerts of this team, but a webhook counts as a chat only with send_acknowledged.`
    : 'This team has no chat.';
  const button = (label: string, edited: typeof dialog) =>
    policies.length > 0 &&
    maySave('escalations', team.name) && (
      <span class="changes">
        <Button onClick={() => setDialog(edited)}>{label}</Button>
      </span>
    );
  return (
    <>
      {chats.length === 0 && (
        <p>
          {noChat} {button('Add a chat', {})}
        </p>
      )}
      {chats.map((chat) => {
        const gaps = gapsOf(chat, props);
        const [failure] = recipientsOf(routing).get(chat.name)?.failing ?? [];
        return (
          <Fragment key={chat.name}>
            {failure && (
              <Note tone="warn">
                Messages may not reach <bdi>{chat.name}</bdi>. Its channel {failureText(failure)}.
              </Note>
            )}
            <p>
              <bdi>{chat.name}</bdi>{' '}
              {gaps.length === 0
                ? 'hears what pages this team, who takes it, and its end.'
                : `gets alerts of this team, but misses ${namesText(gaps)}.`}{' '}
              {button(gaps.length === 0 ? 'Test or change' : 'Complete the chat', {
                chat: chat.name,
              })}
            </p>
          </Fragment>
        );
      })}
      {chats
        .filter(({ name }) => policiesWith(name, policies).length > 0)
        .map(({ name }) => (
          <DoubleMessages key={name} {...props} chat={name} />
        ))}
      {dialog && <ChatDialog {...props} from={dialog.chat} onClose={() => setDialog(null)} />}
    </>
  );
}

/** Names what a chat does not hear. A team may keep its warnings out of the chat, so they do not count. */
function gapsOf(chat: DefinitionItem, { policies }: TeamProps): readonly string[] {
  const withChat = policiesWith(chat.name, policies);
  const without = policies.filter((each) => !withChat.includes(each));
  const missesPages = withChat.length === 0 || !without.every(isQuietPolicy);
  return [
    ...(missesPages ? ['some pages'] : []),
    ...missingKeys(chat).flatMap((key) => MISSED_WITHOUT[key] ?? []),
  ];
}
