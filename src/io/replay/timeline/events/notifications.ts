/** Events of notifications: the decision, each attempt and its outcome, and giving up. */

import { z } from 'zod';
import type { Flush, Reason, Verdict } from '../../../../commands/decisions.ts';
import { isFinalOutcome, type FinalOutcome } from '../../../../commands/delivery.ts';
import { keyOf } from '../../../../projections/notifications/uncertain-deliveries.ts';
import type { Notification, State } from '../../../../projections/state.ts';
import { get } from '../../../../projections/store/table.ts';
import type { GivenUpCause } from '../../../../projections/transitions.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import { contextText, viaText } from '../../../queries/wording/names.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { openEnum, timeField } from '../event-fields.ts';

const fingerprints = z.array(z.string()).readonly();

/** The decision about one integration of one group. */
export const decision = defineEvent(
  ['notify', 'withhold'],
  {
    integration: z.string(),
    reason: openEnum<Reason | 'the receiver has no integrations'>(),
    /** The notification that is owed from here on; null when it is withheld, or its id is not known. */
    notification: z.string().nullable(),
    /** The key of the group, which begins with the position of its route; empty for a digest. */
    group: z.string(),
    tickAt: timeField,
    firing: fingerprints,
    resolved: fingerprints,
    muted: z
      .array(z.object({ fingerprint: z.string(), by: z.array(z.string()).readonly() }))
      .readonly(),
    /** The step that named the integration; absent for any other. */
    via: z
      .object({ round: z.number(), step: z.number(), schedule: z.string().nullable() })
      .optional(),
    /** The integration that has missed its deadline; absent unless this one stands in for it. */
    fallbackFor: z.string().optional(),
  },
  {
    stage: 'decision',
    subject: ({ integration }) => integration,
    text({ fallbackFor, firing, group, muted, reason, resolved, via }, causeText) {
      const causes = [...new Set(muted.flatMap(({ by }) => by))].map(causeText).join(', ');
      const counts = [
        ...(via === undefined ? [] : [viaText(via)]),
        ...(fallbackFor === undefined ? [] : [contextText({ fallbackFor })]),
        ...(firing.length === 0 ? [] : [`${firing.length} firing`]),
        ...(resolved.length === 0 ? [] : [`${resolved.length} resolved`]),
        ...(muted.length === 0 ? [] : [`${muted.length} muted by ${causes}`]),
      ];
      // The position of the route only keeps equal keys apart.
      return [reason, ...counts, ...(group === '' ? [] : [group.replace(/^\d+ /, '')])].join('; ');
    },
    concerns: ({ firing, muted, resolved }, alerts) =>
      alerts.hasAny([...firing, ...resolved, ...muted.map(({ fingerprint }) => fingerprint)]),
    fromTransition: {
      // A digest belongs to no group, so its notification stands for its decision.
      notification(
        { id, row: { firing, integration, reason, resolved, status, tries } },
        position,
      ) {
        if (reason !== 'digest' || status !== 'owed' || tries > 0) return [];
        const about = { group: '', tickAt: position.at, firing, resolved, muted: [] };
        return [{ ...position, what: 'notify', integration, reason, notification: id, ...about }];
      },
      decision({ flush, integration, notification, notify, reason }, position, { after }) {
        const what = notify ? 'notify' : 'withhold';
        const verdict = flush.verdicts.find((each) => each.integration === integration);
        const fields = { ...flushFields(flush), what, integration, reason, notification } as const;
        return [
          {
            ...position,
            ...fields,
            ...verdictFields(verdict),
            ...ownAlerts(flush, notification, position.at, after),
          },
        ];
      },
    },
    fromCommand: {
      digest({ groups, integration, tick }, position) {
        const [firing, resolved] = [
          groups.flatMap((each) => each.firing),
          groups.flatMap((each) => each.resolved),
        ];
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
        // The fold numbers notifications over all decisions of an entry that took effect, so the
        // ids are known only where there is one decision.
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

function flushFields({ firing, group, muted, resolved, tick }: Flush) {
  return { group, tickAt: tick, firing, resolved, muted };
}

/** A person or a fallback gets only some alerts of a decision. A notification may also have the end of an alert that is muted, or has left the group. */
function ownAlerts({ muted }: Flush, id: string | null, at: number, state: State | null) {
  if (state === null || id === null) return {};
  const row = get(state.notifications, id);
  if (row?.decidedAt !== at) return {};
  const { firing, resolved } = row;
  const ends = new Set(muted.length === 0 ? [] : resolved);
  return { firing, resolved, muted: muted.filter(({ fingerprint }) => !ends.has(fingerprint)) };
}

function verdictFields({ fallbackFor, via }: Partial<Verdict> = {}) {
  return { ...(via && { via }), ...(fallbackFor !== undefined && { fallbackFor }) };
}

/** All but the id are empty where the state is not known. */
const NOTIFICATION_FIELDS = {
  notification: z.string(),
  integration: z.string(),
  group: z.string(),
  firing: fingerprints,
  resolved: fingerprints,
};

type Content = Pick<Notification, 'firing' | 'group' | 'integration' | 'resolved'>;

const UNKNOWN: Content = { integration: '', group: '', firing: [], resolved: [] };

function notificationFields(id: string, { firing, group, integration, resolved }: Content) {
  return { notification: id, integration, group, firing, resolved };
}

const ABOUT_NOTIFICATION = {
  subject: ({ integration, notification }: ReturnType<typeof notificationFields>) =>
    integration === '' ? notification : integration,
  concerns: ({ firing, resolved }: Content, alerts: SelectedAlerts) =>
    alerts.hasAny(firing) || alerts.hasAny(resolved),
};

export const attempt = defineEvent(
  'attempt',
  {
    ...NOTIFICATION_FIELDS,
    try: z.number(),
    node: z.string(),
    /** Whether the receiver may have it already: an earlier attempt ended without an answer. */
    possibleDuplicate: z.boolean(),
    /** The source of its idempotency key: the notification, or the one that it repeats. */
    key: z.string(),
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    text: (event) => `try ${event.try} by ${event.node}, notification ${event.notification}`,
    fromTransition: {
      notification({ id, row }, position) {
        if (row.status !== 'trying') return [];
        const { node, tries, uncertain } = row;
        const fields = { try: tries, node, possibleDuplicate: uncertain, key: keyOf(id, row) };
        return [{ ...position, what: 'attempt', ...notificationFields(id, row), ...fields }];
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

/** A service has queued a notification. Its `outcome` follows when the service reports whether it reached somebody. */
export const accepted = defineEvent(
  'accepted',
  { ...NOTIFICATION_FIELDS, try: z.number(), detail: z.string(), tookMs: z.number() },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    text: ({ detail, notification, tookMs, try: tries }) =>
      `unconfirmed: ${detail} (${tookMs} ms, try ${tries} of notification ${notification})`,
    fromTransition: {
      notification({ acceptance, id, row }, position) {
        if (acceptance === undefined) return [];
        const { detail, tookMs, try: tries } = acceptance;
        const about = notificationFields(id, row);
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

export const outcome = defineEvent(
  'outcome',
  {
    ...NOTIFICATION_FIELDS,
    try: z.number(),
    result: z.enum(['delivered', 'retry', 'rejected', 'unknown']),
    status: z.number(),
    detail: z.string(),
    tookMs: z.number(),
    /** 0 when no further attempt is due. */
    nextTryAt: timeField,
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'delivery',
    text({ detail, nextTryAt, notification, result, status, tookMs, try: tries }) {
      const code = status === 0 ? result : `${result} ${status}`;
      const answer = detail === '' ? code : `${code}: ${detail}`;
      const next = nextTryAt === 0 ? '' : `; next try at ${timeText(nextTryAt)}`;
      return `${answer} (${tookMs} ms, try ${tries} of notification ${notification}${next})`;
    },
    fromTransition: {
      notification({ id, outcome: command, row }, position) {
        if (command === undefined) return [];
        const fields = outcomeFields(command, row.status === 'owed' ? row.wakeAt : 0);
        return [{ ...position, what: 'outcome', ...notificationFields(id, row), ...fields }];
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

const GIVEN_UP: Readonly<Record<GivenUpCause, string>> = {
  'newer decision': 'a newer decision of its group stands',
  'integration gone': 'its receiver no longer has this integration',
  reload: 'the new configuration has no such group for its receiver',
  'group gone': 'its group was gone when the try failed',
  'alerts dropped': 'all its alerts ended over a day ago',
  'escalation ended': 'its escalation has ended',
  'escalation paused': 'its escalation has paused',
  'off call': 'its person is no longer on call',
};

/** A notification was given up before it was delivered. */
export const replaced = defineEvent(
  'replaced',
  {
    ...NOTIFICATION_FIELDS,
    cause: openEnum<GivenUpCause>(),
    /** The notification of the newer decision; null if that withholds, and for every other cause. */
    replacedBy: z.string().nullable(),
  },
  {
    ...ABOUT_NOTIFICATION,
    stage: 'discard',
    text({ cause, notification, replacedBy }) {
      const newer = replacedBy === null ? '' : `, notification ${replacedBy}`;
      return `notification ${notification} is given up: ${GIVEN_UP[cause]}${newer}`;
    },
    fromTransition: {
      notification: ({ givenUp, id, row }, position) =>
        givenUp === undefined
          ? []
          : [{ ...position, what: 'replaced', ...notificationFields(id, row), ...givenUp }],
    },
  },
);
