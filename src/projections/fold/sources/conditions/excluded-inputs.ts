/**
 * Resolves the alerts of an instance of named inputs when an edit of `exclude` removes all series of one input.
 *
 * The instance still exists because of its other inputs, but it will never have a value again. With `no_data: keep`,
 * its alert would otherwise fire for ever.
 */

import { fingerprint } from '#commands/labels.ts';
import { exclusionOf } from '#state/match/exclusions.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { LargeMap } from '#state/store/large-map.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import type { Transaction } from '#state/transaction.ts';
import { endAlert } from '../../alerting/life-cycle/life-cycle.ts';
import { seriesName } from '../series/series-ids.ts';
import { namedCandidate } from './candidates.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import type { Orphan } from './orphans.ts';

/**
 * `key` names the instance after the edit. `orphans` is keyed by fingerprint, and each resolved orphan is removed from
 * it.
 */
export function* endAlertsOfExcludedInputs(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  key: string,
  orphans: LargeMap<string, Orphan>,
): Interruptible<void> {
  if (compiled.check.exclude === undefined || orphans.size === 0) return;
  const candidate = namedCandidate(tx, compiled, key);
  for (const [level, labels] of candidate.levels.entries()) {
    const orphan = orphans.get(fingerprint(labels)) ?? null;
    if (orphan === null || !(yield* hasExcludedInput(tx, compiled, orphan))) continue;
    // With `default` or `||`, the other inputs can still decide the result.
    if ((yield* candidate.results(orphan))[level] !== 'unknown') continue;
    orphans.set(fingerprint(labels), null);
    endAlert(tx, orphan.source, orphan.alert.phase, 'check changed', orphan.alert.value);
  }
}

/** Whether some input of the orphan had series, and the check now excludes all of them. */
function* hasExcludedInput(
  tx: Transaction,
  { formula }: CompiledExpressionCheck,
  orphan: Orphan,
): Interruptible<boolean> {
  for (const series of orphan.series) {
    let isExcluded = false;
    for (const id of itemsOf(series)) {
      yield;
      const name = seriesName(tx, id);
      isExcluded = formula.inputs.some(({ glob }) => exclusionOf(glob, name) !== undefined);
      if (!isExcluded) break;
    }
    if (isExcluded) return true;
  }
  return false;
}
