/** The rows of expression checks with pseudonyms. The values of captures are in the rows of instances, and in their keys. */

import {
  checkWithId,
  expressionChecksOf,
} from '../../../../projections/conditions/compiled-checks.ts';
import { instanceKey } from '../../../../projections/conditions/instance-rows.ts';
import type { State } from '../../../../projections/state.ts';
import {
  EMPTY_LIST,
  itemsOf,
  withItem,
  type SortedList,
} from '../../../../projections/store/sorted-list.ts';
import { existing } from '../../../../projections/store/table.ts';
import type { NamedInstance, Track } from '../../../../projections/tables/conditions.ts';
import type { Words } from './words.ts';

export interface InstanceNames {
  readonly key: (key: string) => string;
  readonly row: (row: NamedInstance) => NamedInstance;
  readonly tracks: (tracks: readonly Track[]) => readonly Track[];
}

export function instanceNames(state: State, { names }: Words): InstanceNames {
  const capturesIn = ({ captures, checkId, sharedInput }: NamedInstance): readonly string[] => {
    const { formula } = checkWithId(expressionChecksOf(state), checkId);
    const labels =
      formula.inputs[sharedInput ?? -1]?.captures.map(({ name }) => name) ?? formula.captures;
    return captures.map((value, i) => names.value(labels[i] ?? '', value));
  };
  const key = (old: string): string => {
    const row = existing(state.instances, old);
    return instanceKey(row.checkId, capturesIn(row), row.sharedInput);
  };
  return {
    key,
    row: (row) => ({
      ...row,
      captures: capturesIn(row),
      instances: Array.from(itemsOf(row.instances), key).reduce<SortedList<string>>(
        withItem,
        EMPTY_LIST,
      ),
    }),
    tracks: (tracks) =>
      tracks.map((track) =>
        typeof track.instance === 'string' ? { ...track, instance: key(track.instance) } : track,
      ),
  };
}
