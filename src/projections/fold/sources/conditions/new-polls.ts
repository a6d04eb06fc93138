/**
 * Finds the checks that an edit has pointed to the series of a new Graphite query. These series exist only after the
 * first poll. Until then it is unknown whether the problem that the old query reported still exists.
 */

import type { Monitor } from '#commands/config/config.ts';
import { textSetting } from '#state/config/settings.ts';
import { checksOf } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import type { Replacement } from '../../alerting/life-cycle/life-cycle.ts';
import { expressionChecksOf } from './compiled-checks.ts';

/** How many polls to wait for. One poll may fail, and a value may need two successful polls. */
const POLLS_AWAITED = 3;
/**
 * The most new series prefixes that one reload waits for. One request to Hosted Graphite's API creates at most four.
 */
const PREFIXES_MAX = 64;

/** Returns, by check name, how long the resolution of the check's old alert waits for the new series. */
export function* checksOfNewPolls(
  tx: Transaction,
): Interruptible<ReadonlyMap<string, Replacement>> {
  const awaited = new Map<string, Replacement>();
  const known = yield* monitorsByPrefix(tx.base);
  const fresh = [...(yield* monitorsByPrefix(tx))]
    .filter(([prefix]) => !known.has(prefix))
    .slice(0, PREFIXES_MAX);
  if (fresh.length === 0) return awaited;
  const add = (name: string, pattern: string, lastsMs: number): void => {
    const [, monitor] = fresh.find(([prefix]) => pattern.startsWith(prefix)) ?? [];
    if (monitor === undefined) return;
    const undecidedUntil = tx.at + POLLS_AWAITED * monitor.intervalMs + lastsMs;
    awaited.set(name, { awaitedCheck: name, undecidedUntil });
  };
  for (const { check } of checksOf(tx.config, tx.facts).all) {
    yield add(check.name, check.series, check.forMs);
  }
  for (const { check, formula } of expressionChecksOf(tx).all) {
    for (const { pattern } of check.inputs)
      yield add(check.name, pattern, check.forMs + formula.longestMs);
  }
  return awaited;
}

function* monitorsByPrefix({
  config,
}: Pick<State, 'config'>): Interruptible<ReadonlyMap<string, Monitor>> {
  const byPrefix = new Map<string, Monitor>();
  for (const monitor of config?.command.config.monitors ?? []) {
    yield;
    const prefix = textSetting(monitor, 'series_prefix');
    if (prefix !== '') byPrefix.set(prefix, monitor);
  }
  return byPrefix;
}
