/** The timeline event for the pages that a member has sent without a majority, and the sentence about such a page. */

import { z } from 'zod';
import { oneLine } from '#base/lib/text/message-words.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { labelsText } from '#commands/labels.ts';
import type { LonePage } from '#commands/notifications/lone-pages.ts';
import {
  deliverySentence,
  failureSentence,
  recipientWords,
  unconfirmedSentence,
  worded,
} from '#service/queries/wording/sentences.ts';
import type { AlertingState } from '#state/state.ts';
import { lonePagesSent } from '#state/transitions.ts';
import { ABOUT_LABELS, defineEvent, type EventIn, type Sentence } from '../event-definition.ts';
import { labelsField, openEnum, storedAs, timeField } from '../event-fields.ts';

/** The most of these events that one question holds in memory. It misses any further ones. */
export const LONE_EVENTS_MAX = 100_000;

const LABELS = {
  delivered: 'delivered',
  accepted: 'unconfirmed',
  unknown: 'uncertain',
  retry: 'failed',
  rejected: 'refused',
} as const;

/**
 * A member has tried to send a page without a majority. There is one event for each alert that the record lists. The
 * event has the time of its entry, which may be hours after `sentAt`.
 */
export const lonePage = defineEvent(
  'lonePage',
  {
    node: z.string(),
    /** Identifies the attempt among the attempts of `node`. */
    id: z.string(),
    sentAt: timeField,
    integration: z.string(),
    result: openEnum<LonePage['result']>(),
    detail: z.string(),
    /** Empty if the record lists no alert. */
    labels: labelsField,
    fingerprint: storedAs<never>(z.string()),
    /** How many further alerts the page had. */
    otherAlerts: z.number(),
  },
  {
    stage: 'delivery',
    ...ABOUT_LABELS,
    sentence: (event, { state }): Sentence => worded(lonePageSentence(event, state, true)),
    label: ({ result }) => LABELS[result],
    fromTransition: {
      lonePage: ({ node, page: { alerts, at, moreAlerts, ...attempt } }, position) => {
        const otherAlerts = Math.max(0, alerts.length + moreAlerts - 1);
        const shared = { ...position, ...attempt, node, sentAt: at, otherAlerts };
        const listed = alerts.length === 0 ? [[]] : alerts;
        return listed.map((labels) => ({ ...shared, what: 'lonePage', labels }));
      },
    },
    alwaysEmittedBy: { lonePages: lonePagesSent },
  },
);

export type LonePageEvent = EventIn<typeof lonePage>;

/** Returns a key that is the same for both events if a member has committed a record twice. */
export function lonePageKey({ id, labels, node }: LonePageEvent): string {
  return JSON.stringify([node, id, labelsText(labels)]);
}

/** Says who was reached, and by which member. `namesTime` is for a line whose own time is the time of the log entry. */
export function lonePageSentence(
  { detail, integration, node, result, sentAt }: LonePageEvent,
  state: AlertingState | null,
  namesTime = false,
): string {
  const recipient = recipientWords(integration, state);
  const by = `${namesTime ? `at ${timeText(sentAt)} ` : ''}by member ${node} without a majority`;
  if (result === 'delivered') return `${deliverySentence(recipient, 'message')} (sent ${by})`;
  if (result === 'accepted') return `${unconfirmedSentence(recipient)} (sent ${by})`;
  return `${failureSentence(recipient, result, oneLine(detail) || 'no reason is recorded')} (tried ${by})`;
}
