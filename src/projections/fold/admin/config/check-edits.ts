/**
 * Records when a check was created, or was edited in a way that changes which readings are in breach. After such an
 * edit, earlier results say nothing about the check.
 *
 * These changes do not count as edits:
 * - a different spelling or order with the same meaning;
 * - a move between the file and the API;
 * - a change of annotations, routes, `for`, `keep_firing_for` or `cooldown`;
 * - an additional pattern in `exclude`.
 *
 * Recording an edit reads and writes no series.
 */

import type { Condition } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { checksOf } from '#state/match/checks.ts';
import type { Glob } from '#state/match/glob.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { AnyCheck } from '../../sources/conditions/check-census.ts';
import { expressionChecksOf, type Configured } from '../../sources/conditions/compiled-checks.ts';
import { meaningOf } from '../../sources/conditions/kept-history.ts';
import { staleAfterOf } from '../../sources/series/read-times.ts';

/** Runs `change`, which changes the configuration, and records the edits of checks that it makes. */
export function* withCheckEdits(tx: Transaction, change: Interruptible<void>): Interruptible<void> {
  const before: Configured = { config: tx.config, facts: tx.facts };
  yield* change;
  if (tx.config === before.config || !hasRule(tx, 'readTimes')) return;
  const changes = [
    listChanges<AnyCheck>(
      checksOf(before.config, before.facts).all,
      checksOf(tx.config, tx.facts).all,
    ),
    listChanges<AnyCheck>(expressionChecksOf(before).all, expressionChecksOf(tx).all),
  ];
  const replaced = new Map<number, AnyCheck>();
  const names = new Set<string>();
  for (const each of changes.flatMap(({ removed }) => removed)) {
    replaced.set(each.id, each);
    names.add(each.check.name);
    yield;
  }
  const readTime = Math.max(listeningTime(tx.facts, tx.at), tx.facts.editReadTime ?? 0) + 1;
  let hasPlainEdit = false;
  for (const each of changes.flatMap(({ added }) => added)) {
    yield;
    const old = replaced.get(each.id);
    replaced.delete(each.id);
    if (old !== undefined && breachKeyOf(old) === breachKeyOf(each) && !dropsExclusion(old, each))
      continue;
    tx.setRow('checkEdits', each.id, { at: tx.at, readTime, isNew: !names.has(each.check.name) });
    hasPlainEdit ||= 'glob' in each;
  }
  for (const [id, removed] of replaced) {
    yield tx.removeRow('checkEdits', id);
    // Removing a plain check counts too. It can make read times coarser, and `editReadTime` keeps them from moving
    // backwards.
    hasPlainEdit ||= 'glob' in removed;
  }
  if (hasPlainEdit) tx.facts = { ...tx.facts, editReadTime: readTime };
}

/** Whether a pattern was removed from `exclude`. The check may then match series that it has never evaluated. */
function dropsExclusion(before: AnyCheck, after: AnyCheck): boolean {
  const kept = new Set(after.check.exclude);
  return before.check.exclude?.some((pattern) => !kept.has(pattern)) === true;
}

/**
 * Returns a key that is equal for two checks if they find the same breaches in the same readings, apart from `exclude`.
 */
function breachKeyOf(compiled: AnyCheck): string {
  if ('glob' in compiled) {
    const { check, glob } = compiled;
    return JSON.stringify([
      globMeaning(glob),
      conditionMeaning(check.condition),
      staleAfterOf(check),
    ]);
  }
  const { check, formula } = compiled;
  return JSON.stringify([
    meaningOf(compiled).key,
    formula.inputs
      .map(({ captures, glob }) => JSON.stringify([globMeaning(glob), captures]))
      .sort(),
    check.levels.map(({ threshold }) => threshold && conditionMeaning(threshold)),
    check.staleAfterMs,
    check.noData,
    check.stepMs,
    check.delayMs,
  ]);
}

/** Returns a glob in a canonical form that ignores empty parts and the order of tags. */
function globMeaning({ parts, tags }: Glob): unknown {
  const path = parts.map(({ text }) => text).filter((text) => text !== '');
  return [path, tags.map(({ name, value }) => `${name}=${value.text}`).sort()];
}

/**
 * Returns a condition in a canonical form. It is an array, because the keys of an object have a different order in a
 * snapshot than in the log. `recover` is left out, because it matters only during a breach.
 */
function conditionMeaning({ high, kind, low, missingMs }: Condition): unknown {
  return [kind, low, high, missingMs];
}
