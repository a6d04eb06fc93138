/**
 * Finds the series that a test of an incident must include for its expression checks.
 *
 * The test has all series of an instance, or none of them. Otherwise a sum over only some series could raise an alert
 * that never happened.
 */

import { labelsText } from '#commands/labels.ts';
import {
  expressionChecksOf,
  labelsOfLevel,
  requiredSeries,
} from '#fold/sources/conditions/compiled-checks.ts';
import { traitsOf } from '#fold/sources/steps/traits.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { instancesOf, type InstanceView } from '#views/conditions/views.ts';

/**
 * Adds the series of all relevant instances to `names`. `breached` has the labels, as strings, of the alerts that were
 * pending in the range.
 */
export function addInputs(names: Set<string>, state: State, breached: ReadonlySet<string>): void {
  const waiting = new Set([...instancesOf(state)].filter((view) => view !== undefined));
  const seriesOf = ({ compiled, seriesOf: of }: InstanceView, isOwn: boolean): readonly string[] =>
    compiled.formula.inputs.flatMap(({ captures }, input) =>
      isOwn && captures.length < compiled.formula.captures.length
        ? []
        : Array.from(of(input), ([id]) => rowAt(state.series, id) ?? ''),
    );
  for (let size = -1; size < names.size;) {
    size = names.size;
    for (const view of waiting) {
      if (!isRelevant(view, breached) && !seriesOf(view, true).some((name) => names.has(name)))
        continue;
      for (const name of seriesOf(view, false)) names.add(name);
      waiting.delete(view);
    }
  }
}

function isRelevant(
  { compiled, instance, values }: InstanceView,
  breached: ReadonlySet<string>,
): boolean {
  const { isNamed, levels, noData, value, when } = compiled.check;
  // Such an instance exists even if it has no series, and may be in breach because its series are missing.
  const isAlwaysThere = isNamed ? values.length === 0 : requiredSeries(compiled) !== null;
  const evaluatesAbsence =
    noData === 'fire' || /\b(?:count|missing|default)\s*\(/.test(`${value} ${when}`);
  return (
    (isAlwaysThere && evaluatesAbsence) ||
    instance.alerts.some(({ phase }) => phase !== 'clear') ||
    levels.some((_, level) => breached.has(labelsText(labelsOfLevel(compiled, values, level))))
  );
}

/** Returns whether a check puts the points of this series into steps, by their timestamps. */
export function isAlignedIn(state: State, series: string): boolean {
  return expressionChecksOf(state)
    .feedsOf(series)
    .some(([compiled]) => compiled.formula.inputs.length > 1 || traitsOf(compiled).usesSteps);
}
