/**
 * The tables behind interactive integrations: the messages that a person can answer, the answers that were taken, and
 * the connections over which answers arrive.
 */

import type { Receipt } from '#commands/notifications/delivery.ts';
import type { TakeAnswer } from '#commands/on-call/acks.ts';
import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';
import type { Notification } from '../notifications.ts';

/**
 * A notification that was sent to an interactive integration, keyed by the id of the notification. Unlike a finished
 * row of `notifications`, it keeps its alerts, so that the message can be rendered again for an edit.
 */
export interface Message extends Pick<
  Notification,
  | 'group'
  | 'groupText'
  | 'groupLabels'
  | 'receiver'
  | 'integration'
  | 'reason'
  | 'decidedAt'
  | 'alerts'
  | 'firing'
  | 'resolved'
  | 'tries'
  | 'onCall'
> {
  /** A hash of the integration's destination. It finds the integration again after a reload has changed its key. */
  readonly destination: string;
  /** The copies that the service is known to have. There are several only after an attempt with an unknown outcome. */
  readonly copies: readonly MessageCopy[];
  /** Set once a key has been pressed during the call. A key proves that the call has reached a person. */
  readonly hasKey?: true;
  /** Set for a message to Pushover, which may ring until the leader stops it. Its row has no `alerts`. */
  readonly isSiren?: true;
  /** Set for a siren once a person has escalated one of its alerts. */
  readonly isEscalated?: true;
  /** When the row is next considered for removal, which is also the time of its timer in `foldTimers`. */
  readonly wakeAt: number;
}

export interface MessageCopy {
  readonly receipt: Receipt;
  /** Identifies the status that the last edit has put into the copy. Empty while the copy is as it was sent. */
  readonly shown: string;
}

export const MESSAGES = {
  ...keyed<Message>(),
  counted: 'with rows',
  section: section(
    'INTERACTIVE MESSAGES',
    ({ messages }: { readonly messages: Table<Message> }) => entries(messages),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'INTEGRATION', cell: ([, row]) => row.integration },
      { title: 'DECIDED', cell: ([, row], timeText) => timeText(row.decidedAt) },
      { title: 'ALERTS', cell: ([, row]) => String(row.firing.length) },
      { title: 'COPIES', cell: ([, row]) => String(row.copies.length) },
    ],
  ),
} as const;

/** An answer that the cluster has taken, keyed by a hash of its id at the service. The row stops a replay. */
export interface TakenAnswer extends Pick<TakeAnswer, 'refusal'> {
  readonly at: number;
}

export const ANSWERS = {
  ...keyed<TakenAnswer>(),
  counted: 'with rows',
  section: section(
    'ANSWERS',
    ({ answers }: { readonly answers: Table<TakenAnswer> }) => entries(answers),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'AT', cell: ([, { at }], timeText) => timeText(at) },
    ],
  ),
} as const;

/** A connection over which answers arrive, as the leader last saw it. Its key is the key of its first integration. */
export interface Connection {
  /** The number of integrations that share the connection. */
  readonly integrations: number;
  /** Why the connection is down, or null if it is up. */
  readonly problem: string | null;
  /** When the connection last went up or down. */
  readonly since: number;
}

export const CONNECTIONS = {
  ...keyed<Connection>(),
  counted: 'with rows',
  section: section(
    'CONNECTIONS FOR ANSWERS',
    ({ connections }: { readonly connections: Table<Connection> }) => entries(connections),
    [
      { title: 'INTEGRATION', cell: ([key]) => key },
      { title: 'SINCE', cell: ([, { since }], timeText) => timeText(since) },
      { title: 'PROBLEM', cell: ([, { problem }]) => problem ?? '' },
    ],
  ),
} as const;
