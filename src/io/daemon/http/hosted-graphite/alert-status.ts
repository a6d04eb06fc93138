/** Computes the status of alerts for the Hosted Graphite API: which are triggered, and by which metrics. */

import { alertCounts, checksByName, seriesCounts } from '#fold/sources/conditions/check-census.ts';
import { NEVER, READ_AT, READING, type Samples } from '#fold/sources/windows/samples.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { listeningTime } from '#state/time/gaps.ts';
import { unknownChecks } from '#views/census/unknown.ts';
import { instancesOf, type InstanceView } from '#views/conditions/views.ts';
import { inputsOf, metricName, spanMs, type Input } from './alert-definitions.ts';
import type { Alert } from './alert-request.ts';

/** The maximum number of triggering metrics that are listed for one alert. */
const METRICS_MAX = 1_000;

/**
 * Returns the triggering metrics by alert name. A healthy alert has no entry. A breach that has lasted long enough
 * counts, even if a cooldown keeps its alert from firing.
 */
export function* triggeredMetrics(
  state: State,
  at: number,
  alerts: readonly Alert[],
): Interruptible<ReadonlyMap<string, readonly string[]>> {
  const counts = yield* alertCounts(state);
  const checks = checksByName(state);
  const inBreach = alerts.filter(({ name }) => checks.get(name)?.some(({ id }) => counts.has(id)));
  const inputsByName = new Map(inBreach.map((alert) => [alert.name, inputsOf(alert)]));
  const triggered = new Map<string, string[]>();
  if (inputsByName.size === 0) return triggered;
  const now = listeningTime(state.facts, at);
  for (const view of instancesOf(state)) {
    yield;
    const inputs = view && inputsByName.get(view.compiled.check.name);
    if (view === undefined || inputs === undefined || !hasLasted(view, now)) continue;
    const { isNamed, name } = view.compiled.check;
    const metrics = triggered.get(name) ?? [];
    triggered.set(name, metrics);
    const [series = ''] = view.values;
    for (const [i, input] of inputs.entries()) {
      const own = isNamed
        ? yield* metricsOf(state, view, input, i, now)
        : [metricName(input, series)];
      metrics.push(...own.slice(0, METRICS_MAX - metrics.length));
    }
  }
  return triggered;
}

/**
 * Returns the names of the alerts that match no series, or that have an instance which has no value or has not been
 * evaluated since an edit.
 */
export function* unknownAlerts(
  state: State,
  at: number,
  alerts: readonly Alert[],
): Interruptible<ReadonlySet<string>> {
  const { instances } = yield* unknownChecks(state, at);
  const seriesOf = yield* seriesCounts(state);
  const checks = checksByName(state);
  const isUnknown = (name: string): boolean =>
    instances.has(name) || (checks.get(name) ?? []).every(({ id }) => seriesOf(id).all === 0);
  return new Set(alerts.map(({ name }) => name).filter(isUnknown));
}

function hasLasted({ compiled, instance }: InstanceView, now: number): boolean {
  return instance.alerts.some(
    ({ changedAt, isInBreach, phase }) =>
      isInBreach && (phase === 'firing' || changedAt + compiled.check.forMs <= now),
  );
}

/** Returns the metrics of one input of a composite alert whose newest reading meets that input's criterion. */
function* metricsOf(
  state: State,
  { seriesOf }: InstanceView,
  input: Input,
  position: number,
  now: number,
): Interruptible<readonly string[]> {
  const metrics: string[] = [];
  let hasSeries = false;
  for (const [id, samples] of seriesOf(position)) {
    yield;
    hasSeries = true;
    if (meets(input, samples, now)) metrics.push(metricName(input, rowAt(state.series, id) ?? ''));
  }
  return hasSeries || input.type !== 'missing' ? metrics : [input.metric];
}

function meets(input: Input, samples: Samples, now: number): boolean {
  const { above_value: above = 0, below_value: below = 0, time_period: period = 0, type } = input;
  const readAt = samples[READ_AT] ?? NEVER;
  const reading = samples[READING] ?? NaN;
  if (readAt === NEVER) return type === 'missing';
  if (type === 'missing') return readAt + spanMs(period) <= now;
  return (type !== 'below' && reading > above) || (type !== 'above' && reading < below);
}
