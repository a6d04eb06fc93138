/** Names a channel for people. The key of a channel, such as `team/webhook[0]`, counts from zero. */

/**
 * Turns `team/webhook[0]` into `webhook`, and `team/webhook[1]` into `webhook 2`. A channel of Twilio becomes `SMS` or
 * `Call`, if `isCall` says which it is.
 */
export function shortChannelName(key: string, isCall: boolean | undefined): string {
  const name = key.slice(key.lastIndexOf('/') + 1);
  if (isCall !== undefined && name.startsWith('twilio[')) return isCall ? 'Call' : 'SMS';
  return name.replace(/\[(\d+)\]$/, (_, i: string) => (i === '0' ? '' : ` ${Number(i) + 1}`));
}

/** Like {@link shortChannelName}, but with the person or receiver: `Ben Okafor's SMS`. */
export function fullChannelName(key: string, isCall: boolean | undefined): string {
  return `${key.slice(0, key.lastIndexOf('/'))}'s ${shortChannelName(key, isCall)}`;
}
