/**
 * Updates breaches, tracks and instances after the API has changed some checks.
 *
 * The result is the same as after a reload, but it is cheaper: only the series that match an old or a new pattern are
 * read or written, and the timers of other checks are not touched.
 */

import type { Check } from '#commands/config/config.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import {
  checkKey,
  checksOf,
  compileChangedChecks,
  type Checks,
  type CompiledCheck,
} from '#state/match/checks.ts';
import type { AppliedConfig, Facts } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';
import type { Transaction } from '#state/transaction.ts';
import { seriesMatching } from '../series/matching-series.ts';
import { requireSeries, watch, watchers } from '../series/series.ts';
import {
  compileExpressionChecks,
  expressionCheckKey,
  expressionChecksOf,
  globsOf,
} from './compiled-checks.ts';
import { ConditionsReload } from './reload.ts';

/**
 * Applies the configuration `next`. Its checks must differ from the current ones only in the checks listed in `names`.
 */
export function* changeChecks(
  tx: Transaction,
  next: AppliedConfig,
  names: ReadonlySet<string>,
): Interruptible<void> {
  const last = tx.config as AppliedConfig;
  const before = checksOf(last, tx.facts);
  const expressionsBefore = expressionChecksOf(tx);
  const old = last.command.config;
  const now = next.command.config;
  const plain = listChanges(old.checks, now.checks);
  const others = listChanges(old.expressionChecks ?? [], now.expressionChecks ?? []);
  tx.facts = withIds(
    tx.facts,
    keysOf(plain.removed, others.removed, names),
    keysOf(plain.added, others.added, names),
  );
  tx.config = next;
  const after = yield* compileChangedChecks(last, next, tx.facts);
  const expressions = yield* compileExpressionChecks(tx, expressionsBefore, 'definition');
  if (names.size === 0) return;
  const isNamed = ({ check }: CompiledCheck): boolean => names.has(check.name);
  const compiled = listChanges(before.all, after.all);
  const gone = compiled.removed.filter(isNamed);
  const come = compiled.added.filter(isNamed);
  const { added, removed } = listChanges(expressionsBefore.all, expressions.all);
  const ids = yield* seriesMatching(tx, [
    ...[...gone, ...come].map(({ glob }) => glob),
    ...removed.filter((each) => expressions.byId.get(each.id) !== each).flatMap(globsOf),
    ...added.filter((each) => expressionsBefore.byId.get(each.id) !== each).flatMap(globsOf),
  ]);
  keepWatchers(tx, before, after, ids);
  yield* new ConditionsReload(tx, { plain: before, expressions: expressionsBefore }, ids).run();
  yield* watchMissing(tx, ids, gone.filter(isMissing), come.filter(isMissing));
}

function keysOf(
  checks: readonly Check[],
  expressionChecks: readonly ExpressionCheck[],
  names: ReadonlySet<string>,
): readonly string[] {
  return [
    ...checks.filter(({ name }) => names.has(name)).map(checkKey),
    ...expressionChecks.filter(({ name }) => names.has(name)).map(expressionCheckKey),
  ];
}

function withIds(facts: Facts, before: readonly string[], after: readonly string[]): Facts {
  const wanted = new Set(after);
  const gone = before.filter((key) => !wanted.has(key));
  const added = after.filter((key) => !Object.hasOwn(facts.checkIds, key));
  if (gone.length + added.length === 0) return facts;
  // Copy with a loop: V8 takes twice as long to spread an object with thousands of keys.
  const checkIds: Record<string, number> = {};
  for (const key in facts.checkIds) checkIds[key] = facts.checkIds[key] as number;
  let { nextCheckId } = facts;
  for (const key of gone) delete checkIds[key];
  for (const key of added) checkIds[key] = nextCheckId++;
  return { ...facts, checkIds, nextCheckId };
}

/**
 * Carries the cache of each series' checks over to the new configuration, except for the series in `ids`. The checks of
 * all other series are unchanged, and matching them again would delay their next readings.
 */
function keepWatchers(
  tx: Transaction,
  before: Checks,
  after: Checks,
  ids: readonly number[],
): void {
  const { watchers: caches } = tx.series;
  const bySeries = caches.get(before);
  if (before === after || bySeries === undefined) return;
  caches.delete(before);
  for (const id of ids) if (id < bySeries.length) bySeries[id] = undefined;
  caches.set(after, bySeries);
  after.largestBytes = Math.max(after.largestBytes, before.largestBytes);
}

function isMissing({ check }: CompiledCheck): boolean {
  return check.condition.kind === 'missing';
}

/**
 * Starts the timers of new or changed `missing` checks on the series in `ids`. The timers of removed checks cannot be
 * cleared, because their times are not stored. They fire later and have no effect.
 */
function* watchMissing(
  tx: Transaction,
  ids: readonly number[],
  gone: readonly CompiledCheck[],
  come: readonly CompiledCheck[],
): Interruptible<void> {
  if (gone.length + come.length === 0) return;
  const timingOf = ({ check, glob, id }: CompiledCheck): string =>
    JSON.stringify([id, glob.key, check.condition.missingMs]);
  const running = new Set(gone.map(timingOf));
  const started = come.filter((each) => !running.has(timingOf(each)));
  const only = new Set(started.map(({ id }) => id));
  for (const id of ids) {
    yield* tx.yieldWithTimers('foldTimers');
    const watching = watchers(tx, id);
    if (watching.some(isMissing)) watch(tx, id, watching, only);
    else if (tx.rowAt('seen', id) !== undefined) tx.removeRow('seen', id);
  }
  for (const { glob } of started) requireSeries(tx, glob.literal);
}
