/**
 * Computes what a shard adds to its forwarded alerts so that they survive a move of their series to another shard: how
 * long the target must hold each alert, and the name of its series.
 */

import type { Config } from '#commands/config/config.ts';
import { labelValue } from '#commands/labels.ts';
import {
  expressionChecksOf,
  type CompiledExpressionCheck,
  type Configured,
  type ExpressionChecks,
} from '#fold/sources/conditions/compiled-checks.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import { owns, shardOf } from '#state/match/ownership.ts';
import type { Alert, State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import { integrationOfSeries } from '#state/tables/failures.ts';

/**
 * The assumed time between two runs of a cron job. The real schedule is not evaluated here, and most jobs run daily.
 */
const CRON_MS = 24 * 3_600_000;

const known = new WeakMap<Config, ReadonlyMap<string, number>>();

/**
 * Returns how long another shard would need to raise this alert from scratch, or undefined if the alert cannot move.
 * Every push carries this time. A final push at the reload would not be enough, because a leader that dies at the
 * reload would never send it.
 */
export function handOverMs(state: Configured, { origin }: Alert): number | undefined {
  const config = state.config?.command.config;
  if (config?.shard === undefined || origin === null) return undefined;
  if (origin.kind === 'rule' || origin.kind === 'intake') return undefined;
  const byName = known.get(config) ?? timesToFire(state, config);
  known.set(config, byName);
  return byName.get(origin.check) ?? 0;
}

/** What the new owner of an alert's series needs to continue the alert. */
export interface HandOver {
  readonly series: string;
  /**
   * The reading at which a plain check fired. For an expression check, the newest value if an annotation shows it, and
   * otherwise null, because every new value turns a cheap refresh into a full push.
   */
  readonly value: number | null;
}

/** Returns the data to hand over with an alert, or undefined unless the alert has a series that this shard owns. */
export function handOverOf(state: State, alert: Alert): HandOver | undefined {
  const shard = shardOf(state);
  const { origin } = alert;
  if (shard === undefined || origin === null) return undefined;
  const isPlain = origin.kind === undefined;
  if (!isPlain && origin.kind !== 'expression') return undefined;
  const series = seriesOfInstance(state, alert) ?? labelValue(alert.labels, 'series');
  if (series === '' || !owns(shard, series) || integrationOfSeries(series) !== null)
    return undefined;
  const isShown = alert.annotations.some((text) => /[$.](?:Plain)?value/i.test(text));
  return { series, value: isPlain || isShown ? origin.value : null };
}

const namedChecks = new WeakMap<
  ExpressionChecks,
  ReadonlyMap<string, readonly CompiledExpressionCheck[]>
>();

/**
 * Returns one series of the alert's instance, if the alert belongs to a check with named inputs. One series is enough
 * for the new shard to create the instance.
 */
function seriesOfInstance(state: State, { labels, origin }: Alert): string | undefined {
  if (origin?.kind !== 'expression') return undefined;
  const checks = expressionChecksOf(state);
  const byName = namedChecks.get(checks) ?? namedByName(checks);
  namedChecks.set(checks, byName);
  for (const { formula, id } of byName.get(origin.check) ?? []) {
    const captures = formula.captures.map((name) => labelValue(labels, name));
    const lists = get(state.instances, instanceKey(id, captures))?.series;
    const first = lists?.find((list) => list.length > 0)?.[0]?.[0];
    if (first !== undefined) return rowAt(state.series, first);
  }
  return undefined;
}

function namedByName({
  all,
}: ExpressionChecks): ReadonlyMap<string, readonly CompiledExpressionCheck[]> {
  const named = all.filter(({ check }) => check.isNamed);
  return Map.groupBy(named, ({ check }) => check.name);
}

function timesToFire(state: Configured, config: Config): ReadonlyMap<string, number> {
  const byName = new Map<string, number>();
  const add = (name: string, ms: number): void =>
    void byName.set(name, Math.max(ms, byName.get(name) ?? 0));
  // Add a tenth of `missing`, because a plain check stores the time of the last reading only that precisely.
  for (const { condition, forMs, name } of config.checks)
    add(name, forMs + condition.missingMs + Math.floor(condition.missingMs / 10));
  for (const { check, formula } of expressionChecksOf(state).all) {
    const { among, forMs, name, noData, staleAfterMs } = check;
    // For `N of M`, allow `stale_after` for each reading, because readings that count are at most that far apart.
    const staleMs = (among?.count ?? (noData === 'fire' ? 1 : 0)) * staleAfterMs;
    add(name, forMs + formula.longestMs + staleMs);
  }
  for (const { cron, graceMs, intervalMs, name } of config.heartbeats ?? []) {
    add(name, graceMs + (cron === null ? intervalMs : CRON_MS));
  }
  return byName;
}
