/** Decides whether a notification is meant to wake somebody, also if it goes to a receiver that is not a person. */

import { channelTraits, isChatChannel } from '#commands/config/channel-traits.ts';
import type { Config, Integration } from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { policyOf, recipientOf } from '#fold/alerting/on-call/directory.ts';
import { namesPeople } from '#fold/alerting/on-call/step-targets.ts';
import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import { configOf, integrationsOf, routingOf } from '#state/match/routing.ts';
import type { Notification, State } from '#state/state.ts';
import { isPageOf } from './pages.ts';

/** A higher number is louder. */
export const LOUDNESS = {
  /** A quiet message, or a message to a chat, a mailbox or a ticket system. */
  informs: 1,
  /**
   * A message to a program, such as a webhook, or an urgent policy's message to a chat or a mailbox. Tocsin cannot know
   * whether such a message wakes anybody.
   */
  mayWake: 2,
  /** A page to a person, or a message to a phone or to a paging service such as PagerDuty. */
  wakes: 3,
} as const;

export type Loudness = (typeof LOUDNESS)[keyof typeof LOUDNESS];

/** The types of channel that wake nobody, besides the chats of `isChatChannel`. */
const INFORMING_TYPES: readonly string[] = ['email', 'jira', 'wechat'];

/** `state` is the state in which the notification was decided. */
export function loudnessOf(notification: Notification, state: State): Loudness {
  if (isSilent(notification)) return LOUDNESS.informs;
  if (isPageOf(notification, notification.firing)) return LOUDNESS.wakes;
  const { config } = configOf(state).command;
  const { escalation, step } = notification.onCall ?? {};
  const policy = step === undefined ? undefined : policyOf(config, escalation);
  const integration = recipientOf(config, notification.integration)?.integration;
  const ofChannel = integration === undefined ? LOUDNESS.mayWake : loudnessOfChannel(integration);
  return policy === undefined || hasPeople(config, policy) ? ofChannel : inPlaceOfPage(ofChannel);
}

/** Returns the loudness of the loudest message that an urgent policy can send. */
export function loudnessOfPolicy(config: Config, policy: EscalationPolicy): Loudness {
  if (hasPeople(config, policy)) return LOUDNESS.wakes;
  const receivers = policy.steps.flatMap(({ notify }) => notify);
  const channels = receivers.flatMap((name) => integrationsOf(routingOf(config), name));
  return inPlaceOfPage(Math.max(LOUDNESS.informs, ...channels.map(loudnessOfChannel)));
}

function hasPeople(config: Config, { steps }: EscalationPolicy): boolean {
  return steps.some((step) => namesPeople(config, step));
}

/** As in `canWake`, an urgent policy that names no people wakes through its receivers. A chat may fail to do so. */
function inPlaceOfPage(ofChannel: number): Loudness {
  return ofChannel === LOUDNESS.informs ? LOUDNESS.mayWake : LOUDNESS.wakes;
}

export function loudnessOfChannel({ sendAcknowledged, type }: Integration): Loudness {
  if (channelTraits(type)?.isPager) return LOUDNESS.wakes;
  const informs = INFORMING_TYPES.includes(type) || isChatChannel(type, sendAcknowledged === true);
  return informs ? LOUDNESS.informs : LOUDNESS.mayWake;
}
