/** Redacts the problems that a channel has named. They decide how long the channel's next page waits for a bundle. */

import type { Labels } from '#commands/labels.ts';
import { problemHashOf } from '#fold/alerting/bundles/news.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { NamedProblem } from '#state/tables/on-call/allowances.ts';
import type { Redactor } from './redactors.ts';

/**
 * Returns the redactor for the named problems of `state`. A problem is stored as a hash, from which its labels could be
 * guessed. So it is hashed again from the redacted labels, or dropped if all its alerts are gone.
 */
export function namedProblemsOf(state: State): Redactor<readonly NamedProblem[]> {
  const labelsOf = new Map<string, Labels>();
  for (const [, alert] of entries(state.alerts))
    labelsOf.set(problemHashOf(state, alert), alert.labels);
  return (named, { names }) =>
    named.flatMap(({ at, problem }) => {
      const labels = labelsOf.get(problem);
      if (labels === undefined) return [];
      return {
        at,
        problem: problemHashOf(state, { labels: names.labels(labels), annotations: [] }),
      };
    });
}
