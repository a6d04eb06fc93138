/**
 * Extracts from the present state what the preview of a check needs. The preview runs in the history thread, which has
 * no access to that state.
 */

import { seriesGenerationOf } from '../../../../projections/fold/sources/series/series-ids.ts';
import {
  changedLists,
  fileConfigOf,
  withLists,
} from '../../../../projections/fold/state/config/lists.ts';
import { configOf } from '../../../../projections/fold/state/match/routing.ts';
import type { State } from '../../../../projections/fold/state/state.ts';
import type { Interruptible } from '../../../../projections/fold/state/store/interruptible.ts';
import { rowAt } from '../../../../projections/fold/state/store/paged-table.ts';
import {
  patternsOf,
  PREVIEW_LIMITS,
  type PresentSeries,
  type PreviewedCheck,
  type PreviewQuery,
} from '../../../base/ports/preview.ts';
import { firstSeries } from './series-search.ts';

/**
 * Returns the query for a preview, or an error message if the check selects too many series. The state must have a
 * configuration.
 */
export function* previewQueryOf(
  state: State,
  { others, ...asked }: PreviewedCheck & Pick<PreviewQuery, 'from' | 'plot' | 'to'>,
): Interruptible<PreviewQuery | string> {
  const max = PREVIEW_LIMITS.series;
  const series = new Map<number, PresentSeries>();
  for (const glob of patternsOf(asked.definition)) {
    const { count, items } = yield* firstSeries(state, { glob, text: '' }, max);
    for (const { id, name } of items) {
      series.set(id, { id, name, generation: rowAt(state.generations, id) ?? 0 });
    }
    if (Math.max(count, series.size) > max) {
      return `check: series: selects over ${max} series, the limit of a preview: use a narrower pattern`;
    }
  }
  const { config: applied, limits } = configOf(state).command;
  const {
    escalations = [],
    receivers,
    schedules = [],
    timeIntervals,
  } = { ...applied, ...changedLists(applied, others) };
  const none = { checks: [], expressionChecks: [], heartbeats: [], monitors: [] };
  const config = withLists(fileConfigOf(applied), {
    ...none,
    escalations,
    receivers,
    schedules,
    timeIntervals,
  });
  const generation = seriesGenerationOf(state.facts);
  return { ...asked, config, limits, series: [...series.values()], generation };
}
