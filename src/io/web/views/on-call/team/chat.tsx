/** Says which chat hears what about a team, with the buttons that add, complete or change a chat. */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '../../../../service/api/definitions.ts';
import type { RoutingAnswer } from '../../../../service/api/routing.ts';
import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { useData } from '../../../core/data.ts';
import { failureText, recipientsOf } from '../../../core/recipients.ts';
import { maySave } from '../../definitions/ownership.ts';
import {
  canBeChat,
  chatsOf,
  firstNames,
  isQuiet,
  missingKeys,
  type ChatData,
} from './chat-definitions.ts';
import { ChatDialog } from './chat-dialog.tsx';

export function TeamChat({ team }: { readonly team: string }) {
  const all = useData<DefinitionItem[]>('tocsin/v1/definitions/escalations', ['config']);
  const stored = useData<DefinitionItem[]>('tocsin/v1/definitions/receivers', ['config']);
  const { problem, value: routing } = useData<RoutingAnswer>('tocsin/v1/routing', [
    'config',
    'notifications',
  ]);
  const [dialog, setDialog] = useState<{ readonly chat?: string } | null>(null);
  if (!all.value || !stored.value || !routing)
    return <Problem message={all.problem ?? stored.problem ?? problem} />;
  const policies = all.value.filter((each) => each.team === team);
  const data = { team, policies, receivers: stored.value.filter(canBeChat), routing };
  const chats = chatsOf(data);
  const button = (label: string, edited: typeof dialog) =>
    policies.length > 0 &&
    maySave('escalations', team) && (
      <span class="changes">
        <Button onClick={() => setDialog(edited)}>{label}</Button>
      </span>
    );
  return (
    <>
      {chats.length === 0 && <p>This team has no chat. {button('Add a chat', {})}</p>}
      {chats.map((chat) => {
        const gaps = gapsOf(chat, data);
        const [failure] = recipientsOf(routing).get(chat.name)?.failing ?? [];
        return (
          <p key={chat.name}>
            <bdi>{chat.name}</bdi>{' '}
            {gaps.length === 0
              ? 'hears what pages this team, who takes it, and its end.'
              : `gets alerts of this team, but misses ${new Intl.ListFormat('en').format(gaps)}.`}{' '}
            {failure && <span class="ink-bad">Its channel {failureText(failure)}. </span>}
            {button(gaps.length === 0 ? 'Test or change' : 'Complete the chat', {
              chat: chat.name,
            })}
          </p>
        );
      })}
      {dialog && <ChatDialog data={data} from={dialog.chat} onClose={() => setDialog(null)} />}
    </>
  );
}

/** Names what a chat does not hear. A team may keep its warnings out of the chat, so they do not count. */
function gapsOf(chat: DefinitionItem, { policies }: ChatData): readonly string[] {
  const without = policies.filter((each) => !firstNames(each).includes(chat.name));
  const missesPages = without.length === policies.length || !without.every(isQuiet);
  return [
    ...(missesPages ? ['some pages'] : []),
    ...missingKeys(chat).map((key) =>
      key === 'send_resolved' ? 'resolutions' : 'acknowledgements',
    ),
  ];
}
