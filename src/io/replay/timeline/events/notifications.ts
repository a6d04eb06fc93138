/** The timeline events of notifications: the decision, each attempt and its outcome, and giving up. */

import { z } from 'zod';
import { failureReason } from '#base/lib/text/failure-text.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { fingerprint as fingerprintOf } from '#commands/labels.ts';
import {
  BUNDLE,
  isNotice,
  type Flush,
  type Reason,
  type Verdict,
} from '#commands/notifications/decisions.ts';
import {
  isFinalOutcome,
  isReceiverStatus,
  type FinalOutcome,
} from '#commands/notifications/delivery.ts';
import { isUnansweredCall } from '#fold/alerting/notifications/deliveries.ts';
import { keyOf } from '#fold/alerting/notifications/uncertain-deliveries.ts';
import { reasonWithoutRecovery, unrecoveredAmong } from '#service/queries/wording/endings.ts';
import {
  contextText,
  mutedPhrase,
  readableReason,
  viaText,
} from '#service/queries/wording/names.ts';
import { recipientWords, unconfirmedSentence, worded } from '#service/queries/wording/sentences.ts';
import type { Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { GivenUpCause } from '#state/transitions.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { openEnum, timeField } from '../event-fields.ts';
import {
  BUNDLE_WAIT,
  contentText,
  GIVEN_UP,
  nothingSent,
  outcomeSentence,
  pendingSentence,
  withMessageDetails,
  type Message,
} from '../message-sentences.ts';

const fingerprints = z.array(z.string()).readonly();

/** The alerts in `resolved` that have ended without a recovery; absent if there are none. */
const UNRECOVERED_FIELD = { unrecovered: fingerprints.optional() };

/** The decision to notify one integration about one group, or to withhold the notification. */
export const decision = defineEvent(
  ['notify', 'withhold'],
  {
    integration: z.string(),
    reason: openEnum<Reason | 'the receiver has no integrations'>(),
    /**
     * The id of the notification that the decision creates. Null if the notification is withheld, or if its id is
     * unknown.
     */
    notification: z.string().nullable(),
    /** The key of the group, which begins with the position of the group's route. Empty for a digest or a notice. */
    group: z.string(),
    tickAt: timeField,
    firing: fingerprints,
    resolved: fingerprints,
    ...UNRECOVERED_FIELD,
    muted: z
      .array(z.object({ fingerprint: z.string(), by: z.array(z.string()).readonly() }))
      .readonly(),
    /** The escalation step that reached the integration; absent if no escalation did. */
    via: z
      .object({ round: z.number(), step: z.number(), schedule: z.string().nullable() })
      .optional(),
    /** If this integration is notified as a fallback: the integration that missed its delivery deadline. */
    fallbackFor: z.string().optional(),
    /** Until when the notification waits for a bundle at most; absent if it is sent at once. */
    waitsUntil: timeField.optional(),
  },
  {
    stage: 'decision',
    subject: ({ integration }) => integration,
    sentence(event, { state }) {
      const { integration, reason, waitsUntil, what } = event;
      if (what === 'withhold')
        return worded(`${nothingSent(integration, state)}: ${readableReason(reason)}`);
      const stage = waitsUntil === undefined ? 'is due' : BUNDLE_WAIT;
      return withMessageDetails(pendingSentence(integration, state, stage), event, state);
    },
    text(
      { fallbackFor, firing, group, muted, reason, resolved, unrecovered = [], via, waitsUntil },
      causeText,
    ) {
      const recovered = resolved.length - unrecovered.length;
      const causes = [...new Set(muted.flatMap(({ by }) => by))].map(causeText);
      const counts = [
        ...(via === undefined ? [] : [viaText(via)]),
        ...(fallbackFor === undefined ? [] : [contextText({ fallbackFor })]),
        ...(firing.length === 0 ? [] : [`${firing.length} firing`]),
        ...(recovered === 0 ? [] : [`${recovered} resolved`]),
        ...(unrecovered.length === 0 ? [] : [`${unrecovered.length} ended without a recovery`]),
        ...(muted.length === 0 ? [] : [`${muted.length} ${mutedPhrase(causes)}`]),
        ...(waitsUntil === undefined ? [] : [`waits for a bundle until ${timeText(waitsUntil)}`]),
      ];
      // Hide the route's position at the start of the group key. It only serves to make the key unique.
      return [
        readableReason(unrecovered.length === 0 ? reason : reasonWithoutRecovery(reason)),
        ...counts,
        ...(group === '' ? [] : [group.replace(/^\d+ /, '')]),
      ].join('; ');
    },
    concerns: ({ firing, muted, resolved }, alerts) =>
      alerts.hasAny([...firing, ...resolved, ...muted.map(({ fingerprint }) => fingerprint)]),
    fromTransition: {
      // A digest or a notice belongs to no group and has no `decision` transition. So its new notification is shown
      // as the decision.
      notification(
        { id, row: { firing, integration, reason, resolved, status, tries } },
        position,
        { after },
      ) {
        if ((reason !== 'digest' && !isNotice(reason)) || status !== 'owed' || tries > 0) return [];
        const about = { group: '', tickAt: position.at, firing, resolved, muted: [] };
        const fields = { integration, reason, notification: id, ...about };
        return [withUnrecovered({ ...position, what: 'notify', ...fields }, after)];
      },
      decision({ flush, integration, notification, notify, reason }, position, { after }) {
        const what = notify ? 'notify' : 'withhold';
        const verdict = flush.verdicts.find((each) => each.integration === integration);
        const fields = { ...flushFields(flush), what, integration, reason, notification } as const;
        return [
          withUnrecovered(
            {
              index: position.index,
              at: position.at,
              ...fields,
              ...verdictFields(verdict),
              ...ownAlerts(flush, notification, position.at, after),
            },
            after,
          ),
        ];
      },
    },
    fromCommand: {
      digest({ groups, integration, tick }, position) {
        const firing = groups.flatMap((each) => each.firing);
        const resolved = groups.flatMap((each) => each.resolved);
        if (firing.length + resolved.length === 0) return [];
        const about = { group: '', tickAt: tick, firing, resolved, muted: [] };
        return [
          {
            ...position,
            what: 'notify',
            integration,
            reason: 'digest',
            notification: null,
            ...about,
          },
        ];
      },
      flush(flush, position, commands) {
        const about = { ...position, ...flushFields(flush) };
        if (flush.verdicts.length === 0) {
          const reason = 'the receiver has no integrations';
          return [{ ...about, what: 'withhold', integration: '', reason, notification: null }];
        }
        // The fold numbers notifications across all decisions of an entry that took effect. Without the state, the ids
        // are therefore known only if the entry has a single decision.
        const isOnly = !commands.some((other) => other.kind === 'flush' && other !== flush);
        let count = 0;
        return flush.verdicts.map((verdict) => {
          const { integration, notify, reason } = verdict;
          const what = notify ? 'notify' : 'withhold';
          const notification = notify && isOnly ? `${position.index}.${count++}` : null;
          return { ...about, what, integration, reason, notification, ...verdictFields(verdict) };
        });
      },
    },
  },
);

function withUnrecovered<const Event extends Pick<Flush, 'resolved'>>(
  event: Event,
  state: State | null,
) {
  const unrecovered = unrecoveredAmong(state, event.resolved);
  return { ...event, ...(unrecovered.length > 0 && { unrecovered }) };
}

function flushFields({ firing, group, muted, resolved, tick }: Flush) {
  return { group, tickAt: tick, firing, resolved, muted };
}

/**
 * Returns the alerts of the notification `id`, which can differ from the alerts of its decision. A person or a fallback
 * gets only some of them. A notification can also resolve an alert that is muted or has left the group. Returns no
 * fields if the notification is unknown.
 */
function ownAlerts({ muted }: Flush, id: string | null, at: number, state: State | null) {
  if (state === null || id === null) return {};
  const row = get(state.notifications, id);
  if (row?.decidedAt !== at) return {};
  const { firing, resolved, waitsUntil = 0 } = row;
  const ends = new Set(muted.length === 0 ? [] : resolved);
  const stillMuted = muted.filter(({ fingerprint }) => !ends.has(fingerprint));
  return { firing, resolved, muted: stillMuted, ...(waitsUntil > at && { waitsUntil }) };
}

function verdictFields({ fallbackFor, via }: Partial<Verdict> = {}) {
  return { ...(via && { via }), ...(fallbackFor !== undefined && { fallbackFor }) };
}

/**
 * If the state is unknown, all fields except `notification` are empty. A bundle has no events of its own: each
 * notification that it carries has them.
 */
const NOTIFICATION_FIELDS = {
  notification: z.string(),
  integration: z.string(),
  group: z.string(),
  firing: fingerprints,
  resolved: fingerprints,
  /** The id of the bundle that carried the notification in its latest attempt; absent if it was sent singly. */
  bundle: z.string().optional(),
};

type Content = Pick<Notification, 'bundle' | 'firing' | 'group' | 'integration' | 'resolved'>;

const UNKNOWN: Content = { integration: '', group: '', firing: [], resolved: [] };

function notificationFields(id: string, { bundle, firing, group, integration, resolved }: Content) {
  const fields = { notification: id, integration, group, firing, resolved };
  return bundle === undefined ? fields : { ...fields, bundle };
}

function notificationText(event: { notification: string; bundle?: string | undefined }): string {
  return `notification ${event.notification}${event.bundle ? ` in bundle ${event.bundle}` : ''}`;
}

const ABOUT_NOTIFICATION = {
  subject: ({
    integration,
    notification,
  }: Readonly<Record<'integration' | 'notification', string>>) =>
    integration === '' ? notification : integration,
  concerns: ({ firing, resolved }: Pick<Content, 'firing' | 'resolved'>, alerts: SelectedAlerts) =>
    alerts.hasAny(firing) || alerts.hasAny(resolved),
  // A page and its resolution are no repeats of each other. Neither are the resolutions of two hosts.
  mergeKey: ({ firing, group, resolved, unrecovered = [] }: Message) => [
    group,
    firing.length,
    fingerprintOf(resolved),
    unrecovered.length,
  ],
};

export const attempt = defineEvent(
  'attempt',
  {
    ...NOTIFICATION_FIELDS,
    try: z.number(),
    node: z.string(),
    /** True if the receiver may already have the notification, because an earlier attempt ended without a response. */
    possibleDuplicate: z.boolean(),
    /**
     * The id from which the idempotency key is derived: the id of this notification, or of the earlier notification
     * that it repeats.
     */
    key: z.string(),
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    sentence({ integration, notification, possibleDuplicate }, { state }) {
      const stage = `is being sent${possibleDuplicate ? ', and may be a duplicate' : ''}`;
      return worded(pendingSentence(integration, state, stage), {
        details: `notification ${notification}`,
      });
    },
    text: (event) => `try ${event.try} by ${event.node}, ${notificationText(event)}`,
    fromTransition: {
      notification({ id, row }, position) {
        if (row.status !== 'trying' || row.reason === BUNDLE) return [];
        const { node, tries, uncertain } = row;
        const fields = { try: tries, node, possibleDuplicate: uncertain, key: keyOf(id, row) };
        return [
          {
            index: position.index,
            at: position.at,
            what: 'attempt',
            ...notificationFields(id, row),
            ...fields,
          },
        ];
      },
    },
    fromCommand: {
      attempt({ node, notification: id, try: tries }, position) {
        const fields = { try: tries, node, possibleDuplicate: false, key: id };
        return [{ ...position, what: 'attempt', ...notificationFields(id, UNKNOWN), ...fields }];
      },
    },
  },
);

/**
 * A service has queued a notification. An `outcome` event follows when the service reports whether the notification
 * reached somebody.
 */
export const accepted = defineEvent(
  'accepted',
  {
    ...NOTIFICATION_FIELDS,
    ...UNRECOVERED_FIELD,
    try: z.number(),
    detail: z.string(),
    tookMs: z.number(),
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    text: (event) =>
      `unconfirmed: ${event.detail} (${event.tookMs} ms, try ${event.try} of ${notificationText(event)})`,
    sentence: (event, { state }) =>
      withMessageDetails(
        unconfirmedSentence(recipientWords(event.integration, state)),
        event,
        state,
      ),
    label: () => 'unconfirmed',
    shortText: (event) =>
      `was sent ${contentText(event)}; the service accepted the message, and had not yet confirmed its delivery`,
    fromTransition: {
      notification({ acceptance, id, row }, position, { before }) {
        if (acceptance === undefined || row.reason === BUNDLE) return [];
        const { detail, tookMs, try: tries } = acceptance;
        const about = withUnrecovered(notificationFields(id, row), before);
        return [{ ...position, what: 'accepted', ...about, try: tries, detail, tookMs }];
      },
    },
    fromCommand: {
      outcome({ detail, notification: id, result, tookMs, try: tries }, position) {
        if (result !== 'accepted') return [];
        const about = notificationFields(id, UNKNOWN);
        return [{ ...position, what: 'accepted', ...about, try: tries, detail, tookMs }];
      },
    },
  },
);

const RESULT_WORDS = {
  delivered: { label: 'delivered', verb: 'got' },
  retry: { label: 'failed', verb: 'did not get' },
  rejected: { label: 'refused', verb: 'did not get' },
  unknown: { label: 'uncertain', verb: 'may have got' },
} as const;

function resultText({
  detail,
  result,
  status,
}: Pick<FinalOutcome, 'detail' | 'result' | 'status'>): string {
  const code = isReceiverStatus(status) ? `${result} ${status}` : result;
  return detail === '' ? code : `${code}: ${detail}`;
}

function isUnanswered({ detail, result }: Pick<FinalOutcome, 'detail' | 'result'>): boolean {
  return isUnansweredCall({ lastResult: `${result}: ${detail}` });
}

export const outcome = defineEvent(
  'outcome',
  {
    ...NOTIFICATION_FIELDS,
    ...UNRECOVERED_FIELD,
    try: z.number(),
    result: z.enum(['delivered', 'retry', 'rejected', 'unknown']),
    status: z.number(),
    detail: z.string(),
    tookMs: z.number(),
    /** When the next attempt is due; 0 if there will be none. */
    nextTryAt: timeField,
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    text(event) {
      const { nextTryAt, tookMs, try: tries } = event;
      const next = nextTryAt === 0 ? '' : `; next try at ${timeText(nextTryAt)}`;
      return `${resultText(event)} (${tookMs} ms, try ${tries} of ${notificationText(event)}${next})`;
    },
    sentence: (event, { state }) => outcomeSentence(event, state),
    label: (event) => (isUnanswered(event) ? 'unanswered' : RESULT_WORDS[event.result].label),
    shortText(event) {
      if (isUnanswered(event)) return `did not answer ${contentText(event, 'a call')}`;
      const why = event.result === 'delivered' ? '' : ` (${failureReason(resultText(event))})`;
      return `${RESULT_WORDS[event.result].verb} ${contentText(event)}${why}`;
    },
    fromTransition: {
      notification({ id, outcome: command, row }, position, { before }) {
        if (command === undefined || row.reason === BUNDLE) return [];
        const fields = outcomeFields(command, row.status === 'owed' ? row.wakeAt : 0);
        return [
          {
            index: position.index,
            at: position.at,
            what: 'outcome',
            ...withUnrecovered(notificationFields(id, row), before),
            ...fields,
          },
        ];
      },
    },
    fromCommand: {
      outcome(command, position) {
        if (!isFinalOutcome(command)) return [];
        const about = notificationFields(command.notification, UNKNOWN);
        return [{ ...position, what: 'outcome', ...about, ...outcomeFields(command, 0) }];
      },
    },
  },
);

function outcomeFields(
  { detail, result, status, tookMs, try: tries }: FinalOutcome,
  nextTryAt: number,
) {
  return { try: tries, result, status, detail, tookMs, nextTryAt };
}

/** A notification was given up before it was delivered. */
export const replaced = defineEvent(
  'replaced',
  {
    ...NOTIFICATION_FIELDS,
    ...UNRECOVERED_FIELD,
    cause: openEnum<GivenUpCause>(),
    /**
     * The id of the notification that a newer decision or notice has created in its place. Null if that decision
     * withholds, and for every other cause.
     */
    replacedBy: z.string().nullable(),
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'discard',
    text({ cause, notification, replacedBy }) {
      const newer = replacedBy === null ? '' : `, notification ${replacedBy}`;
      return `notification ${notification} was given up: ${GIVEN_UP[cause]}${newer}`;
    },
    sentence({ cause, integration }, { state }) {
      const { byChannel, name } = recipientWords(integration, state);
      return worded(`${name} will not get the pending message${byChannel}: ${GIVEN_UP[cause]}`);
    },
    label: () => 'given up',
    shortText(event) {
      const why =
        event.cause === 'newer decision'
          ? 'the notification is no longer due'
          : GIVEN_UP[event.cause];
      return `will not get ${contentText(event)}: ${why}`;
    },
    fromTransition: {
      notification: ({ givenUp, id, row }, position, { before }) =>
        givenUp === undefined || row.reason === BUNDLE
          ? []
          : [
              {
                ...position,
                what: 'replaced',
                ...withUnrecovered(notificationFields(id, row), before),
                ...givenUp,
              },
            ],
    },
  },
);
