/** The timeline events of on-call: acknowledgements, requests for the next step, notes, reassignments, and pages by hand. */

import { z } from 'zod';
import { fingerprint as fingerprintOf, type Labels } from '../../../../commands/labels.ts';
import { DIP_MS_MAX } from '../../../../projections/on-call/dips.ts';
import type { AckEndCause, ReassignmentEndCause } from '../../../../projections/transitions.ts';
import { durationText } from '../../../lib/time/durations.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import { alertName } from '../../../queries/wording/names.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import {
  actorField,
  actorSuffix,
  labelsField,
  namedActorSuffix,
  openEnum,
  timeField,
} from '../event-fields.ts';
import { actorText, channelSuffix, type Actor } from '../../../../commands/actor.ts';

/** If the state is unknown, `labels` is empty. */
const ACK_FIELDS = {
  fingerprint: z.string(),
  labels: labelsField,
  author: z.string(),
  actor: actorField,
};

interface Acknowledged {
  readonly fingerprint: string;
  readonly labels: Labels;
}

const ABOUT_ACK = {
  stage: 'alert',
  subject: ({ fingerprint, labels }: Acknowledged) =>
    labels.length === 0 ? fingerprint : alertName(labels),
  concerns: ({ fingerprint, labels }: Acknowledged, alerts: SelectedAlerts) =>
    labels.length === 0 ? alerts.hasAny([fingerprint]) : alerts.select(labels, fingerprint),
} as const;

/** Names the actor, unless the actor is a person who answered a notification. The event's text names that person. */
function otherActorSuffix({ actor }: { readonly actor: Actor | null }): string {
  return actor === null || channelSuffix(actor) !== '' ? '' : actorSuffix(actor);
}

export const ack = defineEvent(
  'ack',
  {
    ...ACK_FIELDS,
    comment: z.string(),
    /** When the acknowledgement expires; 0 if it lasts until the alert resolves. */
    expiresAt: timeField,
    /**
     * Present if nobody acted now: the alert resolved briefly and fired again, and its earlier acknowledgement applies
     * again.
     */
    isRestored: z.literal(true).optional(),
    /** Present if nobody acted now: a hold has acknowledged the alert in the name of `author`. */
    isHeld: z.literal(true).optional(),
    /** The former author, if `author` has taken the alert over. */
    takenFrom: z.string().optional(),
  },
  {
    ...ABOUT_ACK,
    label({ isHeld, isRestored, takenFrom }) {
      if (isHeld) return 'held';
      return takenFrom === undefined || isRestored ? 'acknowledged' : 'taken over';
    },
    text: (event) => ackText(event) + otherActorSuffix(event),
    shortText(event) {
      // The label already says "acknowledged".
      const text = ackText(event, '').trimStart();
      return event.actor?.kind === 'address' ? text : text + otherActorSuffix(event);
    },
    fromTransition: {
      acknowledged(
        {
          ack: { author, comment, expiresAt, isHeld, takenFrom },
          actor,
          fingerprint,
          isRestored,
          labels,
        },
        position,
      ) {
        const fields = { fingerprint, labels, author, comment, expiresAt, actor };
        return [
          {
            ...position,
            what: 'ack',
            ...fields,
            ...(isRestored && { isRestored }),
            ...(isHeld && { isHeld }),
            ...(takenFrom !== undefined && { takenFrom }),
          },
        ];
      },
    },
    fromCommand: {
      ack({ actor = null, alerts, author, comment, durationMs }, position) {
        const expiresAt = durationMs === null ? 0 : position.at + durationMs;
        const fields = { labels: [], author, comment, expiresAt, actor };
        return alerts.map((fingerprint) => ({ ...position, what: 'ack', fingerprint, ...fields }));
      },
    },
  },
);

export function ackText(
  {
    actor,
    author,
    comment,
    expiresAt,
    isHeld,
    isRestored,
    takenFrom,
  }: {
    readonly actor: Actor | null;
    readonly author: string;
    readonly comment: string;
    readonly expiresAt: number;
    readonly isHeld?: true | undefined;
    readonly isRestored?: true | undefined;
    readonly takenFrom?: string | undefined;
  },
  verb = 'acknowledged',
): string {
  const until = expiresAt === 0 ? '' : ` until ${timeText(expiresAt)}`;
  if (isHeld) return `held under the acknowledgement of ${author}${until}`;
  const action = takenFrom === undefined ? verb : `taken over from ${takenFrom}`;
  return `${isRestored ? 'still acknowledged' : action} by ${author}${channelSuffix(actor)}${until}${comment === '' ? '' : ` (${comment})`}`;
}

const ACK_ENDS: Readonly<Record<AckEndCause, string>> = {
  'by hand': 'was withdrawn',
  escalated: 'ended because the alert was escalated',
  reassigned: 'ended because the alert was reassigned',
  expired: 'expired',
  'hold ended': 'ended',
  resolved: 'ended with the alert',
  suspended: `applies again if the alert returns within ${durationText(DIP_MS_MAX)}`,
};

export const unack = defineEvent(
  'unack',
  {
    ...ACK_FIELDS,
    cause: openEnum<AckEndCause>(),
    /** Present if the alert was held. The acknowledgement that began the hold may still stand. */
    isHeld: z.literal(true).optional(),
  },
  {
    ...ABOUT_ACK,
    label: ({ isHeld }) => (isHeld ? 'hold ended' : 'unacknowledged'),
    text: (event) => unackText(event) + otherActorSuffix(event),
    fromTransition: {
      unacknowledged: (
        { ack: { author, isHeld }, actor, cause, fingerprint, labels },
        position,
      ) => [
        {
          ...position,
          what: 'unack',
          fingerprint,
          labels,
          author,
          cause,
          actor,
          ...(isHeld && { isHeld }),
        },
      ],
    },
    fromCommand: {
      unack({ actor = null, alerts }, position) {
        const fields = { labels: [], author: '', cause: 'by hand', actor } as const;
        return alerts.map((fingerprint) => ({
          ...position,
          what: 'unack',
          fingerprint,
          ...fields,
        }));
      },
    },
  },
);

export function unackText({
  actor,
  author,
  cause,
  isHeld,
}: {
  readonly actor: Actor | null;
  readonly author: string;
  readonly cause: AckEndCause;
  readonly isHeld?: true | undefined;
}): string {
  const by = channelSuffix(actor) === '' ? '' : ` by ${actorText(actor)}`;
  if (isHeld) {
    const end = cause === 'expired' ? 'ended' : ACK_ENDS[cause];
    return `the hold under the acknowledgement of ${author} ${end}${by}`;
  }
  return `the acknowledgement${author === '' ? '' : ` of ${author}`} ${ACK_ENDS[cause]}${by}`;
}

/** A person has asked for the next escalation step of an alert. A `step` event follows when the leader takes the step. */
export const escalate = defineEvent('escalate', ACK_FIELDS, {
  ...ABOUT_ACK,
  label: () => 'next step requested',
  text: (event) => escalateText(event) + otherActorSuffix(event),
  fromTransition: {
    stepRequested: ({ actor, author, fingerprint, labels }, position) => [
      { ...position, what: 'escalate', fingerprint, labels, author, actor },
    ],
  },
  fromCommand: {
    escalate({ actor = null, alerts, author }, position) {
      const fields = { labels: [], author, actor };
      return alerts.map((fingerprint) => ({
        ...position,
        what: 'escalate',
        fingerprint,
        ...fields,
      }));
    },
  },
});

export function escalateText(event: {
  readonly author: string;
  readonly actor: Actor | null;
}): string {
  return `${event.author} asked for the next escalation step${channelSuffix(event.actor)}`;
}

/** A person has written a note on an alert. The comment of an `ack` event is a note too, and has no `noted` event. */
export const noted = defineEvent(
  'noted',
  { ...ACK_FIELDS, text: z.string() },
  {
    ...ABOUT_ACK,
    label: () => 'note',
    text: (event) => noteText(event) + otherActorSuffix(event),
    fromTransition: {
      noted: ({ kind: _kind, ...fields }, position) => [{ ...position, what: 'noted', ...fields }],
    },
    fromCommand: {
      note({ actor = null, alerts, author, text }, position) {
        const fields = { what: 'noted', labels: [], author, text, actor } as const;
        return alerts.map((fingerprint) => ({ ...position, ...fields, fingerprint }));
      },
    },
  },
);

export function noteText(event: { readonly author: string; readonly text: string }): string {
  return `${event.author} wrote: ${event.text}`;
}

/** `author` has given an alert to `policy` (`reassigned`), or that has ended and the alert's routes apply again (`rerouted`). */
export const reassigned = defineEvent(
  ['reassigned', 'rerouted'],
  {
    ...ACK_FIELDS,
    policy: z.string(),
    /** Only for `rerouted`: what is wrong with the policy. */
    cause: openEnum<ReassignmentEndCause>().optional(),
  },
  {
    ...ABOUT_ACK,
    label: ({ what }) => (what === 'reassigned' ? what : 'back to its routes'),
    text: (event) => reassignmentText(event) + otherActorSuffix(event),
    fromTransition: {
      reassigned: ({ kind, ...fields }, position) => [{ ...position, what: kind, ...fields }],
      reassignmentEnded: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'rerouted', ...fields },
      ],
    },
    fromCommand: {
      reassign({ actor = null, alerts, author, to }, position) {
        const fields = { what: 'reassigned', labels: [], author, policy: to, actor } as const;
        return alerts.map((fingerprint) => ({ ...position, ...fields, fingerprint }));
      },
    },
  },
);

const REASSIGNMENT_ENDS: Readonly<Record<ReassignmentEndCause, string>> = {
  deleted: 'was deleted',
  lowered: 'has only low urgency',
  unstaffed: 'has nobody on call',
};

export function reassignmentText({
  author,
  cause,
  policy,
}: {
  readonly author: string;
  readonly policy: string;
  readonly cause?: ReassignmentEndCause | undefined;
}): string {
  if (cause === undefined) return `${author} reassigned the alert to ${policy}`;
  return `the alert went back to its routes, because the policy ${policy} ${REASSIGNMENT_ENDS[cause]}`;
}

/**
 * A person has opened (`page`) or closed (`close`) a page by hand. `author` is always the person who opened the page.
 * If the state is unknown, `to` and `author` of a `close` are empty.
 */
export const page = defineEvent(
  ['page', 'close'],
  { ...ACK_FIELDS, to: z.string() },
  {
    ...ABOUT_ACK,
    label: ({ what }) => (what === 'page' ? 'paged' : 'page closed'),
    shortText: (event) => pageText(event) + namedActorSuffix(event.actor),
    text: (event) => pageText(event) + actorSuffix(event.actor ?? undefined),
    fromTransition: {
      pageOpened: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'page', ...fields },
      ],
      pageClosed: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'close', ...fields },
      ],
    },
    fromCommand: {
      page({ actor = null, author, labels, to }, position) {
        const fingerprint = fingerprintOf(labels);
        return [{ ...position, what: 'page', fingerprint, labels, to, author, actor }];
      },
      closePage: ({ actor = null, fingerprint }, position) => [
        { ...position, what: 'close', fingerprint, labels: [], to: '', author: '', actor },
      ],
    },
  },
);

export function pageText({
  author,
  to,
  what,
}: {
  readonly author: string;
  readonly to: string;
  readonly what: 'page' | 'close';
}): string {
  if (what === 'page') return `${author} paged ${to}`;
  return to === '' ? 'the page was closed' : `the page to ${to} was closed`;
}
