/**
 * Metrics of the deliveries to each integration, with which Prometheus can alert when notifications do not arrive. Each
 * scrape reads them from the replicated state, so all members show the same values.
 */

import { runInSlices } from '#base/lib/long-work.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { deliveries, type DeliveryView } from '#fold/alerting/notifications/deliveries.ts';
import { unreachableIn } from '#service/queries/notifications/unreachable.ts';
import type { MetricSet } from './metric-set.ts';

/**
 * The maximum number of integrations that get series. Failing integrations come first, then the integrations with the
 * most pending notifications.
 */
const INTEGRATIONS_MAX = 1_000;

/** Computes a gauge's value for one integration. `now` is log time in epoch milliseconds. */
type Read = (view: DeliveryView, now: number) => number;

const FIGURES: Readonly<Record<string, readonly [help: string, read: Read]>> = {
  tocsin_delivery_failing_seconds: [
    'How long all attempts to notify a channel have been failing; 0 while it delivers.',
    ({ failingSince }, now) => secondsSince(failingSince, now),
  ],
  tocsin_delivery_owed: [
    'Notifications that are decided but not yet delivered.',
    ({ owed }) => owed,
  ],
  tocsin_delivery_owed_seconds: [
    'Age of the oldest undelivered notification; 0 if there is none.',
    ({ owedSince }, now) => secondsSince(owedSince, now),
  ],
};

/** Registers the gauges. Each scrape then reads their values from `node`. */
export function deliveryGauges(node: NodeHandle, metrics: MetricSet): void {
  unreachableGauges(node, metrics);
  for (const [name, [help, read]] of Object.entries(FIGURES)) {
    metrics.readGauge(name, help, ['receiver', 'integration', 'index'], () => {
      const now = node.time().at;
      const views = deliveries(node.view().state).slice(0, INTEGRATIONS_MAX);
      return views.map((view) => {
        const { position, receiver, type } = view;
        return [{ receiver, integration: type, index: String(position) }, read(view, now)];
      });
    });
  }
}

function unreachableGauges(node: NodeHandle, metrics: MetricSet): void {
  const read = () => runInSlices(unreachableIn(node.view().state));
  metrics.readGauge(
    'tocsin_people_unreachable',
    'People who have a channel that cannot be reached, and no other channel that works.',
    [],
    async () => {
      const all = await read();
      return [[{}, all.filter((each) => each.isPerson && each.otherChannels.length === 0).length]];
    },
  );
  metrics.readGauge(
    'tocsin_channel_unreachable',
    '1 for each obstacle of a channel, such as a STOP, a blocked bot or a revoked token.',
    ['receiver', 'channel', 'obstacle'],
    async () => {
      const series = (await read()).flatMap(({ channels, name: receiver }) =>
        channels.map(({ integration: channel, obstacle }) => ({ receiver, channel, obstacle })),
      );
      return series.slice(0, INTEGRATIONS_MAX).map((labels) => [labels, 1]);
    },
  );
}

function secondsSince(at: number, now: number): number {
  return at === 0 ? 0 : Math.max(0, now - at) / 1_000;
}
