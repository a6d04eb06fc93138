/**
 * What an integration is: its schema, what may be repeated, and how to send. `registry.ts` lists
 * all of them.
 */

import type { z } from 'zod';
import type { Cancellation } from '../ports/cancellation.ts';
import type { GlobalSettings } from '../schema/global.ts';
import type { Parsed } from '../lib/parsed.ts';
import type { KeptConnections } from '../http-client/kept-connections.ts';
import type { Line } from '../http-client/line.ts';
import type {
  AcceptedMessage,
  Delivery,
  DeliveryResult,
  Forwarding,
  MessageStatus,
  Posting,
  RenderedMessage,
} from '../ports/notifier.ts';
import type { Clock } from '../ports/system.ts';
import type { Zones } from '../template/values.ts';
import type { BodyReservation } from './body-memory.ts';
import type { NotificationTexts } from './notification-texts.ts';

/** One item of `<type>_configs`, as the schema reads it from a file. */
export interface ReadIntegration<Settings> {
  /** Undefined when the file does not have it. */
  readonly sendResolved: boolean | undefined;
  /**
   * What the configuration command stores, with all defaults, as JSON with sorted keys; or why it is
   * refused, because neither the item nor `global` has what is needed.
   */
  readonly settings: (global: GlobalSettings) => Parsed<Settings>;
}

export interface SettingsWarning {
  readonly message: string;
  readonly hint: string;
}

/** The settings of one type, in the file and as they are stored. */
export interface IntegrationSchema<Settings> {
  /** `webhook` for `webhook_configs`. The log has this name: it is permanent. */
  readonly type: string;
  /** `send_resolved` of an item that does not have it, as in Alertmanager. */
  readonly sendResolved: boolean;
  /** Keys whose texts are no templates, beside `http_config`. */
  readonly plainKeys: readonly string[];
  /** A warning about settings that are valid, for example because their service is being shut down; or null. */
  warning?(settings: Settings): SettingsWarning | null;
  /** Reads one item of `<type>_configs`. */
  readonly item: z.ZodType<ReadIntegration<Settings>>;
  /** Reads what this build, or one before or after it, has stored. */
  readonly stored: z.ZodType<Settings>;
}

/**
 * What a receiver does with a repeated notification, which is possible after an attempt with an
 * unknown outcome.
 *
 * - `freely`: the receiver merges it by what it is about, such as PagerDuty by its `dedup_key`.
 * - `same-id`: every attempt carries the same id, by which the receiver can recognise it.
 * - `marked`: the receiver shows it again, so that the notification itself says that it may be a
 *   duplicate.
 */
export type Repeatability = 'freely' | 'same-id' | 'marked';

/** What each integration is given by the process. */
export interface IntegrationContext {
  /** The version of this build, for the User-Agent. */
  readonly version: string;
  readonly clock: Clock;
  /** For the times in templates. */
  readonly zones: Zones;
  /** Where connections wait for the next notification; without it each has one of its own. */
  readonly connections?: KeptConnections<Line>;
  /** Called with the number of alerts that did not fit in a body. */
  readonly onOmitted?: (count: number) => void;
}

/** What an integration is given for one attempt. */
export interface AttemptContext extends IntegrationContext {
  readonly texts: NotificationTexts;
  readonly room: BodyReservation;
}

/** Sends the notifications of one type. */
export interface Integration<Settings> {
  readonly schema: IntegrationSchema<Settings>;
  readonly repeatability: Repeatability;
  /** Whether a program reads the labels, which must then be the labels that silences and the API have. */
  sendsStoredLabels?(settings: Settings): boolean;
  /** Loads the packages that only this type needs, so that its first notification does not wait for them. */
  preload?(): Promise<unknown>;
  /**
   * One attempt. Rejects with a `TemplateError` of `texts.exact` alone: any other fault is a result. It
   * calls `delivery.confirm` after it has connected, and writes the first byte only while the
   * confirmation is fresh (ADR 15).
   */
  send(
    delivery: Delivery,
    settings: Settings,
    context: AttemptContext,
    signal: Cancellation,
  ): Promise<DeliveryResult>;
  /** Whether a connection to the receiver can be made, without a request. Never rejects. */
  probe(settings: Settings, context: IntegrationContext, signal: Cancellation): Promise<boolean>;
  /** What `send` would send, without secrets. */
  render?(
    delivery: Delivery,
    settings: Settings,
    context: AttemptContext,
  ): Promise<readonly RenderedMessage[]>;
  /** See the port. Never rejects. */
  poll?(
    message: AcceptedMessage,
    settings: Settings,
    context: IntegrationContext,
    signal: Cancellation,
  ): Promise<MessageStatus>;
  /** See the port. Neither rejects. */
  forward?(
    settings: Settings,
    alerts: Forwarding,
    context: IntegrationContext,
    signal: Cancellation,
  ): Promise<DeliveryResult>;
  post?(
    settings: Settings,
    posting: Posting,
    context: IntegrationContext,
    signal: Cancellation,
  ): Promise<DeliveryResult>;
}
