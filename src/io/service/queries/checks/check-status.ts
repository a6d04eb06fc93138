/**
 * Computes the status of checks: their counts of series and alerts, their unknown instances, and their patterns that
 * match no series, with similar series names as suggestions.
 */

import {
  alertCountOf,
  alertCounts,
  seriesCountOf,
  seriesCounts,
  unmatchedInputs,
  type AlertTally,
  type AnyCheck,
  type SeriesCounts,
} from '#fold/sources/conditions/check-census.ts';
import type { CompiledExpressionCheck } from '#fold/sources/conditions/compiled-checks.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { withoutExclusions } from '#state/match/exclusions.ts';
import type { Glob } from '#state/match/glob.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { Note } from '#views/census/notes.ts';
import {
  instanceCountOf,
  unknownCountOf,
  unknownCounts,
  type UnknownInstances,
  type UnknownTally,
} from '#views/census/unknown.ts';
import type { CheckStatus, UnmatchedInput } from '../../api/definitions.ts';
import type { EvaluationAnswer } from '../../api/evaluations.ts';
import { Evaluator, instanceName } from './evaluations.ts';
import { plainInstance } from './instances.ts';
import { estimateText, waitsForPointText } from './note-texts.ts';
import { firstSeries, nearestSeries } from './series-search.ts';
import { notEvaluatedText } from './unknown-reasons.ts';

/**
 * Limits for one answer: the number of searches for similar series names, and the total number of names that these
 * searches compare. The first search is made even if it exceeds `COMPARED_NAMES_MAX`.
 */
const SEARCHES_MAX = 20;
const COMPARED_NAMES_MAX = 1_000_000;

/**
 * A check with up to this many series has its alerts counted directly. A larger check uses the count for all checks,
 * which is cached for each page of rows.
 */
const OWN_SERIES_MAX = 16_384;

/**
 * Returns a function that gives the status of a check; use it for all checks of one answer. Its first call counts only
 * that check's series. Its second call counts all checks at once, and later calls reuse that count.
 *
 * Similar names are searched only if the state has at most `searchedMax` series. `at` is a log time.
 */
export function* checkStatuses(
  state: State,
  at: number,
  searchedMax = Infinity,
): Interruptible<(check: AnyCheck) => Interruptible<CheckStatus>> {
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
    const found = counts.series === 0 ? undefined : tally.unknown.get(check.id);
    const notes =
      'formula' in check
        ? tally.notes.get(check.id)?.map((each) => noteOf(state, check, each))
        : undefined;
    return {
      ...counts,
      ...(unmatched.length > 0 && { unmatched }),
      ...(found && { unknown: yield* unknownStatus(state, check, counts.series, found, at) }),
      ...(notes && { notes }),
    };
  };
}

function noteOf(
  state: State,
  compiled: CompiledExpressionCheck,
  { count, estimatedMs, example, kind }: Note,
): NonNullable<CheckStatus['notes']>[number] {
  const values = typeof example === 'number' ? [rowAt(state.series, example) ?? ''] : example;
  const text = kind === 'estimate' ? estimateText(estimatedMs) : waitsForPointText(compiled.check);
  return { kind, count, instance: instanceName({ compiled, values }), text };
}

function* whyUnmatched(
  state: State,
  glob: Glob,
): Interruptible<Pick<UnmatchedInput, 'isExcluded' | 'nearest'>> {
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
): Interruptible<NonNullable<CheckStatus['unknown']>> {
  const of = instanceCountOf(state, check, series);
  const instance = yield* instanceAt(state, check, example, at);
  // With very many series the count is cached, so its example instance may have received a value in the meantime.
  const reason = cause === 'no-value' ? 'no value' : notEvaluatedText(state, check.id);
  const why = instance?.unknown ?? { cause, reason };
  return { count: Math.min(count, of), of, instance: instance?.name ?? '', ...why };
}

function* instanceAt(
  state: State,
  check: AnyCheck,
  key: UnknownInstances['example'],
  at: number,
): Interruptible<EvaluationAnswer | null> {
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
