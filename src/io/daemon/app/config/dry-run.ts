/** Folds a `define` command into a copy of the state, so that a dry run can say what the change does to firing alerts. */

import type { Define } from '../../../../commands/config/definitions.ts';
import { Projection } from '../../../../projections/fold/projection.ts';
import {
  seriesIdsOf,
  seriesTotal,
} from '../../../../projections/fold/sources/series/series-ids.ts';
import { THIS_BUILD } from '../../../../projections/fold/state/reducers.ts';
import type { State } from '../../../../projections/fold/state/state.ts';
import type { Interruptible } from '../../../../projections/fold/state/store/interruptible.ts';
import type { KeptView } from '../../../base/ports/node.ts';

/** The most rows that a dry run may copy: one for each alert, and one for each series if a check changes. */
const ROWS_MAX = 50_000;
/** The most series whose names a dry run indexes. */
const SERIES_MAX = 1_000_000;

/** Returns the state after the command, or null if the state is too large. The state of the node does not change. */
export function* stateAfter(
  { at, index, state }: KeptView,
  command: Define,
): Interruptible<State | null> {
  const series = seriesTotal(state.facts);
  const changesCheck = command.changes.some(({ kind }) => kind === 'checks');
  if (series > SERIES_MAX || state.alerts.size + (changesCheck ? series : 0) > ROWS_MAX)
    return null;
  const projection = new Projection(state, THIS_BUILD, yield* seriesIdsOf(state));
  yield* projection.foldInterruptibly(index + 1, { at, commands: [command] });
  return projection.state;
}
