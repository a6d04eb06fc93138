/**
 * Implements inhibition between the levels of a check. A firing level inhibits the lower levels of the same instance,
 * without an inhibition rule.
 */

import { LEVELS_MAX } from '#commands/config/expression-checks.ts';
import { marksOf } from '#commands/input/senders.ts';
import { fingerprint, labelPairs, labelsFrom, type Labels } from '#commands/labels.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { canInhibit } from './inhibition-rules.ts';

/** Returns the fingerprints of the firing alerts that are higher levels of the same instance as the alert `key`. */
export function higherLevels(
  { alerts }: AlertingState,
  key: string,
  labels: Labels,
): readonly string[] {
  const alert = get(alerts, key);
  // A forwarded alert carries the severities of the higher levels in its URL.
  const higher =
    alert?.origin === null ? marksOf(alert.generatorUrl, 'below') : alert?.origin.higher;
  if (higher === undefined || higher.length === 0) return [];
  const others = [...labelPairs(labels)].filter(([name]) => name !== 'severity');
  return higher
    .slice(0, LEVELS_MAX)
    .map((severity) => fingerprint(labelsFrom([...others, ['severity', severity]])))
    .filter((each) => each !== key && canInhibit(get(alerts, each)));
}
