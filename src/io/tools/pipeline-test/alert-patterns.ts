/** Compares the alerts that a test names with the actual alerts. */

import { labelValue, type Labels } from '#commands/labels.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { AlertPattern } from './pipeline-test.ts';

/**
 * Returns whether the patterns describe exactly these alerts: each pattern matches an alert, and each alert matches a
 * pattern.
 */
export function matchExactly(
  patterns: readonly AlertPattern[],
  alerts: readonly Labels[],
): boolean {
  return eachMatchesSome(patterns, alerts) && alerts.every((labels) => isNamed(patterns, labels));
}

/** Returns whether each pattern matches at least one of the alerts. */
export function eachMatchesSome(
  patterns: readonly AlertPattern[],
  alerts: readonly Labels[],
): boolean {
  return patterns.every(({ matchers }) => alerts.some((labels) => matchesAll(matchers, labels)));
}

export function isNamed(patterns: readonly AlertPattern[], labels: Labels): boolean {
  return patterns.some(({ matchers }) => matchesAll(matchers, labels));
}

/** How many alert names a text lists. Further names are only counted. */
const NAMES_SHOWN = 5;

/** Lists the names of alerts, with a count if a name occurs more than once: `DiskLow, InstanceDown ×12`. */
export function alertsText(alerts: readonly Labels[]): string {
  const counts = new Map<string, number>();
  for (const labels of alerts) {
    const name = labelValue(labels, 'alertname');
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const names = [...counts].map(([name, count]) => (count === 1 ? name : `${name} ×${count}`));
  const rest = names.length - NAMES_SHOWN;
  return [...names.slice(0, NAMES_SHOWN), ...(rest > 0 ? [`${rest} more`] : [])].join(', ');
}
