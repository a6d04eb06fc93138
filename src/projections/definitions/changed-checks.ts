/**
 * What a change of some checks does to breaches, tracks and instances.
 *
 * Promise: the result is that of a reload, but only series that an old or a new pattern matches are read or written, and
 * no timer of another check is set.
 */

import type { Config } from '../../commands/config.ts';
import {
  compileExpressionChecks,
  expressionCheckKey,
  expressionChecksOf,
  type ExpressionChecks,
} from '../conditions/compiled-checks.ts';
import { ConditionsReload } from '../conditions/reload.ts';
import { dropUnwatched } from '../config/config.ts';
import { checkKey, checksOf, recompileChecks, type Checks } from '../match/checks.ts';
import type { CompiledCheck } from '../match/checks.ts';
import type { Glob } from '../match/glob.ts';
import { seriesMatching } from '../series/matching-series.ts';
import { intern, watch, watchers } from '../series/series.ts';
import type { AppliedConfig, Facts } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';

/** Applies `next`, in which only the checks with these names differ. */
export function* changeChecks(
  tx: Transaction,
  next: AppliedConfig,
  names: ReadonlySet<string>,
): Steps<void> {
  const last = tx.config as AppliedConfig;
  const [before, expressionsBefore] = [checksOf(last, tx.facts), expressionChecksOf(tx)];
  const [old, now] = [last, next].map(({ command }) => keysOf(command.config, names));
  tx.facts = withIds(tx.facts, old ?? [], now ?? []);
  tx.config = next;
  const after = yield* recompileChecks(last, next, tx.facts);
  const expressions = yield* compileExpressionChecks(tx, expressionsBefore);
  if (names.size === 0) return;
  const [gone, come] = [onlyIn(before, after, names), onlyIn(after, before, names)];
  const ids = yield* seriesMatching(tx, [
    ...[...gone, ...come].map(({ glob }) => glob),
    ...globsOnlyIn(expressionsBefore, expressions),
    ...globsOnlyIn(expressions, expressionsBefore),
  ]);
  keepWatchers(tx, before, after, ids);
  const conditions = new ConditionsReload(tx, expressionsBefore, expressions, ids);
  yield* dropUnwatched(tx, before, conditions, ids);
  if (conditions.hasChanges) yield* conditions.run();
  yield* watchMissing(tx, ids, gone.filter(isMissing), come.filter(isMissing));
}

function keysOf(config: Config, names: ReadonlySet<string>): readonly string[] {
  const { checks, expressionChecks = [] } = config;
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
  const checkIds = { ...facts.checkIds };
  let { nextCheckId } = facts;
  for (const key of gone) delete checkIds[key];
  for (const key of added) checkIds[key] = nextCheckId++;
  return { ...facts, checkIds, nextCheckId };
}

function onlyIn(own: Checks, other: Checks, names: ReadonlySet<string>): readonly CompiledCheck[] {
  return own === other ? [] : own.all.filter(({ check }) => names.has(check.name));
}

function globsOnlyIn(own: ExpressionChecks, other: ExpressionChecks): readonly Glob[] {
  if (own === other) return [];
  return [...own.byId.values()]
    .filter((compiled) => other.byId.get(compiled.id) !== compiled)
    .flatMap(({ formula }) => formula.inputs.map(({ glob }) => glob));
}

/** The checks of all other series are the same, and to find them again would delay their next readings. */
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

/** The time of an old timer is not stored, so it stays until it is due, and then has no effect. */
function* watchMissing(
  tx: Transaction,
  ids: readonly number[],
  gone: readonly CompiledCheck[],
  come: readonly CompiledCheck[],
): Steps<void> {
  if (gone.length + come.length === 0) return;
  const timingOf = ({ check, id }: CompiledCheck): string =>
    JSON.stringify([id, check.series, check.condition.missingMs]);
  const running = new Set(gone.map(timingOf));
  const started = come.filter((each) => !running.has(timingOf(each)));
  const only = new Set(started.map(({ id }) => id));
  for (const id of ids) {
    yield* tx.pauseAmong('foldTimers');
    const watching = watchers(tx, id);
    if (watching.some(isMissing)) watch(tx, id, watching, only);
    else if (tx.rowAt('seen', id) !== undefined) tx.removeRow('seen', id);
  }
  for (const { glob } of started) if (glob.literal !== null) intern(tx, glob.literal);
}
