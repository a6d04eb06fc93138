/** The status of checks: their counts, their unknown instances, and the patterns that match nothing with the names that they may mean. */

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
import {
  instanceCountOf,
  unknownCountOf,
  unknownCounts,
  type UnknownInstances,
  type UnknownTally,
} from '../../projections/census/unknown.ts';
import { withoutExclusions } from '../../projections/match/exclusions.ts';
import type { Glob } from '../../projections/match/glob.ts';
import { seriesTotal } from '../../projections/series/series-ids.ts';
import type { State } from '../../projections/state.ts';
import { rowAt } from '../../projections/store/pages.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { CheckStatus, UnmatchedInput } from '../api/definitions.ts';
import type { EvaluationAnswer } from '../api/evaluations.ts';
import { Evaluator } from './evaluations.ts';
import { plainInstance } from './instances.ts';
import { firstSeries, nearestSeries } from './series-search.ts';
import { notEvaluatedText } from './unknown-reasons.ts';

/** The searches of similar names for one answer, and the names that they may compare together; the first is always made. */
const SEARCHES_MAX = 20;
const COMPARED_NAMES_MAX = 1_000_000;

/** With more series, the alerts of a check are taken from the count of all, which is kept by page. */
const OWN_SERIES_MAX = 16_384;

/**
 * The result gives the status of each check of one answer. The first costs what its own series cost, and the second a
 * count of all checks. Similar names are searched only if there are at most `searchedMax` series. `at` is a log time.
 */
export function* checkStatuses(
  state: State,
  at: number,
  searchedMax = Infinity,
): Steps<(check: AnyCheck) => Steps<CheckStatus>> {
  yield;
  const total = seriesTotal(state.facts);
  let searchesLeft = total > searchedMax ? 0 : Math.min(SEARCHES_MAX, COMPARED_NAMES_MAX / total);
  let isFirst = true;
  let allSeries: SeriesCounts | undefined;
  let allAlerts: AlertTally | undefined;
  let allUnknown: UnknownTally | undefined;
  return function* (check) {
    const own = isFirst ? yield* seriesCountOf(check, state.series) : null;
    isFirst = false;
    const series = own === null ? (allSeries ??= yield* seriesCounts(state)) : () => own;
    const isSmall = own !== null && own.all <= OWN_SERIES_MAX;
    const alerts = isSmall
      ? yield* alertCountOf(check, state)
      : (allAlerts ??= yield* alertCounts(state)).get(check.id);
    const { firing = 0, pending = 0 } = alerts ?? {};
    const counts = { series: series(check.id).all, pending, firing };
    const unmatched: UnmatchedInput[] = [];
    for (const { glob, name, pattern } of unmatchedInputs(state, check, series)) {
      const reason = searchesLeft-- > 0 ? yield* whyUnmatched(state, glob) : { nearest: [] };
      unmatched.push({ input: name, pattern, ...reason });
    }
    const tally =
      own === null
        ? (allUnknown ??= yield* unknownCounts(state, at))
        : yield* unknownCountOf(state, check, at);
    const found = counts.series === 0 ? undefined : tally.get(check.id);
    return {
      ...counts,
      ...(unmatched.length > 0 && { unmatched }),
      ...(found && { unknown: yield* unknownStatus(state, check, counts.series, found, at) }),
    };
  };
}

function* whyUnmatched(
  state: State,
  glob: Glob,
): Steps<Pick<UnmatchedInput, 'isExcluded' | 'nearest'>> {
  if (glob.excluded.length > 0) {
    const selector = { glob: withoutExclusions(glob), text: '' };
    const { count } = yield* firstSeries(state, selector, 1);
    if (count > 0) return { nearest: [], isExcluded: true };
  }
  return { nearest: yield* nearestSeries(state, glob) };
}

function* unknownStatus(
  state: State,
  check: AnyCheck,
  series: number,
  { cause, count, example }: UnknownInstances,
  at: number,
): Steps<NonNullable<CheckStatus['unknown']>> {
  const of = instanceCountOf(state, check, series);
  const instance = yield* instanceAt(state, check, example, at);
  // A count of very many series is reused, so its example may have got a value since.
  const reason = cause === 'no-value' ? 'no value' : notEvaluatedText(state, check.id);
  const why = instance?.unknown ?? { cause, reason };
  return { count: Math.min(count, of), of, instance: instance?.name ?? '', ...why };
}

function* instanceAt(
  state: State,
  check: AnyCheck,
  key: UnknownInstances['example'],
  at: number,
): Steps<EvaluationAnswer | null> {
  if ('glob' in check) {
    const id = key as number;
    return plainInstance(state, check, { id, name: rowAt(state.series, id) ?? '' }, at);
  }
  const evaluator = new Evaluator(state, at);
  const view =
    typeof key === 'number'
      ? evaluator.seriesInstance(check, key)
      : evaluator.namedInstance(check, key);
  return view === null ? null : yield* evaluator.of(view);
}
