/** Words the events of a notification: its decision, its attempts and their outcomes. */

import { counted } from '#base/lib/text/counted.ts';
import { firstObstacleWords } from '#base/lib/text/obstacle-text.ts';
import { ACK_ENDED, isNotice, REASSIGNED } from '#commands/notifications/decisions.ts';
import { isReceiverStatus, type FinalOutcome } from '#commands/notifications/delivery.ts';
import { isQuiet, isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { Unrecovered } from '#service/api/stories.ts';
import { reasonWithoutRecovery, unrecoveredIn } from '#service/queries/wording/endings.ts';
import { contextText, groupName } from '#service/queries/wording/names.ts';
import {
  deliverySentence,
  failureSentence,
  recipientWords,
  worded,
  type DeliveryKind,
  type Recipient,
  type Worded,
} from '#service/queries/wording/sentences.ts';
import type { AlertingState, Notification } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { GivenUpCause } from '#state/transitions.ts';

/** The fields of an event about a notification. Only a decision has a `reason`. */
export interface Message extends Pick<
  Notification,
  'firing' | 'group' | 'integration' | 'resolved'
> {
  readonly notification: string | null;
  readonly reason?: string;
  readonly unrecovered?: readonly string[] | undefined;
  readonly bundle?: string | undefined;
}

type Answer = Pick<FinalOutcome, 'detail' | 'result' | 'status'>;

function rowOf({ notification }: Message, state: AlertingState | null): Notification | undefined {
  return state === null ? undefined : get(state.notifications, notification ?? '');
}

/** Adds to a sentence why the message is sent, and what it carries. */
export function withMessageDetails(
  sentence: string,
  event: Message,
  state: AlertingState | null,
): Worded {
  const row = rowOf(event, state);
  const { bundle, firing, reason = row?.reason ?? '', resolved, unrecovered } = event;
  const context = contextText(row?.onCall);
  const wordedReason = unrecovered === undefined ? reason : reasonWithoutRecovery(reason);
  const details = [
    reason === 'escalation step' && context !== '' ? '' : wordedReason,
    context,
    firing.length > 0 && resolved.length > 0
      ? `${firing.length} firing, ${resolved.length} ended`
      : '',
    bundle === undefined ? '' : `in bundle ${bundle}`,
  ];
  return worded(sentence, { details: details.filter(Boolean).join(', ') });
}

/** Begins the sentence for a decision not to notify. `integration` is empty if the route's receiver has no channel. */
export function nothingSent(integration: string, state: AlertingState | null): string {
  const { byChannel, name } = recipientWords(integration, state);
  return `nothing was sent${name && ` to ${name}${byChannel}`}`;
}

/** Says what has become of a message so far, as in `a message to ana by SMS is due`. */
export function pendingSentence(
  integration: string,
  state: AlertingState | null,
  stage: string,
): string {
  const { byChannel, name } = recipientWords(integration, state);
  return `a message to ${name}${byChannel} ${stage}`;
}

export const BUNDLE_WAIT = 'waits for a bundle';

/** Returns what the receiver has answered to an attempt, such as `503: Service Unavailable`. It may be empty. */
export function answerText({ detail, status }: Answer): string {
  return [isReceiverStatus(status) ? String(status) : '', detail].filter(Boolean).join(': ');
}

/** Says why an attempt has delivered nothing. For a rejection it names the obstacle of the channel, if there is one. */
export function failureText(event: Message & Answer, state: AlertingState | null): string {
  const answer = answerText(event) || event.result;
  if (event.result !== 'rejected') return answer;
  const [problem = 'the message was rejected'] =
    (state && firstObstacleWords(state, event.integration)) ?? [];
  return `${problem} (${answer})`;
}

export function outcomeSentence(event: Message & Answer, state: AlertingState | null): Worded {
  const { firing, integration, resolved, result, unrecovered = [] } = event;
  const recipient = recipientWords(integration, state);
  const { byChannel, name } = recipient;
  const row = rowOf(event, state);
  const news = row && newsOf(row, resolved.length > 0);
  if (news && result === 'delivered') return worded(`${name} was told${byChannel} of ${news}`);
  if (news && result === 'rejected')
    return worded(`${name} did not get the notice of ${news}${byChannel}`, {
      details: answerText(event),
    });
  if (result !== 'delivered')
    return worded(failureSentence(recipient, result, failureText(event, state)));
  if (firing.length > 0 || resolved.length === 0)
    return withMessageDetails(deliverySentence(recipient, deliveryKindOf(row)), event, state);
  const ending = unrecovered[0] === undefined ? 'resolved' : unrecoveredIn(state, unrecovered[0]);
  return worded(endingSentence(recipient, ending ?? 'ended'));
}

/** Returns what a notice about alerts tells, or undefined if the notification is no such notice. */
function newsOf({ reason }: Notification, hasResolved: boolean): string | undefined {
  if (!isNotice(reason) || reason === 'shift') return undefined;
  if (reason === ACK_ENDED)
    return hasResolved ? 'the resolution' : 'the end of the acknowledgement';
  return reason === REASSIGNED ? 'the reassignment' : 'the acknowledgement';
}

/** Says that a recipient was told how an alert has ended. */
export function endingSentence(
  { byChannel, name }: Recipient,
  ending: keyof typeof ENDINGS,
): string {
  return `${name} was told${byChannel} that ${ENDINGS[ending]}`;
}

const ENDINGS: Readonly<Record<Unrecovered | 'resolved', string>> = {
  resolved: 'it resolved',
  closed: 'it was closed',
  expired: 'it expired',
  ended: 'it ended without a recovery',
};

/** `row` is undefined if the notification is unknown. Nothing then says that it has paged somebody. */
export function deliveryKindOf(row: Notification | undefined): DeliveryKind {
  if (row === undefined) return 'message';
  if (isQuiet(row)) return 'quiet';
  if (row.reason === 'repeat interval elapsed') return 'reminder';
  return isSilent(row) ? 'message' : 'page';
}

/** Describes a notification by the labels of its group, because the event has only the fingerprints of its alerts. */
export function contentText(event: Message, noun = 'a message'): string {
  const ended = event.unrecovered?.length ?? 0;
  const counts = Object.entries({
    firing: event.firing.length,
    resolved: event.resolved.length - ended,
    ended,
  })
    .filter(([, count]) => count > 0)
    .map(([state, count]) => counted(count, `${state} alert`));
  const labels = groupName(event.group);
  const about = counts.length === 0 ? '' : ` about ${counts.join(' and ')}`;
  return `${noun}${about}${labels && ` of ${labels}`}`;
}

/** Says why a notification was given up. */
export const GIVEN_UP: Readonly<Record<GivenUpCause, string>> = {
  'newer decision': 'a newer decision about its group replaces it',
  'integration gone': 'its receiver no longer has this channel',
  reload: 'the new configuration has no such group for its receiver',
  'group gone': 'its group no longer existed when the attempt failed',
  'alerts dropped': 'all its alerts ended over a day ago',
  'escalation ended': 'its escalation has ended',
  'escalation paused': 'its escalation has paused',
  'notice outdated': 'the notice is outdated',
  'notice merged': 'a newer notice names its alerts too',
  'off call': 'its person is no longer on call',
  'alerts changed': 'its alerts were acknowledged or changed while it waited for a bundle',
  'bundle failed': 'the notifications of this bundle wait for a new bundle',
};
