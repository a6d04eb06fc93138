/** The levels of a check: a firing level inhibits the lower ones of its instance, without a rule. */

import { fingerprint, labelPairs, labelsFrom, type Labels } from '../../commands/labels.ts';
import type { State } from '../state.ts';
import { get } from '../store/table.ts';

/** The fingerprints of the firing levels above the alert with this fingerprint. */
export function higherLevels({ alerts }: State, key: string, labels: Labels): readonly string[] {
  const higher = get(alerts, key)?.origin?.higher;
  if (higher === undefined) return [];
  const others = [...labelPairs(labels)].filter(([name]) => name !== 'severity');
  return higher
    .map((severity) => fingerprint(labelsFrom([...others, ['severity', severity]])))
    .filter((each) => get(alerts, each)?.resolved === false);
}
