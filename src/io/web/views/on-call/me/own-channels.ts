/** What the card "My channels" and its dialog share: the words for each type of channel. */

import type { OwnChannel } from '#service/api/people/me.ts';

interface TypeWords {
  readonly title: string;
  /** The label of the field for the destination. */
  readonly field: string;
  readonly help: string;
  /** Says how the code arrives. The destination follows, unless it is a secret. */
  readonly codeComes: string;
}

const PHONE = { field: 'Phone number', help: 'With + and the country code, as in +15005550009.' };

export const TYPES: Readonly<Record<OwnChannel['type'], TypeWords>> = {
  sms: { ...PHONE, title: 'SMS', codeComes: 'Enter the code from the SMS to' },
  call: { ...PHONE, title: 'Call', codeComes: 'Enter the code that you hear in the call to' },
  ntfy: {
    title: 'ntfy',
    field: 'Topic',
    help: 'Before you save, subscribe to this topic in the ntfy app.',
    codeComes: 'Enter the code that was sent to your new topic in ntfy.',
  },
  pushover: {
    title: 'Pushover',
    field: 'User key',
    help: 'The Pushover app shows it in its settings.',
    codeComes: 'Enter the code that was sent to you in Pushover.',
  },
  telegram: {
    title: 'Telegram',
    field: 'Chat ID',
    help: 'The number of your account. Send /start to the bot first, or it cannot write to you.',
    codeComes: 'Enter the code that the bot has sent to the chat',
  },
};

export const URGENCY_TEXTS = { high: 'Urgent pages only', low: 'Quiet messages only' } as const;

/** Whether the server shows a mask in place of this destination. */
export function isMask(to: OwnChannel['to']): boolean {
  return String(to).startsWith('<secret');
}
