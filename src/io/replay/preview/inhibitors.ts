/** Finds the recorded alerts that can inhibit the alerts of a previewed check. */

import type { PreviewQuery } from '#base/ports/preview.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matchesAll } from '#state/match/matching.ts';
import { ownerOf } from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';

/**
 * Returns the source matchers of each inhibit rule that may target an alert of the check. Labels that differ between
 * the check's alerts, such as `series`, are assumed to match.
 */
export function sourceMatchersOf({
  config,
  definition: { model },
}: PreviewQuery): readonly (readonly Matcher[])[] {
  const { labels = [] } = model.checks ?? model.expressionChecks ?? {};
  const { inputs = [], levels = [] } = model.expressionChecks ?? {};
  const varies = (name: string): boolean =>
    name === 'series' ||
    (name === 'severity' && levels.some(({ severity }) => severity !== null)) ||
    inputs.some(({ pattern }) => pattern.includes(`<${name}>`));
  return config.inhibitRules
    .filter(({ targetMatchers }) =>
      matchesAll(
        targetMatchers.filter(({ name }) => !varies(name)),
        labels,
      ),
    )
    .map(({ sourceMatchers }) => sourceMatchers);
}

/**
 * Returns a predicate that says whether a recorded alert can inhibit the previewed check. Recorded alerts of the check
 * itself do not count, because the preview replaces that check.
 */
export function inhibitorsOf(query: PreviewQuery): (alert: Alert) => boolean {
  const sources = sourceMatchersOf(query);
  const replaced = definitionKey('checks', query.name);
  return ({ labels, origin }) =>
    (origin === null || ownerOf(origin) !== replaced) &&
    sources.some((matchers) => matchesAll(matchers, labels));
}
