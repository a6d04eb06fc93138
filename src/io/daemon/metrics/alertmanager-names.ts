/**
 * Exports metrics under Alertmanager's names, for existing dashboards and for the alerting rules of its mixin
 * (prometheus/alertmanager: doc/alertmanager-mixin).
 *
 * Only the leader counts notifications and attempts, so a sum over all members counts each of them once. Metrics about
 * components that only Alertmanager has are omitted.
 */

import { Histogram } from 'prom-client';
import { isMissed } from '#base/lib/text/failure-tolerance.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { withoutPeople, type Route } from '#commands/config/config.ts';
import { subscriptionOfReceiver } from '#commands/config/subscriptions.ts';
import type { Transition } from '#state/transitions.ts';
import { samplesBy, type MetricSet, type ReadGauges } from './metric-set.ts';
import type { StateCounts } from './state-counts.ts';

const REASONS = [
  'clientError',
  'serverError',
  'contextCanceled',
  'contextDeadlineExceeded',
  'authError',
  'rateLimited',
  'other',
] as const;

export interface AlertmanagerNames {
  /** Records a change in the status of a notification. `integration` is the integration type, such as `webhook`. */
  notified(
    integration: string,
    change: Extract<Transition, { readonly kind: 'notification' }>,
  ): void;
  alertsReceived(firing: number, resolved: number): void;
  alertsInvalid(count: number): void;
  configReloaded(ok: boolean, at: number | null): void;
}

export function alertmanagerNames(
  integrations: readonly string[],
  metrics: MetricSet,
): AlertmanagerNames {
  const byType = { integration: integrations };
  const total = metrics.counter(
    'alertmanager_notifications_total',
    'Notifications whose first attempt has started; counted by the leader.',
    byType,
  );
  const failed = metrics.counter(
    'alertmanager_notifications_failed_total',
    'Notifications that were attempted and ended without delivery; counted by the leader.',
    { ...byType, reason: REASONS },
  );
  const requests = metrics.counter(
    'alertmanager_notification_requests_total',
    'Delivery attempts; counted by the leader.',
    byType,
  );
  const requestsFailed = metrics.counter(
    'alertmanager_notification_requests_failed_total',
    'Failed delivery attempts; counted by the leader.',
    byType,
  );
  const latency = new Histogram({
    name: 'alertmanager_notification_latency_seconds',
    help: 'Response time of receivers.',
    labelNames: ['integration'],
    buckets: [1, 5, 10, 15, 20],
    registers: metrics.registers,
  });
  for (const integration of integrations) latency.zero({ integration });
  const received = metrics.counter(
    'alertmanager_alerts_received_total',
    'Valid alerts pushed to this node.',
    { status: ['firing', 'resolved'], version: ['v2'] },
  );
  const invalid = metrics.counter(
    'alertmanager_alerts_invalid_total',
    'Alerts pushed to this node and rejected.',
    { version: ['v2'] },
  );

  const reloadOk = metrics.gauge(
    'alertmanager_config_last_reload_successful',
    'Whether the last configuration reload on this node succeeded.',
  );
  const reloadedAt = metrics.gauge(
    'alertmanager_config_last_reload_success_timestamp_seconds',
    'Time of the last successful configuration reload on this node.',
  );
  const startedAt = metrics.gauge(
    'process_start_time_seconds',
    'Start time of the process in seconds since the epoch.',
  );
  startedAt.set(Math.round(performance.timeOrigin) / 1_000);
  return {
    notified: (
      integration,
      { acceptance, outcome: ended, row: { lastResult, status, tries }, wasAccepted },
    ) => {
      if (status === 'trying' && tries === 1) total.inc({ integration });
      // If a newer notification replaces a notification that was already attempted, count the old notification as
      // failed. That matches Alertmanager, which gives up at the next `group_interval` and then notifies again.
      if (status === 'rejected' || (status === 'replaced' && tries > 0)) {
        failed.inc({ integration, reason: reasonOf(integration, lastResult) });
      }
      // If a service only queues the message, the request is counted at that point, and not again at the final outcome.
      const outcome = wasAccepted === true ? undefined : (acceptance ?? ended);
      if (outcome === undefined) return;
      requests.inc({ integration });
      latency.observe({ integration }, outcome.tookMs / 1_000);
      if (outcome.result !== 'delivered' && outcome.result !== 'accepted')
        requestsFailed.inc({ integration });
    },
    alertsReceived: (firing, resolved) => {
      received.inc({ status: 'firing', version: 'v2' }, firing);
      received.inc({ status: 'resolved', version: 'v2' }, resolved);
    },
    alertsInvalid: (count) => invalid.inc({ version: 'v2' }, count),
    configReloaded: (ok, at) => {
      reloadOk.set(ok ? 1 : 0);
      if (ok && at !== null) reloadedAt.set(at / 1_000);
    },
  };
}

/**
 * Derives Alertmanager's `reason` label from the result of a notification's last attempt, such as `retry 503: busy`.
 */
function reasonOf(integration: string, lastResult: string): (typeof REASONS)[number] {
  if (lastResult.startsWith('unknown')) return 'contextDeadlineExceeded';
  // SMTP status codes do not mean the same as HTTP status codes, so they are ignored.
  const status = integration === 'email' ? 0 : Number(/^\w+ (\d+)/.exec(lastResult)?.[1] ?? 0);
  if (status === 401 || status === 403) return 'authError';
  if (status === 429) return 'rateLimited';
  if (status >= 500) return 'serverError';
  return status >= 400 ? 'clientError' : 'other';
}

/** Registers the gauges with Alertmanager's names that each scrape reads from the node and its state. */
export function alertmanagerGauges(
  node: NodeHandle,
  countsNow: () => StateCounts,
  muted: () => number,
  metrics: MetricSet,
): void {
  const config = () => node.view().state.config;
  const numbers: ReadGauges = {
    // Members that are down do not count, so the mixin's rule `AlertmanagerMembersInconsistent` detects a member that
    // runs but is cut off from the others.
    alertmanager_cluster_members: [
      'Members that this node does not consider down, itself included.',
      () => node.status().members.filter(({ health }) => health !== 'down').length,
    ],
    alertmanager_cluster_failed_peers: [
      'Members that this node considers down, except the members that are away.',
      () => node.status().members.filter(isMissed).length,
    ],
    alertmanager_cluster_enabled: ['Always 1: a single node is a cluster of one.', () => 1],
    alertmanager_config_hash: [
      'Log index of the applied configuration. Nodes that have applied the same configuration show the same value.',
      () => config()?.index ?? 0,
    ],
    alertmanager_receivers: [
      'Receivers of the applied configuration that a route uses.',
      () => {
        const applied = config();
        return applied === null ? 0 : receiversOf(applied.command.config.route).size;
      },
    ],
    alertmanager_integrations: [
      'Channels of the applied configuration.',
      () =>
        withoutPeople(config()?.command.config.receivers ?? []).reduce(
          (sum, receiver) => sum + receiver.integrations.length,
          0,
        ),
    ],
    alertmanager_inhibition_rules: [
      'Inhibition rules of the applied configuration.',
      () => config()?.command.config.inhibitRules.length ?? 0,
    ],
    alertmanager_dispatcher_aggregation_groups: [
      'Groups of alerts.',
      () => node.view().state.groups.size,
    ],
  };
  metrics.readGauges(numbers);
  metrics.readGauge(
    'alertmanager_alerts',
    'Firing alerts by state. An alert is suppressed if it was muted at the last flush of its group.',
    ['state'],
    () => {
      const { firing } = countsNow().alerts;
      const suppressed = Math.min(firing, muted());
      return samplesBy('state', { active: firing - suppressed, suppressed, unprocessed: 0 });
    },
  );
  metrics.readGauge('alertmanager_silences', 'Silences by state.', ['state'], () =>
    samplesBy('state', countsNow().silences),
  );
}

function receiversOf(route: Route): ReadonlySet<string> {
  const own = subscriptionOfReceiver(route.receiver) === undefined ? [route.receiver] : [];
  return new Set([...own, ...route.routes.flatMap((each) => [...receiversOf(each)])]);
}
