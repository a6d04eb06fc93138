/** Describes a notification for the History view: its content, its channel, and its acceptance by a service. */

import { counted } from '../../core/counted.ts';
import { channelName } from '../../core/integrations.ts';
import type { HistoryEvent } from './repeats.ts';

/** Returns the text that follows the receiver's name, if a service such as Twilio has accepted the notification. */
export function acceptedText(event: HistoryEvent): string {
  return `was sent ${contentOf(event)}; the service accepted the message, and had not yet confirmed its delivery${integrationSuffix(event)}`;
}

/** Names the integration within its receiver, such as ` · webhook`. */
export function integrationSuffix({ integration = '' }: HistoryEvent): string {
  const own = channelName(integration);
  return own && ` · ${own}`;
}

/** Describes a notification by the labels of its group, because the event has only the fingerprints of its alerts. */
export function contentOf(event: HistoryEvent): string {
  const { firing = [], group = '', resolved = [], unrecovered = [] } = event;
  const counts = Object.entries({
    firing: firing.length,
    resolved: resolved.length - unrecovered.length,
    ended: unrecovered.length,
  })
    .filter(([, count]) => count > 0)
    .map(([state, count]) => counted(count, `${state} alert`));
  const labels = groupText(group);
  return `${counts.join(' and ') || 'a notification'}${labels && ` of ${labels}`}`;
}

/** Returns the labels in a group key, which begins with the route. The label `alertname` is shown by its value alone. */
export function groupText(key: string): string {
  const at = key.indexOf('}:{');
  return at < 0 ? '' : key.slice(at + 3, -1).replace(/^alertname="([^"\\]*)"/, '$1');
}
