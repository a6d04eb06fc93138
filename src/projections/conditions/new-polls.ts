/**
 * The checks that an edit has pointed to the series of a new query. These series exist only after the first poll, so until
 * then nobody knows whether the problem of the old query goes on.
 */

import type { Monitor } from '../../commands/config.ts';
import type { Replacement } from '../life-cycle/life-cycle.ts';
import { checksOf } from '../match/checks.ts';
import { textSetting } from '../monitors/settings.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import { expressionChecksOf } from './compiled-checks.ts';

/** One poll may fail, and a further poll may be needed for a value. */
const POLLS_AWAITED = 3;
/** One request of Hosted Graphite's API makes up to four monitors. A reload with more new prefixes waits for the first so many. */
const PREFIXES_MAX = 64;

/** By the name of each such check, what an alert that it replaces waits for. */
export function* checksOfNewPolls(tx: Transaction): Steps<ReadonlyMap<string, Replacement>> {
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

function* monitorsByPrefix({ config }: Pick<State, 'config'>): Steps<ReadonlyMap<string, Monitor>> {
  const byPrefix = new Map<string, Monitor>();
  for (const monitor of config?.command.config.monitors ?? []) {
    yield;
    const prefix = textSetting(monitor, 'series_prefix');
    if (prefix !== '') byPrefix.set(prefix, monitor);
  }
  return byPrefix;
}
