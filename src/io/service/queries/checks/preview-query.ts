/**
 * Extracts from the present state what the preview of a check needs. The preview runs in the history thread, which has
 * no access to that state.
 */

import {
  patternsOf,
  PREVIEW_LIMITS,
  type PresentSeries,
  type PreviewedCheck,
  type PreviewQuery,
} from '#base/ports/preview.ts';
import type { Config, Route } from '#commands/config/config.ts';
import { KINDS, SOURCE_KINDS } from '#commands/config/kinds.ts';
import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import { changedLists, withLists } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { DefinedRoute, MergedConfig } from '#state/tables/config.ts';
import { firstSeries } from './series-search.ts';

/**
 * Returns the query for a preview, or a problem of the key `series` if the check selects too many series. The state must
 * have a configuration.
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
      return `selects over ${max} series, the limit of a preview: use a narrower pattern`;
    }
  }
  const { config: applied, limits } = configOf(state).command;
  const config = withoutSources(withLists(applied, changedLists(applied, others)));
  const generation = seriesGenerationOf(state.facts);
  return { ...asked, config, limits, series: [...series.values()], generation };
}

/**
 * Returns the applied configuration as one file, without the definitions that produce alerts or readings. Everything
 * else is kept, whatever its kind, so that the alerts of the previewed check reach the same people as on the node.
 */
export function withoutSources({ defined, ...config }: MergedConfig): Config {
  // The routes of the API are not part of the tree. A file has such routes as the last children of its root.
  const ofApi = (defined?.routes ?? [])
    .filter(({ kind }) => !SOURCE_KINDS.includes(kind))
    .flatMap(({ routes }) => routes?.map(routeOfFile) ?? []);
  const route = { ...config.route, routes: [...config.route.routes, ...ofApi] };
  const emptied = SOURCE_KINDS.flatMap((kind) => KINDS[kind].lists.map((list) => [list, []]));
  return withLists({ ...config, route }, Object.fromEntries(emptied));
}

/** Drops the position that the API has given to a route. The position of a route in a file follows from the tree. */
function routeOfFile({ position: _position, routes, ...route }: DefinedRoute): Route {
  return { ...route, routes: routes.map(routeOfFile) };
}
