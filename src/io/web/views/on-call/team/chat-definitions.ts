/** Finds and saves a team's chat. A chat is a receiver that step 1 of the team's policies names. */

import type { DefinitionItem } from '../../../../service/api/definitions.ts';
import type { ListedRoute, RoutingAnswer } from '../../../../service/api/routing.ts';
import { readItem, writeItem } from '../../definitions/editor/requests.ts';
import { CHAT_KEYS, chatDefaults } from '../../definitions/forms/safe-defaults.ts';
import { maySave } from '../../definitions/ownership.ts';
import { mapsOf, textsOf } from '../../definitions/sentences.ts';
import type { Definition } from '../../definitions/words.ts';

type Items = readonly DefinitionItem[];

export interface ChatData {
  readonly team: string;
  /** The policies that the team owns. */
  readonly policies: Items;
  /** The receivers that can be a chat. */
  readonly receivers: Items;
  readonly routing: RoutingAnswer;
}

function channelsOf({ definition }: DefinitionItem): (readonly [key: string, Definition])[] {
  return Object.entries(definition).flatMap(([key, list]) =>
    key.endsWith('_configs') ? mapsOf(list).map((each) => [key, each] as const) : [],
  );
}

/** Whether a receiver has only chats and webhooks as its channels. A webhook may lead to a chat. */
export function canBeChat(receiver: DefinitionItem): boolean {
  const keys = channelsOf(receiver).map(([key]) => key);
  return keys.length > 0 && keys.every((key) => [...CHAT_KEYS, 'webhook_configs'].includes(key));
}

/** Returns which of `send_acknowledged` and `send_resolved` a chat lacks. A message with buttons needs neither, because Tocsin edits it. */
export function missingKeys(chat: DefinitionItem): readonly string[] {
  return ['send_acknowledged', 'send_resolved'].filter((flag) =>
    channelsOf(chat).some(([key, channel]) => {
      const byDefault = flag === 'send_resolved' && !/^(?:slack|rocketchat)_/.test(key);
      return channel['interactive'] !== true && !(channel[flag] ?? byDefault);
    }),
  );
}

export function isQuiet({ definition }: DefinitionItem): boolean {
  return definition['urgency'] === 'low';
}

export function firstNames({ definition }: DefinitionItem): readonly string[] {
  return textsOf(mapsOf(definition['steps'])[0]?.['notify']);
}

export function pagesTeam({ escalation }: ListedRoute, { policies }: ChatData): boolean {
  return policies.some(({ name }) => name === escalation);
}

/** Returns the team's chats, and the receivers that get some of its alerts by a route. The default receiver belongs to no team. */
export function chatsOf(data: ChatData): Items {
  const { policies, receivers, routing, team } = data;
  const selectsTeam = ({ name, operator, value }: ListedRoute['matchers'][number]): boolean =>
    name === 'team' && operator === '=' && value === team;
  const routed = routing.routes
    .filter((route) => pagesTeam(route, data) || route.matchers.some(selectsTeam))
    .flatMap(({ receiver }) => (receiver === routing.routes[0]?.receiver ? [] : receiver));
  const names = new Set([...policies.flatMap(firstNames), ...routed]);
  return receivers.filter(({ name }) => names.has(name));
}

/** Gives the channels of a chat the keys that {@link missingKeys} names. */
export async function addMissingKeys(name: string): Promise<void> {
  const stored = await readItem('receivers', name);
  if (stored === null) return;
  const edited = structuredClone(stored);
  for (const [key, channel] of channelsOf(edited)) {
    if (channel['interactive'] === true) continue;
    Object.assign(channel, {
      ...chatDefaults(key),
      ...channel,
      send_acknowledged: true,
      send_resolved: true,
    });
  }
  await writeItem('receivers', name, edited.definition, stored);
}

/**
 * Puts the chat `to` in place of the chat `from`, in the team's policies of the API. Without `to`, it only removes `from`.
 * The subscriptions that lead to these policies lose both receivers, so that one place says who the chat is.
 */
export async function replaceChat(
  data: ChatData,
  from: string | undefined,
  to?: { readonly name: string; readonly hearsWarnings: boolean },
): Promise<void> {
  const isReplaced = (name: unknown): boolean => name === from || name === to?.name;
  for (const listed of data.policies) {
    // The list may not have the previous change yet.
    const policy = await readItem('escalations', listed.name);
    if (policy?.owner !== 'api') continue;
    const [first, ...later] = mapsOf(policy.definition['steps']);
    const added = to && (to.hearsWarnings || !isQuiet(policy)) ? [to.name] : [];
    const notify = [...firstNames(policy).filter((name) => !isReplaced(name)), ...added];
    if (notify.length === 0)
      throw new Error(
        `Step 1 of the policy ${policy.name} notifies only this chat. Edit that policy first.`,
      );
    const steps = [{ ...first, notify }, ...later];
    if (notify.join() !== firstNames(policy).join())
      await writeItem('escalations', policy.name, { ...policy.definition, steps }, policy);
    for (const { escalation, receiver, subscription } of data.routing.routes) {
      if (subscription === undefined || escalation !== policy.name || !isReplaced(receiver))
        continue;
      const item = await readItem('subscriptions', subscription);
      if (item?.owner === 'api' && maySave('subscriptions', item.team))
        await writeItem(
          'subscriptions',
          item.name,
          { ...item.definition, receiver: undefined },
          item,
        );
    }
  }
}
