/** Folds a `define` command into a copy of the state, so that a dry run can say what the change does to firing alerts. */

import type { KeptView } from '#base/ports/node.ts';
import type { Define, Model } from '#commands/config/definitions.ts';
import { Projection } from '#fold/projection.ts';
import { compileCheck, globsOf } from '#fold/sources/conditions/compiled-checks.ts';
import { forCandidates } from '#fold/sources/series/matching-series.ts';
import { seriesIdsOf, seriesTotal } from '#fold/sources/series/series-ids.ts';
import { itemNamed } from '#state/config/lists.ts';
import { GlobIndex } from '#state/match/glob-index.ts';
import { parseGlob, type Glob } from '#state/match/glob.ts';
import { configOf } from '#state/match/routing.ts';
import { THIS_BUILD } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** The most rows that a dry run may copy: one for each alert, and one for each series that a changed check matches. */
const ROWS_MAX = 50_000;
/** The most series whose names a dry run indexes. */
const SERIES_MAX = 1_000_000;

/** Returns the state after the command, or null if the state is too large. The state of the node does not change. */
export function* stateAfter(
  { at, index, state }: KeptView,
  command: Define,
): Interruptible<State | null> {
  const series = seriesTotal(state.facts);
  const room = ROWS_MAX - state.alerts.size;
  if (series > SERIES_MAX || room < 0) return null;
  if (series > room && (yield* countSeriesOfChecks(state, command)) > room) return null;
  const projection = new Projection(state, THIS_BUILD, yield* seriesIdsOf(state));
  yield* projection.foldInterruptibly(index + 1, { at, commands: [command] });
  return projection.state;
}

/** Counts the series that match an old or a new pattern of a changed check. The fold visits no other series. */
function* countSeriesOfChecks(state: State, { changes }: Define): Interruptible<number> {
  const { config } = configOf(state).command;
  const globs: Glob[] = [];
  const index: GlobIndex = new GlobIndex();
  for (const { definition, kind, name } of changes) {
    if (kind !== 'checks') continue;
    const stored = {
      checks: itemNamed(config, 'checks', name),
      expressionChecks: itemNamed(config, 'expressionChecks', name),
    } as Model;
    for (const glob of [stored, definition?.model ?? {}].flatMap(globsIn))
      yield index.add(glob, globs.push(glob));
  }
  let count = 0;
  yield* forCandidates(state.series, globs, (name) => {
    if (index.matching(name).length > 0) count++;
  });
  return count;
}

function globsIn({ checks, expressionChecks }: Model): readonly Glob[] {
  if (expressionChecks !== undefined) return globsOf(compileCheck(0, expressionChecks));
  const parsed = checks && parseGlob(checks.series);
  return parsed?.ok ? [parsed.glob] : [];
}
