/** Finds receivers and people in the answer of `GET /routing`, and describes their failures. */

import type { FailingIntegration } from '#service/api/alert-details.ts';
import type { ListedRecipient, RoutingAnswer } from '#service/api/routing.ts';
import { channelName } from './integrations.ts';
import { failedText } from './time.ts';

const indexes = new WeakMap<RoutingAnswer, ReadonlyMap<string, ListedRecipient>>();

/** Returns the receivers and people by name. */
export function recipientsOf(routing: RoutingAnswer): ReadonlyMap<string, ListedRecipient> {
  const index =
    indexes.get(routing) ?? new Map(routing.recipients.map((each) => [each.name, each]));
  indexes.set(routing, index);
  return index;
}

/** Returns a text such as `webhook has failed for 3h (503)`. It names the channel, because a person does not fail. */
export function failureText({
  failingSince,
  integration,
  isIdle,
  reason,
}: FailingIntegration): string {
  return `${channelName(integration)} ${failedText(failingSince, isIdle)} (${reason})`;
}
