/**
 * The `forward` integration, which pushes alerts over API v2 to another Tocsin or to Alertmanager.
 *
 * The leader's forwarder decides which alerts to push and when, and calls `forward`. `send` and `render` are used only
 * for test notifications and previews.
 */

import { runInSlices } from '#base/lib/long-work.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Delivery, DeliveryResult, Forwarding } from '#base/ports/notifier.ts';
import { senderName } from '#commands/input/senders.ts';
import { LEASE_MS_MAX } from '#fold/alerting/notifications/forwards.ts';
import { get } from '#state/store/table.ts';
import { canConnect } from '../http-integration.ts';
import type { Integration, IntegrationContext } from '../integration.ts';
import { alertsInWords, renderedMessage } from '../readable-message.ts';
import { batchesOf, bodyOf } from './bodies.ts';
import { postToFirst, urlBelow } from './post.ts';
import { replacementsOf } from './refused-batch.ts';
import { forwardSchema, type ForwardSettings } from './schema.ts';

const PATH = 'api/v2/alerts';

export const forward: Integration<ForwardSettings> = {
  schema: forwardSchema,
  repeatability: 'freely',
  forward: push,
  post: postToFirst,
  send: (delivery, settings, context, signal) =>
    push(settings, forwardingOf(delivery), context, signal),
  render: async (delivery, { urls }, { clock, texts }) => {
    const url = urlBelow(urls[0] as string, PATH);
    const batches = await runInSlices(batchesOf(forwardingOf(delivery)));
    // No secrets need redacting: the body does not contain the URL, and the URL's path is not secret.
    return batches.map((batch) =>
      renderedMessage({ body: bodyOf(batch, clock.now()), url }, [], () => alertsInWords(texts)),
    );
  },
  probe: async (settings, context, signal) => {
    const reached = settings.urls.map(async (url) => {
      if (!(await canConnect(new URL(url), settings, context, signal))) throw new Error(PATH);
    });
    return Promise.any(reached).then(
      () => true,
      () => false,
    );
  },
};

async function push(
  settings: ForwardSettings,
  forwarding: Forwarding,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  let result: DeliveryResult = { result: 'delivered', status: 0, detail: 'nothing to send' };
  const { confirm } = forwarding;
  const waiting = [...(await runInSlices(batchesOf(forwarding)))];
  while (waiting.length > 0) {
    const batch = waiting.shift() ?? [];
    const posting = { path: PATH, body: () => bodyOf(batch, context.clock.now()), confirm };
    const posted = await postToFirst(settings, posting, context, signal);
    if (posted.result !== 'delivered') {
      if (posted.refusedAlerts === undefined) return posted;
      const replacements = await runInSlices(replacementsOf(batch, posted, forwarding));
      // Replacements go to the back of the queue, so that the search for a rejected alert delays no other batch.
      waiting.push(...replacements);
      if (replacements.length > 0) continue;
    }
    // The first permanent rejection becomes the result. The other batches are still sent.
    if (result.result === 'delivered') result = posted;
  }
  return result;
}

function forwardingOf(delivery: Delivery): Forwarding {
  const { confirm, externalUrl, idempotencyKey, notification } = delivery;
  const state = delivery.state?.();
  const [clusterId = ''] = idempotencyKey.split('/');
  return {
    alerts: notification.alerts.map((alert) => ({
      ...alert,
      livesMs: LEASE_MS_MAX,
      unrecovered:
        state && alert.resolved ? get(state.alerts, alert.fingerprint)?.unrecovered : undefined,
    })),
    sender: delivery.sender ?? senderName({}, clusterId),
    clusterId,
    externalUrl,
    confirm,
  };
}
