/**
 * Finds the check that raises an alert, from the labels of the alert. The name alone is not enough, because checks may
 * share a name.
 */

import type { Check, Config } from '#commands/config/config.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { labelValue, sameLabels, withLabel, type Labels } from '#commands/labels.ts';
import { namedPattern } from '#fold/sources/conditions/input-patterns.ts';
import { addToList } from '#state/store/collections.ts';

export type AnyCheck = Check | ExpressionCheck;

export function allChecks({ checks, expressionChecks = [] }: Config): readonly AnyCheck[] {
  return [...checks, ...expressionChecks];
}

export function isPlain(check: AnyCheck): check is Check {
  return 'condition' in check;
}

/** Returns the levels of a check. A plain check has exactly one. */
export function levelsOf(check: AnyCheck): ExpressionCheck['levels'] {
  return isPlain(check) ? [{ severity: null, threshold: check.condition }] : check.levels;
}

/** Returns the sorted names of the labels that differ between the instances of a check. */
export function capturesOf(check: AnyCheck): readonly string[] {
  if (isPlain(check) || !check.isNamed) return ['series'];
  const captures = check.inputs.flatMap(({ pattern }) => namedPattern(pattern).captures);
  return [...new Set(captures.map(({ name }) => name))].sort();
}

export interface CheckOfAlert {
  readonly check: AnyCheck;
  /** The index of the level. */
  readonly level: number;
  /** The name of the alert's series, or the values of its captures. */
  readonly values: readonly string[];
  readonly labels: Labels;
}

type Namesakes = (readonly [check: AnyCheck, captures: readonly string[]])[];

const byConfig = new WeakMap<Config, ReadonlyMap<string, Namesakes>>();

function checksByName(config: Config): ReadonlyMap<string, Namesakes> {
  const known = byConfig.get(config);
  if (known !== undefined) return known;
  const byName = new Map<string, Namesakes>();
  for (const check of allChecks(config)) addToList(byName, check.name, [check, capturesOf(check)]);
  byConfig.set(config, byName);
  return byName;
}

/** Returns every alert that the checks with the name of `alert` can raise for the same series or captures. */
export function namesakesOf(config: Config | undefined, alert: Labels): readonly CheckOfAlert[] {
  if (config === undefined) return [];
  const namesakes = checksByName(config).get(labelValue(alert, 'alertname')) ?? [];
  const found: CheckOfAlert[] = [];
  for (const [check, captures] of namesakes) {
    const values = captures.map((name) => labelValue(alert, name));
    if (values.includes('')) continue;
    const shared = captures.reduce(
      (labels, name, i) => withLabel(labels, name, values[i] as string),
      check.labels,
    );
    for (const [level, { severity }] of levelsOf(check).entries()) {
      const labels = severity === null ? shared : withLabel(shared, 'severity', severity);
      found.push({ check, level, values, labels });
    }
  }
  return found;
}

/** Returns undefined if no check of the configuration raises this alert. */
export function checkOfAlert(config: Config | undefined, alert: Labels): CheckOfAlert | undefined {
  return namesakesOf(config, alert).find(({ labels }) => sameLabels(labels, alert));
}
