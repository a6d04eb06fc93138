/** Names integrations for a person. The key of an integration, such as `team/webhook[0]`, counts from zero. */

import { signal } from '@preact/signals';
import { shortChannelName } from '#base/lib/text/channel-names.ts';
import type { DirectoryAnswer } from '#service/api/definitions.ts';

/**
 * Says which channels are phone calls. It is null until `components/account/identity.tsx` has loaded it, and on a page
 * that shows the past.
 */
export const directory = signal<DirectoryAnswer | null>(null);

/**
 * Turns `team/webhook[0]` into `team/webhook`, and `team/webhook[1]` into `team/webhook 2`. A channel of Twilio becomes
 * `team/SMS` or `team/Call`, if it is known which it is.
 */
export function integrationName(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1) + channelName(key);
}

/** Like {@link integrationName}, but without the receiver: `webhook` or `webhook 2`. */
export function channelName(key: string): string {
  return shortChannelName(key, directory.value?.calls?.includes(key));
}

/** Names a receiver. A subscription without a receiver has the placeholder `(subscription NAME)`. */
export function receiverText(name: string): string {
  if (name === '(reassigned)') return 'a reassignment';
  return name.replace(/^\((subscription .*)\)$/s, 'the $1');
}
