/** The status of checks: their counts, and the patterns that match nothing with the names that they may mean. */

import {
  alertCounts,
  seriesCounts,
  unmatchedInputs,
  type AnyCheck,
} from '../../projections/census/checks.ts';
import { seriesTotal } from '../../projections/series/series-ids.ts';
import type { State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { CheckStatus, UnmatchedInput } from '../api/definitions.ts';
import { nearestSeries } from './series-search.ts';

/** The searches of similar names for one answer, and the names that they may compare together; the first is always made. */
const SEARCHES_MAX = 20;
const COMPARED_NAMES_MAX = 1_000_000;

/** The result gives the status of each check of one answer. */
export function* checkStatuses(state: State): Steps<(check: AnyCheck) => Steps<CheckStatus>> {
  const series = yield* seriesCounts(state);
  const alerts = yield* alertCounts(state);
  let searchesLeft = Math.min(SEARCHES_MAX, COMPARED_NAMES_MAX / seriesTotal(state.facts));
  return function* (check) {
    const { firing = 0, pending = 0 } = alerts.get(check.id) ?? {};
    const counts = { series: series(check.id).all, pending, firing };
    const unmatched: UnmatchedInput[] = [];
    for (const { glob, name, pattern } of unmatchedInputs(check, series)) {
      const nearest = searchesLeft-- > 0 ? yield* nearestSeries(state, glob) : [];
      unmatched.push({ input: name, pattern, nearest });
    }
    return unmatched.length === 0 ? counts : { ...counts, unmatched };
  };
}
