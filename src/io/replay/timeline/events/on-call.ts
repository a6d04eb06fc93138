/** The timeline events of on-call: acknowledgements, requests for the next step, notes, reassignments, and pages by hand. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import { fingerprint as fingerprintOf, labelValue, type Labels } from '#commands/labels.ts';
import { noteStatementOf, statementOf } from '#commands/on-call/acks.ts';
import type { AddLateNote, WithdrawNote } from '#commands/on-call/amendments.ts';
import { NOTE_STATEMENT, STATEMENT } from '#service/api/acks.ts';
import { alertName } from '#service/queries/wording/names.ts';
import {
  ackEndSentence,
  ackSentence,
  actionSentence,
  bySuffix,
  noteWords,
  pageSentence,
  reassignedSentence,
  worded,
  type Authored,
} from '#service/queries/wording/sentences.ts';
import { get } from '#state/store/table.ts';
import type { AckEndCause, CatchAllCause, ReassignmentEndCause } from '#state/transitions.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { actorField, labelsField, openEnum, timeField } from '../event-fields.ts';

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

export const ack = defineEvent(
  'ack',
  {
    ...ACK_FIELDS,
    ...STATEMENT,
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
    lineKind: 'acknowledged',
    // A hold and a return only repeat the comment of an earlier event.
    sentence: (event, context) =>
      worded(ackSentence(event, timeText, context), {
        note: event.isHeld || event.isRestored ? '' : event.comment,
      }),
    fromTransition: {
      acknowledged({ ack, actor, fingerprint, isRestored, labels }, position) {
        const { expiresAt, isHeld, takenFrom } = ack;
        const fields = { fingerprint, labels, ...statementOf(ack), expiresAt, actor };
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
      ack(command, position) {
        const { actor = null, alerts, durationMs } = command;
        const expiresAt = durationMs === null ? 0 : position.at + durationMs;
        const fields = { labels: [], ...statementOf(command), expiresAt, actor };
        return alerts.map((fingerprint) => ({ ...position, what: 'ack', fingerprint, ...fields }));
      },
    },
  },
);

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
    lineKind: 'acknowledged',
    sentence: (event) => ({
      ...worded(ackEndSentence(event)),
      // For the other causes, another event says what has happened.
      isDetail: !['by hand', 'expired', 'hold ended'].includes(event.cause),
    }),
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

/** A person has asked for the next escalation step of an alert. A `step` event follows when the leader takes the step. */
export const escalate = defineEvent('escalate', ACK_FIELDS, {
  ...ABOUT_ACK,
  label: () => 'next step requested',
  lineKind: 'escalation',
  sentence: (event) => worded(actionSentence(event, 'asked for the next escalation step')),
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

/** A person has written a note on an alert. The comment of an `ack` event is a note too, and has no `noted` event. */
export const noted = defineEvent(
  'noted',
  {
    ...ACK_FIELDS,
    ...NOTE_STATEMENT,
    /** The times of the incident. They are present if the alert had resolved before the note. */
    incidentStartedAt: timeField.optional(),
    incidentEndedAt: timeField.optional(),
    /** Present if only the history has the note. The alert may have fired again since that incident. */
    isLate: z.literal(true).optional(),
  },
  {
    ...ABOUT_ACK,
    label: () => 'note',
    lineKind: 'note',
    sentence: noteWords,
    fromTransition: {
      noted: ({ kind: _kind, ...fields }, position) => [{ ...position, what: 'noted', ...fields }],
      lateNote: (command, position) => [
        { ...position, what: 'noted', ...amendmentFields(command), isLate: true },
      ],
    },
    alwaysEmittedBy: { lateNote: (command) => [command] },
    fromCommand: {
      note(command, position) {
        const { actor = null, alerts } = command;
        const fields = { what: 'noted', labels: [], ...noteStatementOf(command), actor } as const;
        return alerts.map((fingerprint) => ({ ...position, ...fields, fingerprint }));
      },
    },
  },
);

/** `author` has withdrawn a note. The event has only a hash of the note's text, so that no view shows that text again. */
export const withdrawn = defineEvent(
  'withdrawn',
  {
    ...ACK_FIELDS,
    incidentStartedAt: timeField,
    incidentEndedAt: timeField,
    writtenAt: timeField,
    writtenBy: z.string(),
    writtenOn: z.string(),
    textHash: z.string(),
  },
  {
    ...ABOUT_ACK,
    label: () => 'note withdrawn',
    sentence: (event) => worded(actionSentence(event, `withdrew a note of ${event.writtenBy}`)),
    fromTransition: {
      withdrawNote(command, position) {
        const { text, ...fields } = amendmentFields(command);
        return [{ ...position, what: 'withdrawn', ...fields, textHash: fingerprintOf([text]) }];
      },
    },
    alwaysEmittedBy: { withdrawNote: (command) => [command] },
  },
);

function amendmentFields<Amendment extends AddLateNote | WithdrawNote>({
  kind: _kind,
  actor,
  ...fields
}: Amendment) {
  const { labels } = fields as Pick<AddLateNote, 'labels'>;
  return { fingerprint: fingerprintOf(labels), ...fields, actor: actor ?? null };
}

/** Why a reassignment has ended, or why an alert has joined or left a catch-all. */
type RerouteCause = ReassignmentEndCause | CatchAllCause;

export function joinsCatchAll(cause: RerouteCause | undefined): boolean {
  return cause === 'team-unreachable' || cause === 'team-unanswered';
}

/**
 * `author` has given an alert to `policy` (`reassigned`), or that has ended and the alert's routes apply again (`rerouted`).
 * An alert that joins or leaves a catch-all is `rerouted` too. `policy` is then the catch-all's policy, and `author` is empty.
 */
export const reassigned = defineEvent(
  ['reassigned', 'rerouted'],
  {
    ...ACK_FIELDS,
    policy: z.string(),
    /** Only for `rerouted`: why the alert has changed its policies. */
    cause: openEnum<RerouteCause>().optional(),
  },
  {
    ...ABOUT_ACK,
    label: ({ cause, what }) => {
      if (joinsCatchAll(cause)) return 'to the catch-all';
      return what === 'reassigned' ? what : 'back to its routes';
    },
    lineKind: 'escalation',
    sentence: (event, { name }) => worded(reassignmentText(event, name)),
    fromTransition: {
      reassigned: ({ kind, ...fields }, position) => [{ ...position, what: kind, ...fields }],
      reassignmentEnded: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'rerouted', ...fields },
      ],
      catchAllChanged: ({ cause, kind: _kind, ...fields }, position) => [
        { ...position, what: 'rerouted', ...fields, author: '', actor: null, cause },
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
  unstaffed: 'has nobody on call who can be reached',
  unanswered: 'got no acknowledgement in its first round',
};

function reassignmentText(
  event: Authored & { readonly policy: string; readonly cause?: RerouteCause | undefined },
  name = 'it',
): string {
  const { cause, policy } = event;
  if (cause === undefined) return reassignedSentence(event, policy, name);
  const catchAll = policy === '' ? 'the catch-all' : `the catch-all's policy ${policy}`;
  const joined = `it went to ${catchAll} too, because`;
  if (cause === 'team-unreachable') return `${joined} its team could not be reached`;
  if (cause === 'team-unanswered') return `${joined} nobody had acknowledged it in the first round`;
  if (cause === 'held-with-catch-all')
    return `${joined} its hold began with an alert that had gone there`;
  if (cause === 'team-reachable')
    return `it left ${catchAll}, because its acknowledgement had run out, and its team could wake somebody`;
  return `it went back to its routes, because the policy ${policy} ${REASSIGNMENT_ENDS[cause]}`;
}

/**
 * A person has opened (`page`) or closed (`close`) a page by hand. `author` is always the person who opened the page.
 * If the state is unknown, `to` and `author` of a `close` are empty.
 */
export const page = defineEvent(
  ['page', 'close'],
  {
    ...ACK_FIELDS,
    to: z.string(),
    /** For `page`: the text of the page. A journal of release 0.5.0 lacks it. */
    summary: z.string().optional(),
  },
  {
    ...ABOUT_ACK,
    label: ({ what }) => (what === 'page' ? 'paged' : 'page closed'),
    lineKind: 'escalation',
    sentence(event) {
      if (event.what === 'page') return worded(pageSentence(event));
      const by = event.actor?.kind === 'address' ? '' : bySuffix(event.actor);
      return worded(`the page${event.to && ` to ${event.to}`} was closed${by}`);
    },
    fromTransition: {
      pageOpened({ kind: _kind, ...fields }, position, { after }) {
        const alert = after && get(after.alerts, fields.fingerprint);
        const summary = labelValue(alert?.annotations ?? [], 'summary');
        return [{ ...position, what: 'page', ...fields, summary }];
      },
      pageClosed: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'close', ...fields },
      ],
    },
    fromCommand: {
      page({ actor = null, author, labels, summary, to }, position) {
        const fingerprint = fingerprintOf(labels);
        return [{ ...position, what: 'page', fingerprint, labels, to, author, actor, summary }];
      },
      closePage: ({ actor = null, fingerprint }, position) => [
        { ...position, what: 'close', fingerprint, labels: [], to: '', author: '', actor },
      ],
    },
  },
);
