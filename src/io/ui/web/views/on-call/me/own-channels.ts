/** What the card "My channels" and its dialog share: the words for each type of channel, and the state of a request. */

import { useState } from 'preact/hooks';
import type { OwnChannel } from '../../../../../api/people/me.ts';
import { messageOf } from '../../../core/data.ts';

export const CHANNELS_PATH = 'tocsin/v1/me/channels';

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
    help: 'Before you save, subscribe to this topic in the ntfy app. Tocsin does not show it again.',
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

interface RequestState {
  readonly isBusy: boolean;
  /** Why the last request has failed, or null. */
  readonly problem: string | null;
  /** Starts `work`, unless the previous work is still running. */
  readonly run: (work: () => Promise<void>) => void;
}

export function useRequest(): RequestState {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const run = (work: () => Promise<void>): void => {
    if (isBusy) return;
    setBusy(true);
    setProblem(null);
    // The place of an error is an index in the request, which means nothing to the user.
    const show = (error: unknown): void =>
      setProblem(messageOf(error).replace(/^channels\[\d+\]\.to:/i, 'This'));
    void work()
      .catch(show)
      .then(() => setBusy(false));
  };
  return { isBusy, problem, run };
}
