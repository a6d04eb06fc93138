/** Recognizes chats, and the quiet policies that notify only chats. A quiet catch-all yields to such a policy. */

import { isChatChannel } from '#commands/config/channel-traits.ts';
import type { Config, Receiver } from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { hasRule } from '../fold-rules.ts';
import type { MergedConfig } from '../tables/config.ts';
import { itemNamed } from './lists.ts';

/** Whether a receiver has channels, and all of them post to chat rooms. A person is never a chat. */
export function isChat({ integrations, isPerson }: Receiver): boolean {
  return (
    isPerson !== true &&
    integrations.length > 0 &&
    integrations.every(({ sendAcknowledged, type }) =>
      isChatChannel(type, sendAcknowledged === true),
    )
  );
}

/** Whether a policy has low urgency, and its steps name nothing but chats. */
export function isChatPolicy(config: Config, { steps, urgency }: EscalationPolicy): boolean {
  const namesChat = (name: string): boolean => {
    const receiver = itemNamed(config, 'receivers', name) as Receiver | undefined;
    return receiver !== undefined && isChat(receiver);
  };
  return urgency === 'low' && steps.every(({ notify }) => notify.every(namesChat));
}

/**
 * Returns the configuration with `yieldsToChats` set as the reducer version requires. Returns `config` itself if the mark is
 * right already. Call this for every configuration that the state stores.
 */
export function withChatMark(reducerVersion: number, config: MergedConfig): MergedConfig {
  const { yieldsToChats = false, ...unmarked } = config;
  const isDue =
    hasRule(reducerVersion, 'teamChats') &&
    (config.escalations ?? []).some((policy) => isChatPolicy(config, policy));
  if (isDue === yieldsToChats) return config;
  return isDue ? { ...config, yieldsToChats: true } : unmarked;
}
