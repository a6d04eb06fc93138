/**
 * Decides which checks of a shared configuration file the shards evaluate, and which checks stay on the notifying
 * cluster.
 *
 * A check goes to the shards only if all its series come through the relay, and all series of one instance reach the
 * same shard. The decision does not depend on the number of shards, so a resize moves no check.
 *
 * A check that moves loses its windows and resolves its alerts. So a new release must not move a check that works where
 * it is, even if this code keeps more checks on the notifying cluster than necessary.
 */

import { scalarText, isFields, type Fields } from '#base/schema/tree.ts';
import type { Monitor } from '#commands/config/config.ts';
import { pathOf } from '#fold/sources/conditions/check-placement.ts';
import { FAILURES_SERIES } from '#state/tables/failures.ts';
import type { Reader } from '../reader.ts';
import { ProducedPaths } from './series-paths.ts';
import { fieldsOf, itemsOf, patternsOf } from './written.ts';

export interface PlacedCheck {
  /** The unparsed keys of the check. */
  readonly check: Fields;
  /** Why the check stays on the notifying cluster; null if the shards evaluate it. */
  readonly whyKept: string | null;
}

/**
 * Returns the placement of each check. `keepChecks` names checks that must stay on the notifying cluster. Each setting
 * that cannot work with shards is reported to `reader`.
 */
export function placeChecks(reader: Reader, keepChecks: readonly string[]): readonly PlacedCheck[] {
  const { sections } = reader;
  refuseUnshardable(reader, keepChecks);
  const kept = new Set(keepChecks);
  const producerFor = producersIn(sections);
  const whyKept = (check: Fields): string | null => {
    if (kept.has(scalarText(check['name']))) return 'keep_checks names it';
    const patterns = patternsOf(check);
    const producer = patterns.map(producerFor).find((each) => each !== undefined);
    if (producer !== undefined) return `it may match a series of ${producer}`;
    // The relay hashes the path of a series, so all inputs of an instance must have the same path.
    const paths = [...new Set(patterns.map(pathOf))];
    const isSpread = paths.length > 1 || /[*?[{]/.test(paths[0] ?? '');
    return isFields(check['series']) && isSpread ? 'it combines series of several shards' : null;
  };
  return itemsOf(sections['checks'])
    .map(fieldsOf)
    .map((check) => ({ check, whyKept: whyKept(check) }));
}

/**
 * Returns a function that names a monitor or other producer on the notifying cluster whose series a pattern may match.
 * That function returns undefined if there is no such producer.
 */
function producersIn(sections: Fields): (pattern: string) => string | undefined {
  const produced = new ProducedPaths();
  const producerByPrefix = new Map<string, string>();
  for (const monitor of itemsOf(sections['monitors']).map(fieldsOf)) {
    const name = scalarText(monitor['name']);
    const producer = `the monitor ${name}`;
    for (const [type, seriesOf] of Object.entries(SERIES_OF_MONITORS)) {
      if (!Object.hasOwn(monitor, type)) continue;
      for (const series of seriesOf(name, fieldsOf(monitor[type]))) produced.add(series, producer);
    }
    const prefix = scalarText(fieldsOf(monitor['graphite'])['series_prefix']);
    if (prefix !== '') producerByPrefix.set(prefix, producer);
  }
  for (const heartbeat of itemsOf(sections['heartbeats']).map(fieldsOf)) {
    const name = scalarText(heartbeat['name']);
    produced.add(`${name}.duration_ms`, `the heartbeat ${name}`);
  }
  const failures = new ProducedPaths();
  failures.add(FAILURES_SERIES, 'failed deliveries');
  const prefixes = [...producerByPrefix];
  return (pattern) =>
    produced.producerFor(pattern) ??
    prefixes.find(([prefix]) => pattern.startsWith(prefix))?.[1] ??
    (/^[^;]*;integration=[^;]*$/.test(pattern) ? failures.producerFor(pattern) : undefined);
}

const HOST_SERIES = [
  'host.load1',
  'host.uptime_seconds',
  'host.cpu.used_percent',
  'host.memory.used_percent',
  'host.disk.used_percent',
  'demo.wave',
];

function probeSeries(name: string): readonly string[] {
  return ['up', 'status', 'latency_ms', 'cert_days'].map((last) => `${name}.${last}`);
}

/**
 * For each type of monitor, returns patterns that match all series of a monitor. The patterns may match other series
 * too.
 */
const SERIES_OF_MONITORS: Readonly<
  Record<Monitor['type'], (name: string, settings: Fields) => readonly string[]>
> = {
  http: probeSeries,
  tcp: probeSeries,
  host: () => HOST_SERIES,
  prometheus: (name) => [...probeSeries(name), `${name}.failing_rules`],
  graphite: (name, settings) => [...probeSeries(name), ...polledSeries(settings)],
};

function polledSeries({ series_prefix: given, targets }: Fields): readonly string[] {
  const prefix = scalarText(given);
  return itemsOf(targets).flatMap((target) => {
    const names = namesOfTarget(scalarText(target));
    if (prefix === '') return names ?? [];
    // After a prefix, the whole name is percent-encoded into a single part of the path.
    const isPlain = names !== null && !/[%;]/.test(names);
    return prefix + (isPlain ? names.replaceAll('.', '%2E') : '*');
  });
}

/**
 * Returns a pattern for the series names that Graphite returns for a target. Returns null if a function other than
 * `alias` generates the names.
 */
function namesOfTarget(target: string): string | null {
  if (!target.includes('(')) return target.trim();
  return /^\s*alias\(.*,\s*(["'])([^"']*)\1\s*\)\s*$/s.exec(target)?.[2] ?? null;
}

function refuseUnshardable(reader: Reader, keepChecks: readonly string[]): void {
  const { hosted_graphite: hosted, monitors, shard } = reader.sections;
  if ((shard ?? null) !== null) {
    const hint = 'move it to the file of --sharding-config';
    reader.problem(['shard'], 'cannot be in the file that all clusters share', hint);
  }
  for (const key of ['metric_prefix', 'metric_prefix_file']) {
    if (scalarText(fieldsOf(hosted)[key]) === '') continue;
    const message = 'cannot be used with shards: the relay would hash the names with the prefix';
    reader.problem(['hosted_graphite', key], message, 'remove it here and from the senders');
  }
  if (keepChecks.length > 0) return;
  for (const [position, monitor] of itemsOf(monitors).entries()) {
    const { series_prefix: prefix, targets } = fieldsOf(fieldsOf(monitor)['graphite']);
    const unknown = itemsOf(targets).findIndex((each) => namesOfTarget(scalarText(each)) === null);
    if (unknown < 0 || scalarText(prefix) !== '') continue;
    reader.problem(
      ['monitors', position, 'graphite', 'targets', unknown],
      'the names of its series are unknown, so their checks might go to shards that never get these series',
      'wrap the target in alias(), set series_prefix, or name the checks in keep_checks (sharding.keepChecks in the Helm chart)',
    );
  }
}
