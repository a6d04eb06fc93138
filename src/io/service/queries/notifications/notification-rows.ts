/**
 * Notifications as Tocsin's own API shows them: receiver, reason and result.
 */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { Notification, NotificationStatus, State } from '#state/state.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { labelsObject } from '#views/views.ts';
import { NOTIFICATION_STATUSES, type NotificationAnswer } from '../../api/notifications.ts';
import { endingsOf } from '../wording/endings.ts';

export function isStatus(text: string): text is NotificationStatus {
  return NOTIFICATION_STATUSES.some((status) => status === text);
}

export const STATUS_WORDS = NOTIFICATION_STATUSES.join(', ');

export interface NotificationQuery {
  /** The statuses to select. An empty list selects all. */
  readonly statuses: readonly NotificationStatus[];
  /** The key of an integration; undefined selects all. */
  readonly integration: string | undefined;
  /** The name of a receiver or person; undefined selects all. */
  readonly receiver?: string | undefined;
  readonly countMax: number;
}

/** Returns the selected notifications, newest first. */
export function* notificationRows(
  state: State,
  { countMax, integration, receiver, statuses }: NotificationQuery,
): Interruptible<readonly NotificationAnswer[]> {
  const isWanted = (row: Notification): boolean =>
    (statuses.length === 0 || statuses.includes(row.status)) &&
    (receiver === undefined || receiver === row.receiver) &&
    (integration === undefined || integration === row.integration);
  const wanted: (readonly [id: string, row: Notification])[] = [];
  for (const entry of entries(state.notifications)) {
    if (isWanted(entry[1])) wanted.push(entry);
    yield;
  }
  const latest = yield* sortInterruptibly(wanted, ([a], [b]) => byDecision(b, a));
  const answers: NotificationAnswer[] = [];
  for (const [id, row] of latest.slice(0, countMax)) {
    answers.push(notificationJson(state, id, row));
    yield;
  }
  return answers;
}

export function notificationJson(state: State, id: string, row: Notification): NotificationAnswer {
  const endings = endingsOf(state, row);
  return {
    id,
    status: row.status,
    reason: row.reason,
    receiver: row.receiver,
    integration: row.integration,
    group: row.groupText,
    groupLabels: labelsObject(row.groupLabels),
    firing: row.firing,
    resolved: row.resolved,
    ...(endings && { endings }),
    index: indexOf(id),
    decidedAt: timeOrNull(row.decidedAt),
    tries: row.tries,
    uncertain: row.uncertain,
    node: row.node,
    lastResult: row.lastResult,
    lastAt: timeOrNull(row.lastAt),
    nextTryAt: row.status === 'owed' ? timeOrNull(row.wakeAt) : null,
    attempts: (row.attempts ?? []).map(({ startedAt, ...each }) => ({
      startedAt: timeOrNull(startedAt),
      ...each,
    })),
    ...(row.onCall && { onCall: withoutAuthors(row.onCall) }),
    ...(row.waitsUntil !== undefined && { waitsUntil: timeOrNull(row.waitsUntil) }),
    ...(row.bundle !== undefined && { bundle: row.bundle }),
    ...(row.carries && { carries: row.carries.length, unnamed: row.unnamed ?? [] }),
  };
}

/**
 * Leaves out who acknowledged, and which alerts are held. The fold removes these fields when a notification becomes
 * final, and the answer must not change when it does.
 */
function withoutAuthors(
  onCall: NonNullable<Notification['onCall']>,
): NonNullable<NotificationAnswer['onCall']> {
  const {
    acknowledged: _acknowledged,
    bundle: _bundle,
    held: _held,
    heldUntil,
    isQuiet,
    ...context
  } = onCall;
  return {
    ...context,
    ...(heldUntil !== undefined && { heldUntil: new Date(heldUntil).toISOString() }),
    ...(isQuiet && { urgency: 'low' }),
  };
}

/** Compares notification ids, which have the form `<log index>.<position>`. The oldest decision sorts first. */
export function byDecision(a: string, b: string): number {
  return indexOf(a) - indexOf(b) || positionOf(a) - positionOf(b);
}

function indexOf(id: string): number {
  return Number(id.split('.')[0]);
}

/** Returns the position of a notification within its log entry. A notification id is `<log index>.<position>`. */
export function positionOf(id: string): number {
  return Number(id.split('.')[1]);
}
