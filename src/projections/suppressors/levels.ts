/** The levels of a check: a firing level inhibits the lower ones of its instance, without a rule. */

import { LEVELS_MAX } from '../../commands/expression-checks.ts';
import { fingerprint, labelPairs, labelsFrom, type Labels } from '../../commands/labels.ts';
import { marksOf } from '../../commands/senders.ts';
import type { State } from '../state.ts';
import { get } from '../store/table.ts';

/** The fingerprints of the firing levels above the alert with this fingerprint. */
export function higherLevels({ alerts }: State, key: string, labels: Labels): readonly string[] {
  const alert = get(alerts, key);
  // A forwarded alert names the levels of its check.
  const higher =
    alert?.origin === null ? marksOf(alert.generatorUrl, 'below') : alert?.origin.higher;
  if (higher === undefined || higher.length === 0) return [];
  const others = [...labelPairs(labels)].filter(([name]) => name !== 'severity');
  return higher
    .slice(0, LEVELS_MAX)
    .map((severity) => fingerprint(labelsFrom([...others, ['severity', severity]])))
    .filter((each) => each !== key && get(alerts, each)?.resolved === false);
}
