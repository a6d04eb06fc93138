/**
 * The interface of an integration type: its schema, how its receiver handles duplicates, and how to send. `registry.ts`
 * lists all types.
 */

import type { z } from 'zod';
import type { KeptConnections } from '#base/http-client/kept-connections.ts';
import type { ReusableConnection } from '#base/http-client/reusable-connection.ts';
import type { Parsed } from '#base/lib/parsed.ts';
import type { InForm } from '#base/lib/text/form-messages.ts';
import type { Interactive } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Hint } from '#base/ports/forms.ts';
import type {
  AcceptedMessage,
  Delivery,
  DeliveryResult,
  Forwarding,
  MessageStatus,
  Posting,
  RenderedMessage,
  SirenRequest,
  SirenResult,
} from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import type { Zones } from '#base/template/values.ts';
import type { ChannelType } from '#commands/config/channel-traits.ts';
import type { BodyReservation } from './body-memory.ts';
import type { NotificationTexts } from './notification-texts.ts';

/** One item of `<type>_configs`, as the schema reads it from a file. */
export interface ReadIntegration<Settings> {
  /** The value of `send_resolved`, or undefined if the file omits it. */
  readonly sendResolved: boolean | undefined;
  /**
   * Returns the settings to store in the log, with all defaults and the values inherited from `global`. Returns an
   * error if a required key is set in neither the item nor `global`.
   */
  readonly settings: (global: GlobalSettings) => Parsed<Settings>;
}

export interface SettingsWarning {
  readonly message: string;
  readonly hint: string;
  readonly inForm?: InForm;
}

/** The settings of one type, in the file and as they are stored. */
export interface IntegrationSchema<Settings> {
  /** The name of the type, such as `webhook` for `webhook_configs`. The log stores it, so it must never change. */
  readonly type: ChannelType;
  /** The default of `send_resolved`, as in Alertmanager. */
  readonly sendResolved: boolean;
  /** The values of the keys that an item omits. Forms show them as placeholders. */
  readonly defaults?: Readonly<Record<string, unknown>>;
  /** The wording of the form, for the keys that a user must fill in. The form folds the other keys away. */
  readonly hints: Readonly<Record<string, Hint>>;
  /** The keys whose strings are not templates. `http_config` never contains templates, and is not listed. */
  readonly plainKeys: readonly string[];
  /** Returns a warning about valid settings, for example that their service is being shut down, or null. */
  warning?(settings: Settings): SettingsWarning | null;
  /** Reads one item of `<type>_configs`. */
  readonly item: z.ZodType<ReadIntegration<Settings>>;
  /** Reads the settings from the log, whether this build or an earlier or later build stored them. */
  readonly stored: z.ZodType<Settings>;
}

/**
 * How a receiver handles a duplicate notification, which can occur after an attempt with an unknown outcome.
 *
 * - `freely`: the receiver merges notifications about the same group, as PagerDuty does by `dedup_key`.
 * - `same-id`: every attempt carries the same id, by which the receiver can recognise a duplicate.
 * - `marked`: the receiver shows the duplicate, so the notification itself says that it may be one.
 */
export type Repeatability = 'freely' | 'same-id' | 'marked';

/** What the process provides to every integration. */
export interface IntegrationContext {
  /** The version of this build, for the User-Agent. */
  readonly version: string;
  readonly clock: Clock;
  /** The time zones that templates use. */
  readonly zones: Zones;
  /** The pool of idle connections. Without it, each notification opens a new connection. */
  readonly connections?: KeptConnections<ReusableConnection>;
  /** Called with the number of alerts that did not fit in a body. */
  readonly onOmitted?: (count: number) => void;
}

/** What an integration is given for one attempt. */
export interface AttemptContext extends IntegrationContext {
  readonly texts: NotificationTexts;
  readonly reservation: BodyReservation;
}

/** Sends the notifications of one type. */
export interface Integration<Settings> {
  readonly schema: IntegrationSchema<Settings>;
  readonly repeatability: Repeatability;
  /**
   * Whether a program reads the labels of the notification. If so, they are sent as stored, so that they match silences
   * and the API. Otherwise internal series names are replaced with the user's names.
   */
  sendsStoredLabels?(settings: Settings): boolean;
  /** Returns the way back from the service. Pushover has `siren` instead, because it needs no connection. */
  interactive?(context: IntegrationContext): Interactive<Settings>;
  /** Loads the packages that only this type needs, so that its first notification does not wait for them. */
  preload?(): Promise<unknown>;
  /**
   * Makes one attempt to send. Rejects only with a `TemplateError` from `texts.exact`; every other failure is a result.
   *
   * It must call `delivery.confirm` after connecting, and may write the first byte only while that confirmation is
   * fresh (ADR 15).
   */
  send(
    delivery: Delivery,
    settings: Settings,
    context: AttemptContext,
    signal: Cancellation,
  ): Promise<DeliveryResult>;
  /** Resolves to whether a connection to the receiver can be opened. Sends no request, and never rejects. */
  probe(settings: Settings, context: IntegrationContext, signal: Cancellation): Promise<boolean>;
  /** Returns what `send` would send, with secrets redacted, for a preview. */
  render?(
    delivery: Delivery,
    settings: Settings,
    context: AttemptContext,
  ): Promise<readonly RenderedMessage[]>;
  /** See `poll` of the `Notifier` port. Never rejects. */
  poll?(
    message: AcceptedMessage,
    settings: Settings,
    context: IntegrationContext,
    signal: Cancellation,
  ): Promise<MessageStatus>;
  /** See `siren` of the `Notifier` port. Never rejects. */
  siren?(
    settings: Settings,
    request: SirenRequest,
    context: IntegrationContext,
    signal: Cancellation,
  ): Promise<SirenResult>;
  /** See `forward` and `post` of the `Notifier` port. Neither rejects. */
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
