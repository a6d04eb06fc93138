/** The ports between the node and the senders of notifications. */

import type { HandOver } from '../../projections/shards/hand-over.ts';
import type { TemplateFile } from '../../commands/config.ts';
import type { Labels } from '../../commands/labels.ts';
import type { Receipt } from '../../commands/delivery.ts';
import type { Notification, NotifiedAlert } from '../../projections/state.ts';
import type { Cancellation } from './cancellation.ts';

/** The confirmation by a quorum that this process leads. */
export interface Confirmation {
  /**
   * Whether it is still valid: after a process was suspended, another one may lead. Check it in the
   * turn of the event loop that writes the first byte, and again before each later write.
   */
  isFresh(): boolean;
}

/** One attempt to notify one integration, passed to its notifier. */
export interface Delivery {
  readonly id: string;
  readonly notification: Notification;
  /** The number of this attempt, from 1. */
  readonly try: number;
  /** The same for all attempts and nodes: `<cluster id>/<notification id>`. */
  readonly idempotencyKey: string;
  /**
   * The receipt that the integration returned when it last notified this group, so that it can update that
   * message; undefined without one, and for a group that fires again after its end was notified.
   */
  readonly receipt?: Receipt | undefined;
  /**
   * Milliseconds since the last attempt of unknown outcome for this group and integration ended, at
   * least; undefined if there was none since the last delivery.
   */
  readonly uncertainForMs?: number | undefined;
  /** JSON of the integration's own settings. */
  readonly settings: string;
  readonly externalUrl: string;
  /** The name under which this cluster forwards alerts; only for tests of a receiver and previews. */
  readonly sender?: string | undefined;
  /** The link that acknowledges its alerts; undefined for a message without one. It is a secret. */
  readonly ackUrl?: string | undefined;
  /** The template files of the applied configuration; one object for each configuration. */
  readonly templates?: readonly TemplateFile[] | undefined;
  /** The labels of its route, as templates. */
  readonly routeLabels?: Labels;
  /** The names of the route labels that a definition of the API sets. They cannot call the template files. */
  readonly definedLabels?: readonly string[];
  /**
   * Asks a quorum whether this process leads. A sender asks when it is connected, and writes the first
   * byte only while the confirmation is fresh; otherwise its result is `retry`.
   */
  readonly confirm: () => Promise<Confirmation>;
}

export interface DeliveryResult {
  /** `accepted`: a service has queued the message; {@link Notifier.poll} tells whether it reached somebody. */
  readonly result: 'delivered' | 'retry' | 'rejected' | 'unknown' | 'accepted';
  /** HTTP status or the like; 0 without an answer. */
  readonly status: number;
  readonly detail: string;
  /** Whether the node connected to the receiver; left out when this attempt does not show it. */
  readonly connected?: boolean;
  /**
   * With `retry`: the pause that the receiver requests, in milliseconds, limited to
   * `LIMITS.retryAfterMs`.
   */
  readonly retryAfterMs?: number | undefined;
  /**
   * With `delivered`: the id of the message at the receiver. It replaces the previous one; an
   * integration that updates one message returns its receipt each time. With `accepted`: the id to poll.
   */
  readonly receipt?: Receipt | undefined;
  /**
   * With `rejected`, when forwarding: the alerts themselves are the cause, so another URL or a later try would not help.
   * With `invalid` the target has kept the valid alerts of the request; with `all` it may have kept none.
   */
  readonly refusedAlerts?: 'invalid' | 'all';
}

/** A message that a service has accepted. */
export interface AcceptedMessage {
  /** The key of its integration. */
  readonly integration: string;
  /** JSON of the integration's own settings. */
  readonly settings: string;
  readonly receipt: Receipt;
}

/** What a service says of a message that it has accepted. */
export interface MessageStatus {
  /** `pending`: the message is on its way. `unreadable`: the service gave no status. */
  readonly status: 'delivered' | 'undelivered' | 'pending' | 'unreadable';
  readonly detail: string;
  /** The pause that the service requests before the next poll, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
}

export interface ForwardedAlert extends NotifiedAlert {
  /** How long the target keeps it firing without a refresh. */
  readonly livesMs: number;
  /** The time that another shard needs to raise it anew; undefined if it cannot move. */
  readonly waitMs?: number | undefined;
  /** The severities of the higher levels of its check. */
  readonly higher?: readonly string[] | undefined;
  readonly handOver?: HandOver | undefined;
}

/** Alerts for another alerter. */
export interface Forwarding extends Pick<Delivery, 'confirm' | 'externalUrl'> {
  readonly alerts: readonly ForwardedAlert[];
  readonly sender: string;
  readonly clusterId: string;
}

/** JSON for another alerter. */
export interface Posting extends Pick<Delivery, 'confirm'> {
  /** Below its base URL. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Made for each URL that is tried. */
  readonly body: () => Uint8Array;
  /** Gets the body of the answer that accepts it. */
  readonly onAnswer?: (text: string) => void;
}

/** A sender of one integration type. Never rejects: a fault is a result. */
export interface Notifier {
  readonly type: string;
  send(delivery: Delivery, signal: Cancellation): Promise<DeliveryResult>;
  /**
   * Whether this process can connect to the receiver of these settings: as for a notification,
   * including TLS, but without a request. Never rejects.
   */
  probe(settings: string, signal: Cancellation): Promise<boolean>;
  /**
   * The messages of a delivery as they would be sent, for display and without secrets. Null when
   * they depend on an answer of the receiver. Rejects with an error whose message states why they
   * cannot be sent.
   */
  render?(delivery: Delivery): Promise<readonly RenderedMessage[] | null>;
  /** Asks for the status of a message. Only for a type whose result can be `accepted`. Never rejects. */
  poll?(message: AcceptedMessage, signal: Cancellation): Promise<MessageStatus>;
  /** Only `forward` has these two. Each sends to the first URL of the settings that takes it. */
  forward?(settings: string, alerts: Forwarding, signal: Cancellation): Promise<DeliveryResult>;
  post?(settings: string, posting: Posting, signal: Cancellation): Promise<DeliveryResult>;
}

/** One message as the receiver gets it. */
export interface RenderedMessage {
  /** The host, or the addresses. */
  readonly to: string;
  /** The body of the request; a long one is cut. */
  readonly text: string;
  readonly readable: ReadableMessage;
}

/** What the reader of a message sees. */
export interface ReadableMessage {
  /** Empty where the service has none. */
  readonly title: string;
  readonly text: string;
}
