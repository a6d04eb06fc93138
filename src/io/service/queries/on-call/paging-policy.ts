/** Tells whom a policy pages apart from the chats that only listen to it. */

import { isChatChannel } from '#commands/config/channel-traits.ts';
import type { Config } from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { directoryOf, isPersonIn, policyOf } from '#fold/alerting/on-call/directory.ts';
import { integrationsOf, routingOf } from '#state/match/routing.ts';

/**
 * Like `policyOf`, but leaves out the chats that step 1 names beside people or schedules. Views use it to say who is paged,
 * because a team's chat must not hide that nobody is on call.
 */
export function pagingPolicyOf(
  config: Config,
  name: string | undefined,
): EscalationPolicy | undefined {
  const policy = policyOf(config, name);
  // A policy of low urgency pages nobody anyway, so its chat is a recipient like any other.
  if (policy?.urgency === 'low') return policy;
  const [first, ...later] = policy?.steps ?? [];
  const isStaff = (each: string): boolean =>
    directoryOf(config).schedules.has(each) || isPersonIn(config, each);
  if (policy === undefined || !first?.notify.some(isStaff)) return policy;
  const isChat = (each: string): boolean =>
    integrationsOf(routingOf(config), each).every(({ sendAcknowledged, type }) =>
      isChatChannel(type, sendAcknowledged === true),
    );
  const notify = first.notify.filter((each) => isStaff(each) || !isChat(each));
  return { ...policy, steps: [{ ...first, notify }, ...later] };
}
