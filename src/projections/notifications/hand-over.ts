/** How much longer a shard's alerts live at their target: after a reload, another shard must have time to raise them. */

import type { Config } from '../../commands/config.ts';
import { expressionChecksOf, type Configured } from '../conditions/compiled-checks.ts';
import type { Alert } from '../state.ts';

/** The time between two runs of a cron job is not known here, and most run daily. */
const CRON_MS = 24 * 3_600_000;

const known = new WeakMap<Config, ReadonlyMap<string, number>>();

/** Every push carries it, so nothing depends on a last one, which a leader that dies at the reload would not send. */
export function handOverMs(state: Configured, { origin }: Alert): number {
  const config = state.config?.command.config;
  if (config?.shard === undefined || origin === null || origin.kind === 'rule') return 0;
  const byName = known.get(config) ?? timesToFire(state, config);
  known.set(config, byName);
  return byName.get(origin.check) ?? 0;
}

function timesToFire(state: Configured, config: Config): ReadonlyMap<string, number> {
  const byName = new Map<string, number>();
  const add = (name: string, ms: number): void =>
    void byName.set(name, Math.max(ms, byName.get(name) ?? 0));
  for (const { condition, forMs, name } of config.checks) add(name, forMs + condition.missingMs);
  for (const { check, formula } of expressionChecksOf(state).all) {
    const { among, forMs, name, noData, staleAfterMs } = check;
    // Readings that count are at most `stale_after` apart.
    const staleMs = (among?.count ?? (noData === 'fire' ? 1 : 0)) * staleAfterMs;
    add(name, forMs + formula.longestMs + staleMs);
  }
  for (const { cron, graceMs, intervalMs, name } of config.heartbeats ?? []) {
    add(name, graceMs + (cron === null ? intervalMs : CRON_MS));
  }
  return byName;
}
