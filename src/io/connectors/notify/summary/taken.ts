/**
 * Words the notices that say who has acknowledged or reassigned an alert. The reader already knows the problem from the
 * page, so each text begins with the person who has acted.
 */

import { oneLine, sentence } from '#base/lib/text/message-words.ts';
import type { Notification } from '#state/state.ts';
import type { Summary } from '../template-data.ts';
import { fitsShortSms } from '../twilio/sms.ts';
import { incidentLinksOf } from './incident-links.ts';
import { firstFitting, type Extent } from './phrases.ts';
import type { Summarized } from './sections.ts';
import type { Story } from './story.ts';

/** An SMS takes the first of these extents that fits. */
const SMS_EXTENTS: readonly Extent[] = [5, 3, 1].map((alerts) => ({ alerts, characters: 0 }));
/** The most alerts that a title and a body name. Further alerts are only counted. */
const TITLE_ALERTS_MAX = 3;
const BODY_ALERTS_MAX = 10;

/** Whether a notification tells anybody of a reassignment, or tells a person of an acknowledgement. */
export function saysWhoTook({ onCall, reason }: Notification): boolean {
  const isForPerson = onCall?.person !== undefined && onCall.acknowledged !== undefined;
  return onCall?.reassigned !== undefined || (reason === 'acknowledged' && isForPerson);
}

export function takenSummaryOf(delivery: Summarized, story: Story): Summary {
  const { comment, firing, leading, notification, owners, phrases } = story;
  const { reassigned } = notification.onCall ?? {};
  const word = reassigned === undefined ? 'ACKNOWLEDGED' : 'REASSIGNED';
  const hasOneOwner = !owners.includes(', ');
  const news = (max: number): string => {
    const alerts = phrases.names(leading, max);
    return reassigned === undefined
      ? `${owners} ${hasOneOwner ? 'has' : 'have'} it: ${alerts}`
      : `${oneLine(reassigned.author)} reassigned ${alerts} to ${oneLine(reassigned.to)}`;
  };
  const title = (): string => `[${word}] ${news(TITLE_ALERTS_MAX)}`;
  // A phone may cut off the end of the title, where the new policy stands.
  const belowTitle = `${reassigned ? `It is now with ${oneLine(reassigned.to)}. ` : ''}This message needs no answer.`;
  return {
    ...incidentLinksOf(delivery, [leading]),
    tag: `[${word}]`,
    title,
    subject: title,
    lines: ({ hasTitle }) => [
      hasTitle && title().endsWith(news(BODY_ALERTS_MAX))
        ? belowTitle
        : sentence(news(BODY_ALERTS_MAX)),
      ...(comment !== '' && hasOneOwner ? [`Comment: ${comment}`] : []),
    ],
    details: () => [],
    sms: () => firstFitting(SMS_EXTENTS, ({ alerts }) => `${word}: ${news(alerts)}`, fitsShortSms),
    speech: () => sentence(news(TITLE_ALERTS_MAX)),
    alerts: firing,
  };
}
