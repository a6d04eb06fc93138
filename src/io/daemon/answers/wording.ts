/** Words that the replies to answers and the status lines of messages share. */

import { listText } from '#base/lib/text/message-words.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Coverage } from './coverage.ts';

const NAMES_SHOWN = 3;
/** A name from a chat is cut to this many characters, so that a status line fits every service. */
const NAME_MAX = 40;

/** Lists a few names, such as "ana, ben, cem and 2 more". */
export function namesText(names: Iterable<string>): string {
  const all = [...new Set(names)];
  const shown = all.slice(0, NAMES_SHOWN).map((name) => name.slice(0, NAME_MAX).toWellFormed());
  return listText(shown, all.length);
}

/** Formats a time such as "2026-01-05 13:00 UTC". A relative time would need an edit of the message every minute. */
export function minuteText(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** What a person is told who acknowledges an alert that has just resolved, if a hold would take its return. */
export const HELD_RETURN =
  'Your acknowledgement holds a quick return. A later return pages people again.';

/** What a person is told about a message whose alerts no longer fire, for each way in which the alerts can have ended. */
const ENDING_TEXTS = {
  resolved: 'The alerts of this message have resolved.',
  expired: 'An alert of this message is no longer reported by its sender. The problem may remain.',
  'page expired': 'Nobody closed this page within a day. The problem may remain.',
  'test expired': 'This test has ended without an answer.',
  edited:
    'A change of the configuration has ended an alert of this message. The problem may remain.',
  forgotten:
    'Somebody has ended an alert of this message by forgetting its series. The problem may remain.',
  unknown: 'The alerts of this message are no longer firing.',
} as const;

export function endingText({
  endedBy = 'Somebody',
  ending,
  requestEnd,
}: Pick<Coverage, 'endedBy' | 'ending' | 'requestEnd'>): string {
  if (requestEnd !== '') return requestEnd;
  if (ending !== 'closed') return ENDING_TEXTS[ending];
  return `${namesText([endedBy])} has closed an alert of this message. The problem may remain.`;
}

/** Says who has reassigned the first of these alerts, and to which policy. */
export function reassignedText(state: State, [first = '']: readonly string[]): string {
  const { author = '', to = '' } = get(state.alerts, first)?.reassigned ?? {};
  return `${namesText([author])} has reassigned this to ${namesText([to])}.`;
}
