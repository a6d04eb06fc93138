/** Finds and saves a team's chat. A chat is a receiver that step 1 of the team's policies names. */

import { isChatChannel } from '#commands/config/channel-traits.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { InputError } from '../../../components/use-action.ts';
import type { Filter } from '../../../core/filters.ts';
import { readItem, writeItem } from '../../definitions/editor/requests.ts';
import { CHAT_RECEIVER_DEFAULTS, chatDefaults } from '../../definitions/forms/safe-defaults.ts';
import { maySave } from '../../definitions/ownership.ts';
import { channelsOf, type Cluster } from '../../setup/cluster.ts';
import { named } from '../../setup/names.ts';
import { isQuietPolicy, pagingStepsOf, stepsOf } from '../../setup/own.ts';
import type { TeamProps } from './parts.tsx';

type Items = readonly DefinitionItem[];

export function isChat(receiver: DefinitionItem): boolean {
  const channels = channelsOf(receiver);
  return (
    channels.length > 0 &&
    channels.every(({ settings, type }) => isChatChannel(type, !!settings['send_acknowledged']))
  );
}

/** Returns the chats among `receivers` that step 1 of a policy names. */
export function chatsIn(policy: DefinitionItem | undefined, receivers: Items): readonly string[] {
  const names = stepsOf(policy)[0]?.notify ?? [];
  return names.filter((name) => receivers.some((each) => each.name === name && isChat(each)));
}

/** Whether a policy has low urgency, and its only step names nothing but chats. */
export function isChatPolicy(policy: DefinitionItem | undefined, receivers: Items): boolean {
  const [first, ...later] = stepsOf(policy);
  if (policy === undefined || !isQuietPolicy(policy) || later.length > 0) return false;
  return chatsIn(policy, receivers).length === first?.notify?.length;
}

/** Returns the schedules and people that the team's paging policy names in step 1. */
export function onCallNames({ policy, receivers }: Cluster): readonly string[] {
  const names = pagingStepsOf(policy, receivers)[0]?.notify ?? [];
  return names.filter((name) => !named(receivers, name));
}

/** The keys that a chat needs, each with what the chat misses without that key. */
export const MISSED_WITHOUT: Readonly<Record<string, string>> = {
  send_acknowledged: 'acknowledgements',
  send_resolved: 'resolutions',
  'resolved_contract: always': 'the end of silenced alerts',
};

/** Returns the keys that a chat lacks. A channel with buttons needs none of these keys, because Tocsin edits its messages. */
export function missingKeys(chat: DefinitionItem): readonly string[] {
  return Object.keys(MISSED_WITHOUT).filter((key) =>
    channelsOf(chat).some(({ settings, type }) => {
      if (settings['interactive'] === true) return false;
      if (key === 'resolved_contract: always')
        return chat.definition['resolved_contract'] !== 'always';
      const byDefault = key === 'send_resolved' && type !== 'slack' && type !== 'rocketchat';
      return !(settings[key] ?? byDefault);
    }),
  );
}

/** Returns the policies whose step 1 names the receiver. */
export function policiesWith(receiver: string, policies: Items): Items {
  return policies.filter((each) => stepsOf(each)[0]?.notify?.includes(receiver));
}

/** Returns the receivers that get alerts of the team, by step 1 of a policy or by a route. The default receiver belongs to no team. */
export function receiversOf({ cluster, policies, routing, team }: TeamProps): Items {
  const selectsTeam = ({ name, operator, value }: Filter): boolean =>
    name === 'team' && operator === '=' && value === team.name;
  const routed = routing.routes
    .filter((route) => named(policies, route.escalation) || route.matchers.some(selectsTeam))
    .flatMap(({ receiver }) => (receiver === routing.routes[0]?.receiver ? [] : receiver));
  return cluster.receivers.filter(
    ({ name }) => routed.includes(name) || policiesWith(name, policies).length > 0,
  );
}

/** Gives a chat the keys that {@link missingKeys} names. */
export async function addMissingKeys(name: string): Promise<void> {
  const chat = await readItem('receivers', name);
  if (chat === null) return;
  for (const { settings, type } of channelsOf(chat)) {
    if (settings['interactive'] === true) continue;
    const withDefaults = { ...chatDefaults(`${type}_configs`), ...settings };
    Object.assign(settings, withDefaults, { send_acknowledged: true, send_resolved: true });
  }
  await writeItem('receivers', name, { ...chat.definition, ...CHAT_RECEIVER_DEFAULTS }, chat);
}

interface NewChat {
  readonly name: string;
  readonly hearsWarnings: boolean;
  readonly saveReceiver: () => Promise<void>;
}

/**
 * Puts the chat `to` in place of the chat `from`, in the team's policies of the API. Without `to`, it only removes `from`.
 * The subscriptions that lead to these policies lose both receivers, so that one place says who the chat is.
 * Warnings that went only to the removed chat go to whoever is on call again. If another step would then notify nobody, the
 * function rejects before the first write.
 */
export async function replaceChat(props: TeamProps, from?: string, to?: NewChat): Promise<void> {
  const isReplaced = (name: unknown): boolean => name === from || name === to?.name;
  // The page's list of policies may not have the previous change yet.
  const stored = await Promise.all(props.policies.map(({ name }) => readItem('escalations', name)));
  const policies = stored.flatMap((policy) => (policy?.owner === 'api' ? policy : []));
  const edits = policies.flatMap((policy) => {
    const [first, ...later] = stepsOf(policy);
    const before = first?.notify ?? [];
    const added = to && (to.hearsWarnings || !isQuietPolicy(policy)) ? [to.name] : [];
    const notify = [...before.filter((name) => !isReplaced(name)), ...added];
    if (notify.length === 0 && isQuietPolicy(policy)) notify.push(...onCallNames(props.cluster));
    if (notify.length === 0)
      throw new InputError(
        `Nothing is changed, because step 1 of the policy ${policy.name} notifies only this chat. Edit that policy first.`,
      );
    if (notify.join() === before.join()) return [];
    return { policy, steps: [{ ...first, notify }, ...later] };
  });
  await to?.saveReceiver();
  for (const { policy, steps } of edits)
    await writeItem('escalations', policy.name, { ...policy.definition, steps }, policy);
  for (const { escalation, receiver, subscription: name } of props.routing.routes) {
    if (name === undefined || !named(policies, escalation) || !isReplaced(receiver)) continue;
    const item = await readItem('subscriptions', name);
    if (item?.owner === 'api' && maySave('subscriptions', item.team))
      await writeItem('subscriptions', name, { ...item.definition, receiver: undefined }, item);
  }
}
