/**
 * Adapts each integration type of this build to the `Notifier` port.
 *
 * This is the only place that parses the stored settings of integrations. Once `close` has resolved, every attempt has
 * its result, and nothing more is sent. The notifiers of a shadow cluster never send or probe.
 */

import { KeptConnections } from '#base/http-client/kept-connections.ts';
import { endTokenRequests } from '#base/http-client/oauth2.ts';
import type { ReusableConnection } from '#base/http-client/reusable-connection.ts';
import { preloadSocksFor } from '#base/http-client/socks.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import type { Interactive } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type {
  AcceptedMessage,
  Delivery,
  DeliveryResult,
  MessageStatus,
  Notifier,
} from '#base/ports/notifier.ts';
import { TemplateError } from '#base/template/errors.ts';
import type { Config } from '#commands/config/config.ts';
import { BUNDLE } from '#commands/notifications/decisions.ts';
import { BodyMemory, PREVIEW_RESERVATION } from './body-memory.ts';
import { endedAlertsOf } from './ended-alerts.ts';
import { isOfHostedGraphite, withCurrentText, withUsersNames } from './hosted-graphite.ts';
import type { Integration, IntegrationContext, IntegrationSchema } from './integration.ts';
import { preparedTexts, type NotificationTexts } from './notification-texts.ts';
import { INTEGRATIONS } from './registry.ts';
import { withDigestAuthors } from './summary/digest.ts';
import { acknowledgedAlertsText, shiftReaderOf } from './summary/hand-over.ts';
import { remarksOf } from './summary/remarks.ts';
import { summaryOf, usesSummary } from './summary/summary.ts';
import { withBreaches, withSortedAlerts, withShiftPostscript } from './template-data.ts';
import { prepareTemplates } from './template-set.ts';

export interface NotifiersOptions extends Pick<IntegrationContext, 'version'> {
  /** True for a shadow cluster, which decides on notifications but sends none. */
  readonly isShadow?: boolean;
  /** Lowers the memory limit for notification bodies. See {@link BodyMemory}. */
  readonly bodyBytesMax?: number;
}
export type NotifiersModules = Pick<IntegrationContext, 'clock' | 'zones' | 'onOmitted'>;

export interface Notifiers {
  readonly byType: ReadonlyMap<string, Notifier>;
  /** Starts to load the packages that the integrations of these receivers need. */
  preload(receivers: Config['receivers']): void;
  /** Aborts all attempts in progress, and waits for their results. */
  close(): Promise<void>;
}

type Sending<Settings, Request> = (
  settings: Settings,
  request: Request,
  signal: Cancellation,
) => Promise<DeliveryResult>;

type Polling = (message: AcceptedMessage, signal: Cancellation) => Promise<MessageStatus>;

export function createNotifiers(
  { version, isShadow = false, bodyBytesMax }: NotifiersOptions,
  modules: NotifiersModules,
): Notifiers {
  const running = new Map<Canceller, Promise<unknown>>();
  let closed = false;
  const tracked = <T>(
    run: (signal: Cancellation) => Promise<T>,
    signal: Cancellation,
  ): Promise<T> => {
    const ends = new Canceller(signal);
    if (closed) ends.abort();
    const work = run(ends);
    running.set(ends, work);
    return work.finally(() => {
      ends.release();
      running.delete(ends);
    });
  };
  const tracking =
    <Request>(send: Sending<string, Request>): Sending<string, Request> =>
    (settings, request, signal) =>
      tracked((ends) => send(settings, request, ends), signal);
  const polling =
    (poll: Polling): Polling =>
    (message, signal) =>
      tracked((ends) => poll(message, ends), signal);
  const connections = new KeptConnections<ReusableConnection>(modules);
  const context = { version, ...modules, connections };
  const bodies = new BodyMemory(bodyBytesMax);
  const notifiers = INTEGRATIONS.map((each) => notifierOf(each, context, bodies));
  const all = isShadow ? notifiers.map(withholding) : notifiers;
  return {
    byType: new Map(
      all.map((notifier) => [
        notifier.type,
        {
          type: notifier.type,
          send: (delivery, signal) => tracked((ends) => notifier.send(delivery, ends), signal),
          probe: (settings, signal) => tracked((ends) => notifier.probe(settings, ends), signal),
          render: async (delivery) => (await notifier.render?.(delivery)) ?? null,
          ...(notifier.interactive && { interactive: notifier.interactive }),
          ...(notifier.poll && { poll: polling(notifier.poll.bind(notifier)) }),
          ...(notifier.siren && { siren: tracking(notifier.siren.bind(notifier)) }),
          ...(notifier.forward && { forward: tracking(notifier.forward.bind(notifier)) }),
          ...(notifier.post && { post: tracking(notifier.post.bind(notifier)) }),
        },
      ]),
    ),
    preload: (receivers) => {
      for (const { integrations } of receivers)
        for (const { settings } of integrations) preloadSocksFor(settings);
      for (const integration of INTEGRATIONS) {
        if (integration.preload === undefined) continue;
        const isUsed = receivers.some(({ integrations }) =>
          integrations.some(({ type }) => type === integration.schema.type),
        );
        // If the load fails, the attempt to send reports the error.
        if (isUsed) integration.preload().catch(() => undefined);
      }
    },
    close: async () => {
      closed = true;
      for (const ends of running.keys()) ends.abort();
      await Promise.all(running.values());
      endTokenRequests();
      connections.close();
    },
  };
}

/** Wraps an integration as a `Notifier`, which receives the settings as the JSON string that the log stores. */
export function notifierOf<Settings>(
  integration: Integration<Settings>,
  context: IntegrationContext,
  bodies = new BodyMemory(),
): Notifier {
  const { schema } = integration;
  const parsed = new ParsedSettings(schema);
  const parsing =
    <Request>(
      send: (
        ...all: [Settings, Request, IntegrationContext, Cancellation]
      ) => Promise<DeliveryResult>,
    ): Sending<string, Request> =>
    async (text, request, signal) => {
      const settings = parsed.of(text);
      if (settings === null)
        return rejectedResult(`its settings are not valid for the type ${schema.type}`);
      return send(settings.value, request, context, signal);
    };
  const prepareDelivery = async (decided: Delivery, settings: Settings): Promise<Delivery> => {
    const delivery = await inOrder(decided);
    if (integration.sendsStoredLabels?.(settings) === true) return delivery;
    const { config } = delivery;
    let { notification } = delivery;
    if (config !== undefined && notification.alerts.some(({ value }) => value !== null))
      notification = await runInSlices(withBreaches(delivery, config));
    if (notification.alerts.some(isOfHostedGraphite))
      notification = await runInSlices(withUsersNames(notification));
    return { ...delivery, notification };
  };
  const poll: Polling = async (message, signal) => {
    const settings = parsed.of(message.settings);
    const status = settings && (await integration.poll?.(message, settings.value, context, signal));
    return status ?? { status: 'unreadable', detail: 'this build cannot read its settings' };
  };
  return {
    type: schema.type,
    ...(integration.interactive && {
      interactive: withStoredSettings(integration.interactive(context), parsed),
    }),
    ...(integration.poll && { poll }),
    ...(integration.siren && { siren: parsing(integration.siren.bind(integration)) }),
    ...(integration.forward && { forward: parsing(integration.forward.bind(integration)) }),
    ...(integration.post && { post: parsing(integration.post.bind(integration)) }),
    send: async (decided, signal) => {
      const settings = parsed.of(decided.settings);
      if (settings === null)
        return rejectedResult(`its settings are not valid for the type ${schema.type}`);
      const delivery = await prepareDelivery(decided, settings.value);
      if (delivery.templates !== undefined) {
        await prepareTemplates(delivery.templates, context.clock);
      }
      const texts = await textsOf(schema.type, delivery, context);
      try {
        const result = await bodies.during(({ mayGrow }) => {
          const reservation = { mayGrow, omit: (count: number) => context.onOmitted?.(count) };
          return integration.send(
            delivery,
            settings.value,
            { reservation, texts, ...context },
            signal,
          );
        });
        return withFaults(withAdjustments(result, texts), texts);
      } catch (error) {
        // Reject without a retry, because another attempt would fail in the same way.
        if (error instanceof TemplateError)
          return rejectedResult(`cannot be rendered: ${error.message}`);
        throw error;
      }
    },
    render: async (decided) => {
      const settings = parsed.of(decided.settings);
      if (settings === null)
        throw new Error(`its settings are not valid for the type ${schema.type}`);
      if (integration.render === undefined) return null;
      const delivery = await prepareDelivery(decided, settings.value);
      await prepareTemplates(delivery.templates, context.clock);
      const attempt = {
        ...context,
        reservation: PREVIEW_RESERVATION,
        texts: await textsOf(schema.type, delivery, context),
      };
      return integration.render(delivery, settings.value, attempt);
    },
    probe: async (text, signal) => {
      const settings = parsed.of(text);
      return settings !== null && integration.probe(settings.value, context, signal);
    },
  };
}

/** Returns the renderers for a delivery to an integration of this type. */
async function textsOf(
  type: string,
  delivery: Delivery,
  context: IntegrationContext,
): Promise<NotificationTexts> {
  if (delivery.notification.onCall?.shift !== undefined) {
    const postscript = await runInSlices(acknowledgedAlertsText(delivery));
    const notification = withShiftPostscript(
      delivery.notification,
      postscript,
      shiftReaderOf(type, delivery),
    );
    return preparedTexts({ ...delivery, notification }, context);
  }
  const hasResolved = delivery.notification.resolved.length > 0;
  const ended = hasResolved ? await runInSlices(endedAlertsOf(delivery)) : undefined;
  const remarks = ended ? { ...remarksOf(delivery), ended } : remarksOf(delivery);
  // Alertmanager's texts would call an alert resolved although it has not recovered.
  const mustTellEnding = ended !== undefined && type !== 'webhook';
  if (
    !mustTellEnding &&
    !usesSummary(type, delivery.notification, delivery.state?.(), delivery.test)
  )
    return preparedTexts(remarks ? { ...delivery, remarks } : delivery, context);
  const notification = await runInSlices(withDigestAuthors(delivery));
  const summary = await runInSlices(summaryOf({ ...delivery, notification }));
  // A template file may redefine the default texts for one group. It could not name what the code of a bundle answers.
  const templates = delivery.notification.reason === BUNDLE ? undefined : delivery.templates;
  return preparedTexts({ ...delivery, notification, remarks, summary, templates }, context);
}

/** Wraps the way back from a service, so that it takes the settings as the JSON string that the log stores. */
function withStoredSettings<Settings>(
  interactive: Interactive<Settings>,
  parsed: ParsedSettings<Settings>,
): Interactive {
  const read = (text: string): Settings => {
    const settings = parsed.of(text);
    if (settings === null) throw new Error('this build cannot read its settings');
    return settings.value;
  };
  const { keys, ...others } = interactive;
  return {
    ...others,
    ...(keys && {
      keys: {
        read: async (text, request) => keys.read(read(text), request),
        say: (text, ...rest) =>
          keys.say(text === undefined ? text : parsed.of(text)?.value, ...rest),
      },
    }),
    connectionOf: async (text) => interactive.connectionOf(read(text)),
    recipientOf: async (text) => interactive.recipientOf?.(read(text)),
    listen: async (text, modules, signal) => interactive.listen(read(text), modules, signal),
    check: async (text, externalUrl, signal) =>
      (await interactive.check?.(read(text), externalUrl, signal)) ?? null,
    warning: async (text, signal) => (await interactive.warning?.(read(text), signal)) ?? null,
  };
}

async function inOrder(delivery: Delivery): Promise<Delivery> {
  if (delivery.notification.alerts.length <= 1) return delivery;
  return { ...delivery, notification: await runInSlices(withSortedAlerts(delivery.notification)) };
}

/**
 * Adds the first template error to the outcome's detail, to explain why the message differs from the configured one.
 */
function withFaults(result: DeliveryResult, { faults }: NotificationTexts): DeliveryResult {
  const [first] = faults;
  if (first === undefined) return result;
  const others = faults.length > 1 ? ` and ${faults.length - 1} more` : '';
  return { ...result, detail: `text replaced: ${first}${others}; ${result.detail}` };
}

function withAdjustments(result: DeliveryResult, texts: NotificationTexts): DeliveryResult {
  if (texts.adjustments.size === 0) return result;
  return { ...result, detail: `adjusted: ${[...texts.adjustments].join(', ')}; ${result.detail}` };
}

function rejectedResult(detail: string): DeliveryResult {
  return { result: 'rejected', status: 0, detail };
}

/** Parsed settings, or null if this build cannot read them. */
type Parsed<Settings> = { readonly value: Settings } | null;

/** The capacity of the cache of parsed settings, for each type. A full cache is cleared. */
const PARSED_MAX = 1_024;

/** Caches the parsed settings of one integration type, by their JSON string. */
class ParsedSettings<Settings> {
  readonly #schema: IntegrationSchema<Settings>;
  readonly #known = new Map<string, Parsed<Settings>>();

  constructor(schema: IntegrationSchema<Settings>) {
    this.#schema = schema;
  }

  of(text: string): Parsed<Settings> {
    const known = this.#known.get(text);
    if (known !== undefined) return known;
    if (this.#known.size >= PARSED_MAX) this.#known.clear();
    const parsed = this.#parse(text);
    this.#known.set(text, parsed);
    return parsed;
  }

  #parse(text: string): Parsed<Settings> {
    try {
      return { value: this.#schema.stored.parse(JSON.parse(withCurrentText(text))) };
    } catch {
      return null;
    }
  }
}

/** A shadow's result counts as delivered, so that its next decision is the same as if it had really notified. */
const WITHHELD: DeliveryResult = {
  result: 'delivered',
  status: 0,
  detail: 'withheld: this is a shadow, which sends no notifications',
};

const NOT_CONFIRMED: DeliveryResult = {
  result: 'retry',
  status: 0,
  detail: 'leadership was not confirmed',
};

function withholding(notifier: Notifier): Notifier {
  return {
    type: notifier.type,
    render: async (delivery) => (await notifier.render?.(delivery)) ?? null,
    probe: () => Promise.resolve(true),
    // A node in shadow mode also confirms leadership, so that a deposed leader records no delivery.
    send: async ({ confirm }) => ((await confirm()).isFresh() ? WITHHELD : NOT_CONFIRMED),
  };
}
