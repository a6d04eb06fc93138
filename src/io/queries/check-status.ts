/** The status of checks: their counts, and the patterns that match nothing with the names that they may mean. */

import {
  alertCountOf,
  alertCounts,
  seriesCountOf,
  seriesCounts,
  unmatchedInputs,
  type AlertTally,
  type AnyCheck,
  type SeriesCounts,
} from '../../projections/census/checks.ts';
import { seriesTotal } from '../../projections/series/series-ids.ts';
import type { State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { CheckStatus, UnmatchedInput } from '../api/definitions.ts';
import { nearestSeries } from './series-search.ts';

/** The searches of similar names for one answer, and the names that they may compare together; the first is always made. */
const SEARCHES_MAX = 20;
const COMPARED_NAMES_MAX = 1_000_000;

/** With more series, the alerts of a check are taken from the count of all, which is kept by page. */
const OWN_SERIES_MAX = 16_384;

/**
 * The result gives the status of each check of one answer. The first costs what its own series cost, and the second a
 * count of all checks. Similar names are searched only if there are at most `searchedMax` series.
 */
export function* checkStatuses(
  state: State,
  searchedMax = Infinity,
): Steps<(check: AnyCheck) => Steps<CheckStatus>> {
  yield;
  const total = seriesTotal(state.facts);
  let searchesLeft = total > searchedMax ? 0 : Math.min(SEARCHES_MAX, COMPARED_NAMES_MAX / total);
  let isFirst = true;
  let allSeries: SeriesCounts | undefined;
  let allAlerts: AlertTally | undefined;
  return function* (check) {
    const own = isFirst ? yield* seriesCountOf(check, state.series) : null;
    isFirst = false;
    const series = own === null ? (allSeries ??= yield* seriesCounts(state)) : () => own;
    const alerts =
      own !== null && own.all <= OWN_SERIES_MAX
        ? yield* alertCountOf(check, state)
        : (allAlerts ??= yield* alertCounts(state)).get(check.id);
    const { firing = 0, pending = 0 } = alerts ?? {};
    const counts = { series: series(check.id).all, pending, firing };
    const unmatched: UnmatchedInput[] = [];
    for (const { glob, name, pattern } of unmatchedInputs(state, check, series)) {
      const nearest = searchesLeft-- > 0 ? yield* nearestSeries(state, glob) : [];
      unmatched.push({ input: name, pattern, nearest });
    }
    return unmatched.length === 0 ? counts : { ...counts, unmatched };
  };
}
