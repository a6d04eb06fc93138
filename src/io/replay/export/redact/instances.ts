/** Redacts the values of captures, which the instances of expression checks have in their rows and in their keys. */

import { checkWithId, expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import type { State } from '#state/state.ts';
import { existing } from '#state/store/table.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** Returns the redacted captures of a row of `state`. A capture becomes a label, so it is redacted as that label's value. */
export function redactCaptures(
  { captures, checkId, sharedInput }: NamedInstance,
  state: State,
  names: Pseudonyms,
): readonly string[] {
  const { formula } = checkWithId(expressionChecksOf(state), checkId);
  const labels =
    formula.inputs[sharedInput ?? -1]?.captures.map(({ name }) => name) ?? formula.captures;
  return captures.map((value, i) => names.value(labels[i] ?? '', value));
}

export function redactInstanceKey(key: string, state: State, names: Pseudonyms): string {
  const row = existing(state.instances, key);
  return instanceKey(row.checkId, redactCaptures(row, state, names), row.sharedInput);
}
