/**
 * Gauges for problems that raise no alert and would otherwise look healthy: alerts that reach nobody, checks that
 * match nothing or have no value, and monitors and Prometheus rules that fail.
 *
 * A gauge with a name as its label has at most {@link NAMES_MAX} series. A second gauge without labels has the full
 * count.
 */

import type { MonitorReport } from '#base/ports/status.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { UnknownChecks } from '#views/census/unknown.ts';
import type { MetricSet } from './metric-set.ts';

const NAMES_MAX = 100;

export function reachGauges(read: () => number, metrics: MetricSet): void {
  const help =
    'Firing alerts that no channel and no policy will notify, unless muted or dropped on purpose.';
  metrics.readGauges({ tocsin_alerts_reaching_nobody: [help, read] });
}

/** Registers the gauges of checks that match no series. `read` returns the names of those checks, as last computed. */
export function unmatchedGauges(read: () => readonly string[], metrics: MetricSet): void {
  const help = 'Checks with a pattern that matches no series.';
  metrics.readGauges({ tocsin_checks_unmatched: [help, () => read().length] });
  const each = `1 for each of the first ${NAMES_MAX} checks with a pattern that matches no series.`;
  nameGauge({ name: 'tocsin_check_unmatched', help: each, label: 'check' }, read, metrics);
}

export function unknownGauges(read: () => UnknownChecks, metrics: MetricSet): void {
  const total = (): number => [...read().instances.values()].reduce((sum, each) => sum + each, 0);
  const checks = 'Checks that match series but have only unknown instances.';
  const instances = 'Instances of checks that have no value, or were not evaluated since an edit.';
  metrics.readGauges({
    tocsin_checks_unknown: [checks, () => read().names.length],
    tocsin_instances_unknown: [instances, total],
  });
  const help = `1 for each of the first ${NAMES_MAX} checks that match series but have only unknown instances.`;
  nameGauge({ name: 'tocsin_check_unknown', help, label: 'check' }, () => read().names, metrics);
  const each = `Number of unknown instances, for each of the first ${NAMES_MAX} checks that have any.`;
  nameGauge(
    { name: 'tocsin_check_unknown_instances', help: each, label: 'check' },
    () => [...read().instances.keys()],
    metrics,
    (name) => read().instances.get(name) ?? 0,
  );
}

export function ruleGauges(read: () => readonly string[], metrics: MetricSet): void {
  const help = 'Distinct names of Prometheus rules whose last evaluation failed.';
  metrics.readGauges({ tocsin_rules_failing: [help, () => read().length] });
  const each = `1 for each of the first ${NAMES_MAX} Prometheus rules whose last evaluation failed.`;
  nameGauge({ name: 'tocsin_rule_failing', help: each, label: 'rule' }, read, metrics);
}

export function senderGauges(state: () => State, metrics: MetricSet): void {
  const read = (): readonly string[] =>
    // oxlint-disable-next-line walks/interruptible -- at most SENDERS_MAX rows
    [...entries(state().senders)].flatMap(([name, row]) => (row.state === 'down' ? name : []));
  const help = 'Shards and other clusters that forward alerts to this one and are down.';
  metrics.readGauges({ tocsin_senders_down: [help, () => read().length] });
  const each = `1 for each of the first ${NAMES_MAX} senders that are down.`;
  nameGauge({ name: 'tocsin_sender_down', help: each, label: 'shard' }, read, metrics);
}

export function failingGauges(reports: () => readonly MonitorReport[], metrics: MetricSet): void {
  const read = (): readonly string[] =>
    reports().flatMap(({ name, problem }) => (problem === null ? [] : name));
  const help = 'Monitors whose last poll on this node failed.';
  metrics.readGauges({ tocsin_monitors_failing: [help, () => read().length] });
  const each = `1 for each of the first ${NAMES_MAX} monitors whose last poll on this node failed.`;
  nameGauge({ name: 'tocsin_monitor_failing', help: each, label: 'monitor' }, read, metrics);
}

function nameGauge(
  { help, label, name }: Readonly<Record<'name' | 'help' | 'label', string>>,
  read: () => readonly string[],
  metrics: MetricSet,
  valueOf: (name: string) => number = () => 1,
): void {
  metrics.readGauge(name, help, [label], () => {
    const shown = read().slice(0, NAMES_MAX);
    return shown.map((each) => [{ [label]: each }, valueOf(each)]);
  });
}
