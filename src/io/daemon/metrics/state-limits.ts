/** Metrics for the limits of the state, and for the input that was rejected because of them. */

import { type Counter, Gauge } from 'prom-client';
import type { NodeHandle, StateLimitName } from '#base/ports/node.ts';
import { DEFINITION_KINDS, DEFINITIONS_MAX } from '#commands/config/definitions.ts';
import { definedOfKind } from '#state/config/lists.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { MetricSet } from './metric-set.ts';

const LIMITS: Readonly<Record<StateLimitName, true>> = {
  max_series: true,
  max_alerts: true,
  max_silences: true,
  max_open: true,
  memory: true,
};

export function refusedByLimit(metrics: MetricSet): Counter<'limit'> {
  return metrics.counter(
    'tocsin_state_refused_total',
    'New series, alerts and silences that this node rejected at a state limit, ' +
      'and inputs that it rejected for lack of memory, by limit.',
    { limit: Object.keys(LIMITS) },
  );
}

const OMITTING_LIMITS = ['body-bytes', 'group-size'] as const;
export type OmittingLimit = (typeof OMITTING_LIMITS)[number];

export function omittedByLimit(metrics: MetricSet): Counter<'limit'> {
  return metrics.counter(
    'tocsin_notification_alerts_omitted_total',
    'Alerts that this node omitted from a decision or a notification body, by limit.',
    { limit: OMITTING_LIMITS },
  );
}

export function stateLimitGauges(node: NodeHandle, metrics: MetricSet): void {
  new Gauge({
    name: 'tocsin_state_limit',
    help: 'Configured maximum of series, alerts and silences; for memory, the alert count above which alerts of checks are deferred (a group counts as four).',
    labelNames: ['limit'],
    registers: metrics.registers,
    collect() {
      const { state } = node.view();
      const { maxAlerts, maxSeries, maxSilences } = stateLimitsOf(state);
      this.set({ limit: 'max_series' }, maxSeries);
      this.set({ limit: 'max_alerts' }, maxAlerts);
      this.set({ limit: 'max_silences' }, maxSilences);
      if (state.facts.room !== undefined) this.set({ limit: 'memory' }, state.facts.room);
    },
  });
  metrics.readGauge(
    'tocsin_definitions',
    `Definitions that the API owns, by kind; each kind may have ${DEFINITIONS_MAX}.`,
    ['kind'],
    () => {
      const config = node.view().state.config?.command.config;
      return DEFINITION_KINDS.map((kind) => [
        { kind },
        config ? definedOfKind(config, kind).length : 0,
      ]);
    },
  );
}
