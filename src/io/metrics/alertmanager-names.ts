/**
 * Metrics under the names of Alertmanager, for the alerting rules of its mixin and for existing
 * dashboards (prometheus/alertmanager: doc/alertmanager-mixin).
 *
 * Promise: a rate over several members counts each try once, because only the leader counts it.
 * Metrics of parts that exist only in Alertmanager are left out.
 */

import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { Outcome } from '../../commands/delivery.ts';
import type { Route } from '../../commands/config.ts';
import type { NodeHandle } from '../ports.ts';
import { readGauges, type ReadGauges } from './read-gauges.ts';
import type { StateCounts } from './state-counts.ts';

const REASONS = [
  'clientError',
  'serverError',
  'contextCanceled',
  'contextDeadlineExceeded',
  'other',
] as const;

export interface AlertmanagerNames {
  /** One try has ended. */
  tried(integration: string, outcome: Outcome): void;
  alertsReceived(firing: number, resolved: number): void;
  alertsInvalid(count: number): void;
  configReloaded(ok: boolean, at: number | null): void;
}

export function alertmanagerNames(
  integrations: readonly string[],
  registers: Registry[],
): AlertmanagerNames {
  const total = new Counter({
    name: 'alertmanager_notifications_total',
    help: 'Tries to notify; counted by the leader.',
    labelNames: ['integration'],
    registers,
  });
  const failed = new Counter({
    name: 'alertmanager_notifications_failed_total',
    help: 'Tries to notify that failed; counted by the leader.',
    labelNames: ['integration', 'reason'],
    registers,
  });
  const latency = new Histogram({
    name: 'alertmanager_notification_latency_seconds',
    help: 'How long a receiver took to answer.',
    labelNames: ['integration'],
    buckets: [1, 5, 10, 15, 20],
    registers,
  });
  for (const integration of integrations) {
    total.inc({ integration }, 0);
    for (const reason of REASONS) failed.inc({ integration, reason }, 0);
  }
  const received = new Counter({
    name: 'alertmanager_alerts_received_total',
    help: 'Valid alerts that were pushed to this node.',
    labelNames: ['status', 'version'],
    registers,
  });
  const invalid = new Counter({
    name: 'alertmanager_alerts_invalid_total',
    help: 'Alerts that were pushed to this node and refused.',
    labelNames: ['version'],
    registers,
  });
  for (const status of ['firing', 'resolved']) received.inc({ status, version: 'v2' }, 0);
  invalid.inc({ version: 'v2' }, 0);
  const reloadOk = new Gauge({
    name: 'alertmanager_config_last_reload_successful',
    help: 'Whether the last configuration that this node read could be applied.',
    registers,
  });
  const reloadedAt = new Gauge({
    name: 'alertmanager_config_last_reload_success_timestamp_seconds',
    help: 'When a configuration was last applied at the wish of this node.',
    registers,
  });
  return {
    tried: (integration, outcome) => {
      total.inc({ integration });
      latency.observe({ integration }, outcome.tookMs / 1_000);
      if (outcome.result !== 'delivered') failed.inc({ integration, reason: reasonOf(outcome) });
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

function reasonOf({ result, status }: Outcome): (typeof REASONS)[number] {
  if (status >= 500) return 'serverError';
  if (status >= 400) return 'clientError';
  return result === 'unknown' ? 'contextDeadlineExceeded' : 'other';
}

/** The values that each scrape reads from the node and its state. */
export function alertmanagerGauges(
  node: NodeHandle,
  countsNow: () => StateCounts,
  registers: Registry[],
): void {
  const config = () => node.view().state.config;
  const numbers: ReadGauges = {
    alertmanager_cluster_members: ['Members of the cluster.', () => node.status().members.length],
    alertmanager_cluster_enabled: ['Always 1: a node alone is a cluster of one.', () => 1],
    alertmanager_config_hash: [
      'The log index of the applied configuration: equal where the same one is applied.',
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
      'Integrations of the applied configuration.',
      () =>
        (config()?.command.config.receivers ?? []).reduce(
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
  readGauges(numbers, registers);
  new Gauge({
    name: 'alertmanager_silences',
    help: 'Silences by state.',
    labelNames: ['state'],
    registers,
    collect() {
      for (const [state, count] of Object.entries(countsNow().silences)) this.set({ state }, count);
    },
  });
}

function receiversOf(route: Route): ReadonlySet<string> {
  return new Set([route.receiver, ...route.routes.flatMap((each) => [...receiversOf(each)])]);
}
