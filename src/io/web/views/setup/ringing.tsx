/** The help for a test page that made no sound, or showed no button. It says which channels can ring on a muted phone. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { channelKindsOf } from './cluster.ts';

/** For each kind of channel that can make a sound on a muted phone, the setting of the phone that allows it. */
const ADVICE: Readonly<Record<string, string>> = {
  ntfy: 'ntfy: on Android, let its notifications of max priority override Do Not Disturb. On an iPhone, allow ntfy in each Focus. A phone that is switched to silent may still make no sound.',
  pushover:
    'Pushover can ring through. In the app, turn on Critical Alerts on an iPhone, or play high priority as an alarm on Android.',
  SMS: 'An SMS can ring through on an iPhone: save the sender as a contact, and turn on Emergency Bypass for its text tone. On Android, allow messages from this contact in Do Not Disturb.',
  call: 'A call can ring through on an iPhone: save the caller as a contact, and turn on Emergency Bypass for its ringtone. On Android, allow calls from this contact in Do Not Disturb. To test a call that has a delay, wait for it before you acknowledge.',
};

export function Ringing({ person }: { readonly person: DefinitionItem }) {
  const kinds = channelKindsOf(person);
  const others = kinds.filter((kind) => ADVICE[kind] === undefined);
  return (
    <details>
      <summary>No sound, or no button?</summary>
      <p>If you see no button, expand the notification or hold your finger on it.</p>
      {kinds.map((kind) => ADVICE[kind] && <p key={kind}>{ADVICE[kind]}</p>)}
      {others.length > 0 && <p>Do not rely on {others.join(' or ')} to ring on a muted phone.</p>}
      {!kinds.includes('call') && !kinds.includes('pushover') && (
        <p>A call or Pushover is the surest way to wake somebody, so add one of them if you can.</p>
      )}
    </details>
  );
}
